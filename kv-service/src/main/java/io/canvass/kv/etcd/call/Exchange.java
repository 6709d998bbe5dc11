package io.canvass.kv.etcd.call;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import com.google.protobuf.MessageLite;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Admission.Effect;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.proto.etcd.LeaseGrpc;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.micrometer.tracing.Tracer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call, between its transport and its handler. The call <em>ends</em> with its status or its cancellation. It is
 * <em>over</em> when the transport has sent or dropped all output and the call's threads have finished. Only then does it give
 * back its place and its memory. Thread-safe.
 */
public final class Exchange<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> implements Client {
    /** The most that is unsent of a response that is sent while it is encoded. */
    public static final int PACED_BYTES = 128 << 10;

    private static final Status EXPIRED = Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");
    private static final Status STALLED = Status.UNAVAILABLE.withDescription(
            "canvass: The client did not answer a ping while its stream waited for memory.");
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final ScopedValue<Exchange<?, ?>> CURRENT = ScopedValue.newInstance();

    private final Exchanges node;
    private final Link link;
    private final Status denial;
    private final boolean requiresLeader;
    private final Spans.@Nullable Work span;
    private final Thread loop = Thread.currentThread();
    private final long startNanos = System.nanoTime();
    private final Inbox inbox;
    private final Outbox outbox;
    private final SlowClientCheck slowClient;
    private final AtomicReference<@Nullable Status> end = new AtomicReference<>();

    /** The transport, and each thread that works for the call. */
    private final AtomicInteger users = new AtomicInteger(1);

    private final List<Runnable> whenOver = new ArrayList<>(2);
    private volatile Call call;
    private volatile Status outcome = Status.CANCELLED;
    private volatile boolean gone;
    private volatile Effect effect = Effect.READ;
    private volatile @Nullable OpenStream<?> stream;
    private volatile @Nullable Admitted request;
    private volatile OptionalLong timeoutNanos = OptionalLong.empty();

    // Only the loop uses these.
    private Listener<Q> handler = new Listener<>() {};
    private int requestBytes;
    private boolean halfClosed;

    Exchange(Exchanges node, ServerCall<Q, R> transport, Link link, Call call, Status denial, boolean requiresLeader,
            Spans.@Nullable Work span) {
        super(transport);
        this.node = node;
        this.link = link;
        this.call = call;
        this.denial = denial;
        this.requiresLeader = requiresLeader;
        this.span = span;
        inbox = new Inbox(node, this, transport);
        outbox = new Outbox(transport, node.backlog, node.clock, () -> onLoop(this::tellReady));
        slowClient = new SlowClientCheck(this, inbox, outbox, node.bodyNanos, node.clock::nanos, System::nanoTime);
    }

    /** The call whose handler the event loop is running. */
    static Exchange<?, ?> current() {
        return CURRENT.get();
    }

    /** Starts the handler, unless the call is refused. Returns the listener for the transport's events. */
    public Listener<Q> start(ServerCallHandler<Q, R> next, Metadata metadata) {
        timeoutNanos = Timeouts.nanosOf(metadata);
        Status refusal = node.refusal(this);
        if (refusal != null) {
            fail(refusal);
        } else if (call.caller().pending().isPresent()) {
            var _ = call.caller().pending().get().thenAccept(caller -> onLoop(() -> startAs(caller, next, metadata)));
        } else {
            guarded(() -> handler = next.startCall(this, metadata));
        }
        return new Events();
    }

    /** Starts the handler after the check of a new JWT, and repeats the events that it has missed. */
    private void startAs(Caller checked, ServerCallHandler<Q, R> next, Metadata metadata) {
        if (hasEnded()) {
            return;
        }
        Caller caller = new Credentials.Identity(checked, denial).caller();
        call = new Call(caller, call.method(), call.path(), call.remote(), call.id());
        if (!isAnonymous()) {
            node.identified();
        }
        inbox.holdDuring(() -> {
            handler = next.startCall(this, metadata);
            tellReady();
            if (halfClosed && !hasEnded()) {
                handler.onHalfClose();
            }
        });
    }

    /** The transport reports that the client's next message begins, and its size or an upper bound. Call it on the loop. */
    public void announce(int bytes) {
        moved();
        guarded(() -> inbox.announce(bytes));
    }

