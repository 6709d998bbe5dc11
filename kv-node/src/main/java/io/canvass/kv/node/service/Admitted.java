package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.service.Holdings.Held;
import io.canvass.kv.node.service.Holdings.Part;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.runtime.Host;

/**
 * One admitted request: its caller, and everything that it holds. The API runs the request's work inside {@link #run}, and
 * closes it after the response. One thread at a time works for a request, but any thread may close it.
 *
 * <p>A request with {@linkplain Client#patience patience} waits in order for each budget. It takes them in the order
 * body, revision, response, log, result, scan, thread, and holds no thread or turn while it waits. It gives a
 * reservation back before it waits for a larger one. So no two such requests wait for each other.
 */
public final class Admitted implements AutoCloseable {
    /** Bodies and results up to this size are part of a request's fixed cost, so large ones never keep small ones out. */
    public static final int SMALL_BYTES = 16 << 10;

    /** A request that has done nothing yet waits only long enough to even out a burst. */
    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);
    /** A large response takes seconds to send, and several may be ahead in the queue. */
    private static final Duration RESPONSE_WAIT = Duration.ofSeconds(30);
    private static final ScopedValue<Admitted> CURRENT = ScopedValue.newInstance();

    private final Call call;
    private final Client client;
    private final Budgets budgets;
    private final ScopedValue.Carrier scope;
    private final Holdings holdings = new Holdings();
    private final BudgetWait budgetWait = new BudgetWait();

    /** Whether the request has got a budget before, so that a refusal would interrupt its work. */
    private volatile boolean begun;
    private volatile boolean urgent;
    private volatile long progressNanos;
    private volatile boolean replayed;
    private volatile long logTimeMillis;

    Admitted(Call call, Client client, Budgets budgets) {
        this.call = call;
        this.client = client;
        this.budgets = budgets;
        this.scope = ScopedValue.where(Call.CURRENT, call).where(CURRENT, this);
    }

    /** The request that this thread works for. Empty on the node's own threads. */
    public static Optional<Admitted> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

    /** Runs work on behalf of this request, so that its reads and writes are authorized and counted. */
    public <T, X extends Throwable> T run(ScopedValue.CallableOp<? extends T, X> work) throws X {
        return scope.call(work);
    }

    public Call call() {
        return call;
    }

    Host host() {
        return budgets.host;
    }

    Client client() {
        return client;
    }

    /** Whether the response is the stored result of an earlier request. */
    public boolean isReplayed() {
        return replayed;
    }

    /** The log time at which the request's write was answered; 0 unless the write had a deadline. */
    public long logTimeMillis() {
        return logTimeMillis;
    }

    void answered(Result result) {
        replayed = result.getReplayed();
        logTimeMillis = result.getTimeMillis();
    }

    /**
     * Counts a request that is served on a thread of its own.
     *
     * @throws Refusal if too many are
     */
    public void holdThread() {
        holdings.hold(Part.THREAD, 0, budgets.takeThread(this).orElseThrow(budgets::tooManyActive));
    }

    /**
     * Like {@link #holdThread}, but waits for a place. For clients that do not retry. The API must limit its open requests.
     *
     * @throws Refusal if none becomes free in time
     */
    public void awaitThread() {
        try {
            if (!budgetWait.run(this::tryHoldThread, client.patience().filter(Duration::isPositive).orElse(budgets.longWait))) {
                throw budgets.tooManyActive();
            }
        } catch (InterruptedException e) {
            throw stopped();
        }
    }

    private boolean tryHoldThread(Duration wait) throws InterruptedException {
        Optional<Runnable> thread = budgets.awaitThread(this, wait);
        thread.ifPresent(release -> holdings.hold(Part.THREAD, 0, release));
        return thread.isPresent();
    }

    /**
     * Gives the thread or turn of a patient request to others, before it blocks.
     *
     * @return the action that takes a thread again; it never fails, because the request may have written by then
     */
    public Runnable stepAside() {
        if (client.patience().isEmpty() || !(holdings.holds(Part.THREAD) || holdings.holds(Part.TURN))) {
            return () -> {};
        }
        holdings.release(Part.THREAD);
        holdings.release(Part.TURN);
        return () -> {
            try {
                boolean _ = budgetWait.run(this::tryHoldThread, urgent ? Duration.ZERO : budgets.longWait);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** Whether a patient request is waiting for a budget now. Any thread may ask. */
    public boolean isQueued() {
        return budgetWait.isWaiting();
    }

    /** From now on, a patient request is refused instead of waiting. Any thread may call it. */
    public void abandon() {
        budgetWait.abandon();
    }

    /** For a request whose response is sent without its thread. The result's memory stays reserved. */
    public void releaseThread() {
        holdings.release(Part.THREAD);
        holdings.release(Part.QUEUE_PLACE);
    }

    /** Gives back the thread, turn and memory of a request that has nothing to do until it is {@linkplain #park parked}. */
    public void rest() {
        holdings.releaseAll();
    }

    /** For a request that has waited and may now send a long response. If no thread is free, it keeps its turn. */
    public void tradeTurnForThread() {
        if (holdings.holds(Part.TURN)) {
            budgets.takeThread(this).ifPresent(thread -> {
                holdings.hold(Part.THREAD, 0, thread);
                holdings.release(Part.TURN);
            });
        }
    }

    /** For a request whose buffers another budget counts. Any thread may call it. */
    public void releaseThreadAndTurn() {
        releaseThread();
        holdings.release(Part.TURN);
    }

    /** Lets the request resume before other waiting requests. */
    public void markUrgent() {
        urgent = true;
    }

    boolean isUrgent() {
        return urgent;
    }

    /** Records that a long request has begun its next part, so that its client does not count as stalled. */
    public void madeProgress() {
        progressNanos = client.listenedNanos(host().nanoTime());
    }

    /** Counts only the time in which the client's port could listen. */
    public Duration sinceProgress() {
        return Duration.ofNanos(client.listenedNanos(host().nanoTime()) - progressNanos);
    }

    /**
     * Raises the request's memory for its body to this size. Call it before reading the body.
     *
     * @throws Refusal if other requests are using the memory
     */
    public void holdBody(long bytes) {
        if (bytes > SMALL_BYTES && bytes > holdings.bytesOf(Part.BODY)) {
            reserve(Part.BODY, budgets.bodies, bytes, patience());
        }
    }

    /** Like {@link #holdBody}, but returns false instead of waiting. */
    public boolean tryHoldBody(long bytes) {
        return bytes <= SMALL_BYTES || bytes <= holdings.bytesOf(Part.BODY) || tryReserve(Part.BODY, budgets.bodies, bytes);
    }

    /**
     * The refusal for a body that stopped arriving while other requests needed its memory or thread.
     *
     * @param consequence a sentence that states what was not done
     */
    public Refusal bodyTooSlow(String consequence) {
        Refusal shortage = holdings.holds(Part.BODY) ? budgets.bodies.usedUp() : budgets.tooManyActive();
        return shortage.withDetail("The body arrived too slowly while other requests were waiting (" + shortage.limit() + "). "
                + consequence + " Retry after a second, or use another node.");
    }

    public void releaseBody() {
        holdings.release(Part.BODY);
    }

    /** Returns true if the next write, of this size and without a result, will not have to wait for the log. */
    public boolean tryHoldLog(long bytes) {
        Budgets.LogShare log = budgets.logFor(bytes);
        return tryReserve(Part.LOG, log.memory(), log.charge(bytes));
    }

    /**
     * Reserves a write's result. A patient request first waits for its share of the log. The result counts there too, so that
     * writes without a majority leave memory for reads.
     */
    void holdWrite(IntSupplier commandBytes, long resultBytes) {
        if (client.patience().isPresent() && !holdings.holds(Part.LOG)) {
            long bytes = commandBytes.getAsInt() + resultBytes;
            if (bytes > SMALL_BYTES) {
                releaseResult();
            }
            Budgets.LogShare log = budgets.logFor(bytes);
            reserve(Part.LOG, log.memory(), log.charge(bytes), patience());
        }
        holdResult(resultBytes);
    }

    void releaseLogAfter(CompletableFuture<?> write) {
        Held share = holdings.take(Part.LOG);
        if (share != null) {
            CompletableFuture<?> _ = write.whenComplete((_, _) -> share.release().run());
        }
    }

    /** Reserves memory for the next result, in place of the previous one. */
    public void holdResult(long bytes) {
        if (bytes > coveredBytes()) {
            reserve(Part.RESULT, budgets.results, bytes, patience());
        }
    }

    /** A result up to this size needs no reservation of its own. */
    private long coveredBytes() {
        return Math.max(SMALL_BYTES, holdings.bytesOf(Part.RESPONSE));
    }

    /** Like {@link #holdResult}, but returns false instead of waiting. */
    boolean tryHoldResult(long bytes) {
        return tryReserve(Part.RESULT, budgets.results, bytes);
    }

    /** Like {@link #holdResult}, for a request that has already done much of its work. */
    void awaitResult(long bytes) {
        begun = true;
        holdResult(bytes);
    }

    /** Reserves what a long response has in memory at a time, in place of the previous result or response. */
    void holdResponse(long bytes) {
        releaseResult();
        reserve(Part.RESPONSE, budgets.responses, bytes, RESPONSE_WAIT);
    }

    /** Whether the request holds memory for a long response, and none for a result. Any thread may ask. */
    public boolean holdsOnlyResponse() {
        return holdings.holds(Part.RESPONSE) && !holdings.holds(Part.RESULT);
    }

    /**
     * Reserves memory for a result that outlasts the request's turn. Never waits.
     *
     * @return the action that the caller must run to give the memory back; empty if there is not enough
     */
    public Optional<Runnable> keepResult(long bytes) {
        if (bytes <= SMALL_BYTES) {
            return Optional.of(() -> {});
        }
        boolean reserved = tryHoldResult(bytes);
        return Optional.ofNullable(reserved ? holdings.take(Part.RESULT) : null).map(Held::release);
    }

    /** Reserves memory for one message of a stream that is sent as the client takes it, until {@link #releaseMessage}. */
    public void holdMessage(long bytes) {
        releaseMessage();
        reserve(Part.REVISION, budgets.revisions, bytes, RESPONSE_WAIT);
        holdResponse(bytes);
    }

    public void releaseMessage() {
        holdings.release(Part.RESPONSE);
        holdings.release(Part.REVISION);
        releaseResult();
    }

    /** Call this when a long request has sent its results so far. */
    public void releaseResult() {
        holdings.release(Part.RESULT);
    }

    /** Reads a result whose size is not known in advance. If it does not fit yet, it is dropped and read again. */
    <T> T read(Supplier<T> read, ToLongFunction<T> size) {
        long reserved = coveredBytes();
        while (true) {
            Fit<T> fit = readIfItFits(read, size, reserved);
            if (fit.value().isPresent()) {
                return fit.value().get();
            }
            holdResult(fit.bytes());
            reserved = fit.bytes();
        }
    }

    private record Fit<T>(Optional<T> value, long bytes) {}

    private <T> Fit<T> readIfItFits(Supplier<T> read, ToLongFunction<T> size, long reserved) {
        T value = read.get();
        long bytes = size.applyAsLong(value);
        boolean fits = bytes <= reserved || tryHoldResult(bytes);
        return new Fit<>(fits ? Optional.of(value) : Optional.empty(), bytes);
    }

    /** Like {@link #read}, for a read of many rows. Only a few of these run at once. */
    public <T> T scan(Supplier<T> read, ToLongFunction<T> size) {
        return read(() -> {
            beginScan();
            try {
                return read.get();
            } finally {
                budgets.endScan();
            }
        }, size);
    }

    private void beginScan() {
        try {
            if (!budgets.beginScan(Duration.ZERO) && !queue(budgets::beginScan, budgets.longWait)) {
                throw budgets.tooManyScans();
            }
        } catch (InterruptedException e) {
            throw stopped();
        }
    }

    private Duration patience() {
        return begun || budgets.longWait.compareTo(SHORT_WAIT) < 0 ? budgets.longWait : SHORT_WAIT;
    }

    private void reserve(Part part, Budgets.Memory memory, long bytes, Duration wait) {
        if (tryReserve(part, memory, bytes)) {
            return;
        }
        memory.holders().shortage();
        if (!queue(time -> tryReserve(part, memory, bytes, time), wait)) {
            throw memory.usedUp();
        }
    }

    /** @param wait the limit for a request without patience */
    private boolean queue(BudgetWait.Attempt attempt, Duration wait) {
        Optional<Duration> patience = client.patience();
        Runnable resume = stepAside();
        try {
            return patience.isPresent() ? budgetWait.run(attempt, patience.get()) : mayQueue() && attempt.within(wait);
        } catch (InterruptedException e) {
            throw stopped();
        } finally {
            resume.run();
        }
    }

    private boolean tryReserve(Part part, Budgets.Memory memory, long bytes) {
        try {
            return tryReserve(part, memory, bytes, Duration.ZERO);
        } catch (InterruptedException e) {
            throw stopped();
        }
    }

    /** A new reservation replaces the previous one. Only a body of lines grows, because it stays in memory. */
    private boolean tryReserve(Part part, Budgets.Memory memory, long bytes, Duration wait) throws InterruptedException {
        if (part != Part.BODY) {
            holdings.release(part);
        }
        Optional<MemoryBudget.Hold> more = memory.budget().reserveMore(holdings.bytesOf(part), bytes, wait);
        more.ifPresent(reserved -> {
            begun = true;
            Held before = holdings.take(part);
            Runnable releaseBefore = before == null ? () -> memory.holders().remove(this) : before.release();
            memory.holders().add(this);
            holdings.hold(part, bytes, () -> {
                releaseBefore.run();
                reserved.close();
            });
        });
        return more.isPresent();
    }

    private static Refusal stopped() {
        Thread.currentThread().interrupt();
        return Refusal.of(Refusal.Kind.DRAINING, "This node is stopping. Nothing was done. Send the request to another node.");
    }

    private boolean mayQueue() {
        if (holdings.holds(Part.TURN) || holdings.holds(Part.QUEUE_PLACE)) {
            return true;
        }
        Optional<Runnable> place = budgets.takeQueuePlace();
        place.ifPresent(release -> holdings.hold(Part.QUEUE_PLACE, 0, release));
        return place.isPresent();
    }

    /**
     * Gives back the request's thread and memory. Calls {@code resume} once {@code ready} has completed and it is the
     * request's turn, unless the request is closed first. {@code resume} must not block.
     */
    public void park(CompletableFuture<?> ready, Runnable resume) {
        holdings.releaseAll();
        begun = true;
        CompletableFuture<?> _ = ready.whenComplete((_, _) -> budgets.turns.take(this, endTurn -> {
            if (holdings.hold(Part.TURN, 0, endTurn)) {
                resume.run();
            }
        }));
    }

    /** Runs the action when the request ends, or now if it has ended. */
    public void onClose(Runnable action) {
        holdings.onClose(action);
    }

    /** Gives everything back, and ends the request's waits. A second call does nothing. */
    @Override
    public void close() {
        holdings.close();
    }
}
