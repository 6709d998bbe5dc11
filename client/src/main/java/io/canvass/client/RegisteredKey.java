package io.canvass.client;

import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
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

    private final AsyncCanvassClient client;
    private final Calls calls;
    private final String key;
    private final Duration ttl;
    private final Thread thread = Calls.daemon("canvass-registration", this::run);
    private final Semaphore wakeUps = new Semaphore(0);
    private final Semaphore updates = new Semaphore(0);
    private volatile boolean registered;
    private volatile @Nullable Watch watch;
    private volatile boolean watching;
    private volatile @Nullable Lease lease;
    // Guarded by this.
    private byte[] value;
    private boolean closed;
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    /** The leases that may have the key. */
    private final List<Lease> leases = new ArrayList<>();
    // Used only by the thread.
    private boolean mayTakeOver;
    private String lastProblem = "";

    RegisteredKey(Calls calls, String key, byte[] value, Duration ttl) {
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("The TTL of a registered key must be between 1 s and 1 day, but is " + ttl);
        }
        this.client = new AsyncCanvassClient(calls, request -> calls.send(request.withRenewals()));
        this.calls = calls;
        this.key = key;
        this.value = value.clone();
        this.ttl = ttl;
    }

    /** Returns the result of the first attempt. */
    CompletableFuture<Boolean> start() {
        CompletableFuture<Boolean> first = nextAttempt();
        calls.opened(this);
        thread.start();
        return first;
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
        updates.release();
        wakeUps.release();
        return result;
    }

    private CanvassException closedFailure(CanvassException.Outcome outcome) {
        return new CanvassException("client-closed", "The registration of " + Json.write(key) + " is closed.", outcome, null);
    }

    private void run() {
        try {
            while (!isClosed()) {
                wakeUps.acquire();
                wakeUps.drainPermits();
                updates.drainPermits();
                attempt();
                // An update ends the pause.
                boolean unused = updates.tryAcquire(calls.pauseMillis(PAUSE_MILLIS), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            // Only closing interrupts this thread.
        } finally {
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
            report(ours ? "" : "another owner has registered it. It will be registered again when that owner leaves.");
            answer(served, result -> result.complete(ours));
        } catch (RuntimeException | Error e) {
            CanvassException reason = Results.reason(e);
            registered = false;
            if (reason.type().equals("client-closed")) {
                CompletableFuture<?> unused = closeAsync();
            }
            report(reason.getMessage() + " The client keeps trying.");
            answer(served, result -> result.completeExceptionally(reason));
            wakeUps.release();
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
    private void report(String problem) {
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
        if (current != null && current.isValid()) {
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
        if (mayTakeOver) {
            Results.await(client.put(key, wanted, WriteOption.lease(current)));
            mayTakeOver = false;
            endLeasesBefore(current);
            return true;
        }
        // Another cluster may have a lease with the same ID.
        Optional<Entry> found = Results.await(client.get(Request.ofKey("GET", key).expecting(current.cluster()), Names.utf8(key)));
        Optional<String> owner = found.flatMap(Entry::lease);
        if (owner.isPresent() && !owner.get().equals(current.id())) {
            return false;
        }
        if (owner.isEmpty() || !Arrays.equals(found.orElseThrow().value(), wanted)) {
            try {
                Results.await(client.put(key, wanted, WriteOption.lease(current), WriteOption.ifRevision(found.map(Entry::revision).orElse(0L))));
            } catch (PreconditionFailedException e) {
                // The watch reports the write that came between, and so causes the next attempt.
                return false;
            }
        }
        return true;
    }

    private Lease newLease() {
        lease = null;
        Lease granted = Results.await(client.lease(ttl), Lease::abandon);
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
        granted.onLost(wakeUps::release);
        return granted;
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
        }
        calls.ended(this);
        lease = null;
        thread.interrupt();
        unanswered.forEach(result -> result.completeExceptionally(closedFailure(CanvassException.Outcome.UNKNOWN)));
        // A write that is still in flight fails, or is undone, when its lease ends.
        return CompletableFuture.allOf(ending.stream().map(Lease::closeAsync).toArray(CompletableFuture<?>[]::new));
    }

    /** Wakes the thread when the key may have changed. */
    private final class Alarm implements WatchListener {
        @Override
        public void initial(List<Entry> entries, long revision) {
            wakeUps.release();
        }

        @Override
        public void changed(long revision, List<Change> changes) {
            wakeUps.release();
        }

        @Override
        public void ended(CanvassException reason) {
            watching = false;
            wakeUps.release();
        }
    }
}