    /** The transport reports that the client has sent or taken bytes. */
    public void moved() {
        slowClient.moved();
    }

    /** The transport reports that the client has taken a message, or 64 KiB of one. */
    public void tookPiece() {
        moved();
        outbox.tookPiece();
    }

    /** Ends the call because a message cannot be received. The words are gRPC's, which clients recognize. */
    public void refuseLength(long bytes, int limit) {
        node.meters.refused(RequestLimits.PROPERTY);
        fail(Status.RESOURCE_EXHAUSTED.withDescription("grpc: received message larger than max (" + bytes + " vs. " + limit + ")"));
    }

    /** Ends the call with an error. Does nothing after the end. */
    public void fail(Status status) {
        close(status, new Metadata());
    }

    @Override
    public void request(int messages) {
        if (Thread.currentThread() == loop) {
            inbox.request(messages);
        } else {
            onLoop(() -> inbox.request(messages));
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        outbox.sendHeaders(headers);
    }

    @Override
    public void sendMessage(R message) {
        long bytes = PACED_BYTES;
        if (message instanceof MessageLite known) {
            // The budget for results covers a large response or chunk until it is written.
            boolean covered = stream == null && request != null;
            bytes = covered ? Math.min(known.getSerializedSize(), Admitted.SMALL_BYTES) : known.getSerializedSize();
        }
        outbox.send(() -> delegate().sendMessage(message), bytes);
    }

    /**
     * Blocks the sender of a large message until the client has taken a piece of it. From then on, the message's memory limits the
     * number of such senders, so they need no thread or turn.
     *
     * @throws StatusRuntimeException if the call has ended
     */
    public void awaitClient(CompletableFuture<Boolean> written) {
        Admitted sender = Admitted.current().orElseThrow();
        Runnable _ = sender.stepAside();
        if (!outbox.await(written)) {
            throw endStatus().orElse(Status.CANCELLED).asRuntimeException();
        }
        sender.madeProgress();
    }

    /** Like {@link #awaitClient}, until the client has taken every message. */
    void awaitOutput() {
        awaitClient(outbox.whenDrained());
    }

    @Override
    public boolean isReady() {
        return !hasEnded() && outbox.isReady();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (outcome.getCode() == Status.Code.CANCELLED) {
            // The audit log shows what the work did, even if the client has left.
            outcome = status;
        }
        endWith(isRepeatedWithoutEnd(status) ? Status.FAILED_PRECONDITION.withDescription(status.getDescription())
                : status, trailers);
    }

    /** After {@code UNAVAILABLE}, etcdctl repeats the call for a snapshot without a time limit, and shows no reason. */
    private boolean isRepeatedWithoutEnd(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                && getMethodDescriptor().getFullMethodName().equals("etcdserverpb.Maintenance/Snapshot");
    }

    private void endWith(Status status, Metadata trailers) {
        if (end.compareAndSet(null, status)) {
            if (status.getCause() instanceof LimitReached reached) {
                node.meters.refused(reached.limit());
            }
            outbox.close(status.getCode() == Status.Code.UNAUTHENTICATED ? denial() : status, trailers);
            tellEnd();
        }
    }

    /**
     * A call that outlives its credentials must end in a way that makes the client try again. Clients log in again when
     * a single call's token is refused, but resume a stream only after {@code UNAVAILABLE}.
     */
    private Status denial() {
        boolean single = getMethodDescriptor().getType().serverSendsOneMessage() || isSingleRenewal();
        return isAnonymous() || (single && denial.getCode() != Status.Code.PERMISSION_DENIED)
                ? denial
                : Status.UNAVAILABLE.withDescription("canvass: The call's credentials have changed. Log in again.");
    }

    private void tellEnd() {
        OpenStream<?> open = stream;
        if (open != null) {
            open.ended();
        }
        abandon(request);
        abandon(inbox.body());
    }

    private static void abandon(@Nullable Admitted part) {
        if (part != null) {
            part.abandon();
        }
    }

    private void tellReady() {
        OpenStream<?> open = stream;
        if (isReady()) {
            handler.onReady();
            if (open != null) {
                open.ready();
            }
        }
    }

    @Override
    public boolean isGone() {
        return gone;
    }

    @Override
    public Optional<Duration> patience() {
        if (stream == null && node.isNearlyFull()) {
            return Optional.of(Duration.ZERO);
        }
        // The deadline itself ends the wait, so that the client gets the usual error.
        return Optional.of(Duration.ofNanos(timeoutNanos.isPresent() ? Long.MAX_VALUE : node.bodyNanos));
    }

    @Override
    public long listenedNanos(long nowNanos) {
        return node.clock.at(nowNanos);
    }

    @Override
    public void disconnectIfBlocked(Duration silence) {
        // A stream's unsent output keeps other requests waiting only in the middle of a large message.
        if (stream == null || outbox.blocksSender() || inbox.awaitedNanos(node.clock.nanos()) > 0) {
            // Not the given time, which also counts how long the call has waited for this node.
            cutIfStalled(Backlog.PATIENCE);
        }
    }

    /** Call it while the call holds, or waits for, something that others need. See {@link SlowClientCheck}. */
    void cutIfStalled(Duration patience) {
        Admitted admitted = request;
        // A client may pause a list while it decodes another, and only other lists wait for it. A watcher can resume.
        boolean isList = stream == null && admitted != null && admitted.holdsOnlyResponse();
        slowClient.cutIfStalled(isList && !node.backlog.isOverrun() ? Backlog.SLOWEST : patience);
    }

    /** Whether the call, or its next message, waits for a budget. */
    boolean isQueued() {
        return isQueued(request) || isQueued(inbox.body());
    }

    private static boolean isQueued(@Nullable Admitted part) {
        return part != null && part.isQueued();
    }

    /** A stream ends so that its client resumes it. Another call may have written, so only its waits end. */
    void leaveQueues() {
        if (stream != null) {
            fail(STALLED);
        }
        abandon(request);
        abandon(inbox.body());
    }

    /** Ends a stream that was never admitted, such as the health watch. Anyone can open those. */
    void endIfAnonymousStream(Status status) {
        if (request == null && System.nanoTime() - startNanos > Backlog.SLOWEST.toNanos()) {
            endIfStream(status);
        }
    }

    /** Ends the call at its deadline, if its client takes too long, or if the caller of a stream has been revoked. */
    void check(long now) {
        if (now - startNanos > timeoutNanos.orElse(Long.MAX_VALUE)) {
            gone = true;
            endWith(EXPIRED, new Metadata());
        }
        slowClient.cutIfOverdue(listenedNanos(now));
        if (isQueued()) {
            cutIfStalled(Backlog.PATIENCE);
        }
        if (stream != null && !hasEnded()) {
            guarded(this::requireKnown);
        }
    }

    void abort(String limit) {
        if (!gone) {
            gone = true;
            node.meters.refused(limit);
        }
        link.abort();
    }

    void requireKnown() {
        node.admission.authorize(call, List::of);
    }

    /** Begins the request in the service layer. Call it once, on the loop. */
    Admitted admit(Effect admitted) {
        effect = admitted;
        if (!isAnonymous()) {
            link.admitted();
        }
        Admitted begun = node.admission.admit(call, this);
        request = begun;
        whenOver(begun::close);
        if (hasEnded()) {
            begun.abandon();
        }
        if (isRenewal()) {
            begun.markUrgent();
        }
        return begun;
    }

    void opened(OpenStream<?> opened) {
        stream = opened;
        if (hasEnded()) {
            opened.ended();
        }
    }

    void endIfStream(Status status) {
        // A stream that needs no credentials, such as the health watch, is not an OpenStream.
        if (stream != null || !getMethodDescriptor().getType().serverSendsOneMessage()) {
            fail(status);
        }
    }

    /** Runs the action when the stream's queued steps have run or were dropped. */
    void afterSteps(Runnable action) {
        OpenStream<?> open = stream;
        if (open == null) {
            action.run();
        } else {
            open.afterSteps(action);
        }
    }

    /** Call it only while the call is not over. */
    void whenOver(Runnable action) {
        synchronized (whenOver) {
            whenOver.add(action);
        }
    }

    /** Runs work under the call's request ID and span. An exception ends the call. */
    void guarded(Runnable work) {
        try (RequestScope _ = RequestScope.open(call.id());
                Tracer.SpanInScope _ = span == null ? null : span.enter()) {
            try {
                ScopedValue.where(CURRENT, this).run(work);
            } catch (RuntimeException | Error e) {
                fail(node.failures.statusOf(e));
            }
        }
    }

    /** Like {@link #guarded}, on a virtual thread. */
    void spawn(Runnable work) {
        boolean retained = retain();
        node.spawn(() -> {
            try {
                guarded(work);
            } finally {
                if (retained) {
                    release();
                }
            }
        });
    }

    /** Like {@link #guarded}, later on the event loop. */
    void onLoop(Runnable work) {
        try {
            link.loop().execute(() -> guarded(work));
        } catch (RejectedExecutionException _) {
            // The port has closed, and has cancelled its calls.
        }
    }

    /** Like {@link #onLoop}, after the loop has polled its sockets again. Call it on the loop. */
    void onLoopAfter(long nanos, Runnable work) {
        Future<?> _ = link.loop().schedule(() -> guarded(work), nanos, TimeUnit.NANOSECONDS);
    }

    /** Keeps the call from being over until {@link #release}. Returns false if it is over already. */
    boolean retain() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (users.decrementAndGet() > 0) {
            return;
        }
        inbox.close();
        synchronized (whenOver) {
            whenOver.forEach(Runnable::run);
        }
        node.remove(this);
        report(outcome.getCode());
    }

