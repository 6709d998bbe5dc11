package io.canvass.client;

import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * A key that exists for as long as this process runs and reaches the store. The client writes it again if its lease is lost, if it is
 * deleted or overwritten, and if the cluster is replaced. It needs the rights to read and write the key. Thread-safe.
 *
 * <p>If two owners register one key, the later one takes it over. The earlier one logs a warning, and waits until the key is deleted.
 */
public final class RegisteredKey implements AutoCloseable, Open {
    private static final System.Logger LOG = System.getLogger(RegisteredKey.class.getName());
    /** The least time between two repairs, so that a program that keeps deleting the key causes no flood of writes. */
    private static final long PAUSE_MILLIS = 500;
    /** How often the pause doubles while attempts fail. */
    private static final int MAX_DOUBLINGS = 2;

    private final AsyncCanvassClient client;
    private final Calls calls;
    private final String key;
    private final Duration ttl;
    private volatile boolean registered;
    private volatile @Nullable Watch watch;
    private volatile boolean watching;
    private volatile @Nullable Lease lease;
    // Guarded by this.
    private byte[] value;
    private boolean closed;
    /** Whether the key may have changed since the last attempt began. */
    private boolean due;
    /** Whether an attempt is in progress. There is one at a time. */
    private boolean running;
    private @Nullable Thread worker;
    /** The pause after the last attempt. */
    private Future<?> pause = CompletableFuture.completedFuture(true);
    private long pauseEndNanos = System.nanoTime();
    private String lastProblem = "";
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    /** The leases that may have the key. */
    private final List<Lease> leases = new ArrayList<>();
    // Used only by the attempt in progress.
    private boolean mayTakeOver;
    private int failures;
    /** The value that the key had in {@link #storedRevision}, with the current lease. */
    private byte @Nullable [] stored;
    private long storedRevision;