    private void report(Status.Code code) {
        String method = getMethodDescriptor().getFullMethodName();
        long nanos = System.nanoTime() - startNanos;
        node.meters.record(getMethodDescriptor(), code, nanos);
        if (span != null) {
            span.tag("status", code.name()).end();
        }
        if (LOG.isDebugEnabled()) {
            guarded(() -> LOG.debug("{} from {}: {} after {} ms", method, call.remote(), code, nanos / 1_000_000));
        }
        // A denial has its own entry.
        if (node.admission.isAudited(effect) && code != Status.Code.UNAUTHENTICATED && code != Status.Code.PERMISSION_DENIED) {
            spawn(() -> node.admission.audit(call, effect, Statuses.http(code)));
        }
    }

    boolean isAwaitingAnswer() {
        return isSingleRenewal() || (stream == null && getMethodDescriptor().getType().serverSendsOneMessage());
    }

    /** Clients of the JSON gateway renew a lease with one short request, although the method is a stream. */
    boolean isSingleRenewal() {
        return link.isJson() && isRenewal();
    }

    private boolean isRenewal() {
        return getMethodDescriptor().getFullMethodName().equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());
    }

    /** Whether the call lacks credentials that the node requires. */
    boolean isAnonymous() {
        return call.caller() instanceof Caller.Nobody;
    }

    public boolean hasEnded() {
        return end.get() != null;
    }

    Optional<Status> endStatus() {
        return Optional.ofNullable(end.get());
    }

    boolean requiresLeader() {
        return requiresLeader;
    }

    /** The size of the client's latest message. Only the loop may ask. */
    int requestBytes() {
        return requestBytes;
    }

    Call call() {
        return call;
    }

    Link link() {
        return link;
    }

    /** The transport's events, all on the loop. */
    private final class Events extends Listener<Q> {
        @Override
        public void onMessage(Q message) {
            if (!hasEnded()) {
                requestBytes = message instanceof MessageLite known ? known.getSerializedSize() : 0;
                guarded(() -> {
                    call = node.naming(call, message);
                    handler.onMessage(message);
                    inbox.delivered();
                });
            }
        }

        @Override
        public void onHalfClose() {
            halfClosed = true;
            inbox.halfClosed();
            if (!hasEnded()) {
                guarded(handler::onHalfClose);
            }
        }

        @Override
        public void onReady() {
            if (outbox.drained()) {
                moved();
                guarded(Exchange.this::tellReady);
            }
        }

        @Override
        public void onCancel() {
            gone = true;
            finish(handler::onCancel);
        }

        @Override
        public void onComplete() {
            gone = true;
            finish(handler::onComplete);
        }

        private void finish(Runnable tellHandler) {
            end.compareAndSet(null, Status.CANCELLED);
            outbox.drop();
            guarded(() -> {
                tellEnd();
                tellHandler.run();
            });
            release();
        }
    }
}