    RegisteredKey(Calls calls, String key, byte[] value, Duration ttl) {
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("The TTL of a registered key must be between 1 s and 1 day, but is " + ttl);
        }
        this.client = new AsyncCanvassClient(calls, request -> calls.send(request.background()));
        this.calls = calls;
        this.key = key;
        this.value = value.clone();
        this.ttl = ttl;
    }

    /** Returns the result of the first attempt. */
    CompletableFuture<Boolean> start() {
        calls.opened(this);
        return nextAttempt();
    }

    public String key() {
        return key;
    }

    /** Whether the store has the key with this owner's value, as far as the client knows. */
    public boolean isRegistered() {
        Lease current = lease;
        return registered && current != null && current.isValid();
    }

    /**
     * Changes the value, and waits for the write. Returns false if another owner has the key.
     *
     * @throws CanvassException if the write failed. The client keeps trying to write the new value
     */
    public boolean update(byte[] newValue) {
        return Results.await(updateAsync(newValue));
    }

    /** Writes a text value as UTF-8. */
    public boolean update(String newValue) {
        return update(newValue.getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #update}, without blocking. Cancelling the result does not undo the change. */
    public synchronized CompletableFuture<Boolean> updateAsync(byte[] newValue) {
        value = newValue.clone();
        return nextAttempt();
    }

    private synchronized CompletableFuture<Boolean> nextAttempt() {
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure(CanvassException.Outcome.NOT_APPLIED));
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        waiting.add(result);
        wake();
        return result;
    }

    private CanvassException closedFailure(CanvassException.Outcome outcome) {
        return new CanvassException("client-closed", "The registration of " + Json.write(key) + " is closed.", outcome, null);
    }

    /** Plans an attempt. An update does not wait for the end of the pause. */
    private synchronized void wake() {
        due = true;
        if (!running && !closed) {
            pause.cancel(false);
            pause = calls.later(waiting.isEmpty() ? pauseEndNanos - System.nanoTime() : 0, this::run);
            if (calls.timer().isShutdown()) {
                calls.execute(() -> {
                    CompletableFuture<?> unused = closeAsync();
                });
            }
        }
    }

    private void run() {
        synchronized (this) {
            if (running || closed || !due) {
                return;
            }
            running = true;
            due = false;
            worker = Thread.currentThread();
        }
        attempt();
        long pauseMillis = calls.pauseMillis(PAUSE_MILLIS << Math.min(failures, MAX_DOUBLINGS));
        synchronized (this) {
            running = false;
            worker = null;
            pauseEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
            if (due) {
                wake();
            }
        }
        if (isClosed()) {
            Optional.ofNullable(watch).ifPresent(Watch::close);
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private void attempt() {
        byte[] wanted;
        List<CompletableFuture<Boolean>> served;
        synchronized (this) {
            wanted = value;
            served = List.copyOf(waiting);
        }
        try {
            boolean ours = write(wanted);
            registered = ours;
            failures = 0;
            report(ours ? "" : "another owner has registered it. It will be registered again when that owner leaves.");
            answer(served, result -> result.complete(ours));
        } catch (RuntimeException | Error e) {
            CanvassException reason = Results.reason(e);
            registered = false;
            failures++;
            if (reason.type().equals("client-closed")) {
                CompletableFuture<?> unused = closeAsync();
            }
            report(reason.getMessage() + " The client keeps trying.");
            answer(served, result -> result.completeExceptionally(reason));
            wake();
        }
    }

    /** Callers' callbacks must not run on this thread, which closing interrupts. */
    private synchronized void answer(List<CompletableFuture<Boolean>> served, Consumer<CompletableFuture<Boolean>> how) {
        if (!closed) {
            waiting.subList(0, served.size()).clear();
            calls.execute(() -> served.forEach(how));
        }
    }

    /** Logs only the beginning and the end of a problem. */
    private synchronized void report(String problem) {
        if (problem.isEmpty() != lastProblem.isEmpty() && !isClosed()) {
            LOG.log(problem.isEmpty() ? Level.INFO : Level.WARNING,
                    "The key " + Json.write(key) + (problem.isEmpty() ? " is registered again" : " is not registered: " + problem));
        }
        lastProblem = problem;
    }

    /** Makes the store have the value, unless the key has another owner. */
    private boolean write(byte[] wanted) {
        if (!watching) {
            Optional.ofNullable(watch).ifPresent(Watch::close);
            watching = true;
            try {
                watch = Watch.ofKeys(calls, WatchTarget.key(key).withInitial(), new Alarm());
            } catch (RuntimeException e) {
                watching = false;
                throw e;
            }
        }
        Lease current = lease;
        if (current != null && current.isRenewing()) {
            try {
                return write(wanted, current);
            } catch (CanvassException e) {
                if (!e.type().equals("lease-not-found") && !e.type().equals(CanvassException.CLUSTER_CHANGED)) {
                    throw e;
                }
            }
        }
        return write(wanted, newLease());
    }

    private boolean write(byte[] wanted, Lease current) {
        boolean known = stored != null && !Arrays.equals(stored, wanted);
        stored = null;
        if (mayTakeOver) {
            put(wanted, WriteOption.lease(current));
            mayTakeOver = false;
            endLeasesBefore(current);
            return true;
        }
        // An update needs no read, which matters when a whole fleet reports a change.
        if (known && putIf(wanted, current, storedRevision)) {
            return true;
        }
        // Another cluster may have a lease with the same ID.
        Optional<Entry> found = Results.await(client.get(Request.ofKey("GET", key).expecting(current.cluster()), Names.utf8(key)));
        Optional<String> owner = found.flatMap(Entry::lease);
        if (owner.isPresent() && !owner.get().equals(current.id())) {
            return false;
        }
        long revision = found.map(Entry::revision).orElse(0L);
        if (owner.isPresent() && Arrays.equals(found.orElseThrow().value(), wanted)) {
            stored = wanted;
            storedRevision = revision;
        } else if (!putIf(wanted, current, revision)) {
            wake();
            return false;
        }
        return true;
    }

    private boolean putIf(byte[] wanted, Lease current, long revision) {
        try {
            put(wanted, WriteOption.lease(current), WriteOption.ifRevision(revision));
            return true;
        } catch (PreconditionFailedException e) {
            return false;
        }
    }

    private void put(byte[] wanted, WriteOption... options) {
        storedRevision = Results.await(client.put(key, wanted, options)).revision();
        stored = wanted;
    }

    private Lease newLease() {
        lease = null;
        Lease granted = Results.await(
                Lease.grant(calls, ttl, renewal -> renewal.outlastOutages(this::renewed)), Lease::abandon);
        synchronized (this) {
            if (closed) {
                CompletableFuture<?> unused = granted.closeAsync();
                throw closedFailure(CanvassException.Outcome.NOT_APPLIED);
            }
            leases.add(granted);
        }
        registered = false;
        mayTakeOver = true;
        lease = granted;
        granted.onLost(this::wake);
        return granted;
    }

    private void renewed(boolean valid) {
        if (registered) {
            report(valid ? "" : "its lease could not be renewed. The client keeps trying.");
        }
    }

    /** An earlier lease ends only now, because it may still have kept the key in the store. */
    private synchronized void endLeasesBefore(Lease current) {
        for (Lease earlier : leases) {
            if (!earlier.equals(current)) {
                CompletableFuture<?> unused = earlier.closeAsync();
            }
        }
        leases.retainAll(List.of(current));
    }

    /** Deletes the key, unless another owner has it. If the store cannot be reached, this throws, and the key expires after its TTL. */
    @Override
    public void close() {
        Results.awaitUninterruptibly(closeAsync());
    }

    /** Like {@link #close}, without blocking. */
    @Override
    public CompletableFuture<?> closeAsync() {
        List<Lease> ending;
        List<CompletableFuture<Boolean>> unanswered;
        synchronized (this) {
            closed = true;
            ending = List.copyOf(leases);
            unanswered = List.copyOf(waiting);
            leases.clear();
            waiting.clear();
            pause.cancel(false);
            Optional.ofNullable(worker).ifPresent(Thread::interrupt);
        }
        calls.ended(this);
        lease = null;
        Optional.ofNullable(watch).ifPresent(Watch::close);
        unanswered.forEach(result -> result.completeExceptionally(closedFailure(CanvassException.Outcome.UNKNOWN)));
        // A write that is still in flight fails, or is undone, when its lease ends.
        return CompletableFuture.allOf(ending.stream().map(Lease::closeAsync).toArray(CompletableFuture<?>[]::new));
    }

    private synchronized boolean isWanted(Entry entry) {
        Lease current = lease;
        return current != null && entry.lease().equals(Optional.of(current.id()))
                && Arrays.equals(entry.value(), value);
    }

    /** Causes an attempt when the key may have changed. */
    private final class Alarm implements WatchListener {
        @Override
        public void initial(List<Entry> entries, long revision) {
            wake();
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            if (!changes.stream().allMatch(change -> change.value().filter(RegisteredKey.this::isWanted).isPresent())) {
                wake();
            }
        }

        @Override
        public void ended(CanvassException reason) {
            watching = false;
            wake();
        }
    }
}
