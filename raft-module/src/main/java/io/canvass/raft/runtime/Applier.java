package io.canvass.raft.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.storage.RaftStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The apply thread. It applies committed entries in batches and completes the proposals and reads that wait for them.
 */
final class Applier<R> implements Runnable {
    /** Entries per state machine call: enough to share a write batch, but few enough to keep latency steady. */
    private static final int MAX_CHUNK_ENTRIES = 1024;

    private static final int MAX_CHUNK_BYTES = 4 << 20;
    /** Limit on queued entries. Beyond it, only index ranges are queued and the entries are read from the store. */
    private static final long MAX_WAITING_BYTES = 32 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** A queued task or range of committed entries. A range with no {@code entries} must be read from the store. */
    private sealed interface Work {
        long bytes();
    }

    private record Range(long from, long to, List<Entry> entries, long bytes) implements Work {
        /**
         * Whether this range directly follows the other, and both must be read from the store. Merging such ranges
         * keeps a lagging replica's queue short.
         */
        boolean continues(Range before) {
            return entries.isEmpty() && before.entries.isEmpty() && from == before.to + 1;
        }
    }

    /**
     * A task to run between two batches.
     *
     * @param dropped runs instead of the task if the thread stops first
     */
    private record Errand(Runnable task, Runnable dropped) implements Work {
        @Override
        public long bytes() {
            return 0;
        }
    }

    /** An appended proposal. Waiters form a list, because proposals from different epochs can have the same index. */
    private static final class Waiter<R> {
        final long epoch;
        final CompletableFuture<Applied<R>> future;
        @Nullable Waiter<R> next;

        Waiter(long epoch, CompletableFuture<Applied<R>> future) {
            this.epoch = epoch;
            this.future = future;
        }
    }

    private record ReadWaiter(long index, CompletableFuture<Long> future) {}

    private final StateMachine<R> machine;
    private final RaftStore store;
    private final Inbox inbox;
    private final RaftListener listener;
    private final Host host;
    private final Wakeup wakeup;
    private final Object lock = new Object();
    private final Deque<Work> work = new ArrayDeque<>();
    private final Map<Long, Waiter<R>> waiters = new HashMap<>();
    private final PriorityQueue<ReadWaiter> reads = new PriorityQueue<>(Comparator.comparingLong(ReadWaiter::index));
    private long maxWaitingBytes = MAX_WAITING_BYTES;
    private long waitingBytes;
    /** The epoch of the last applied entry. Guarded by {@code lock}. */
    private long appliedEpoch;
    private boolean closed;
    private volatile long appliedIndex;
    private volatile EntryClock.Seen logTime;

    Applier(StateMachine<R> machine, RaftStore store, Inbox inbox, long appliedIndex, RaftListener listener, Host host) {
        this.host = host;
        this.wakeup = new Wakeup(host);
        this.machine = machine;
        this.store = store;
        this.inbox = inbox;
        this.listener = listener;
        this.appliedIndex = appliedIndex;
        this.logTime = new EntryClock.Seen(machine.timeMillis(), host.nanoTime());
    }

    /** Lowers the limit on queued entries, for a replica with little memory. Call it before the thread starts. */
    void queueAtMost(long bytes) {
        maxWaitingBytes = Math.clamp(bytes, MAX_CHUNK_BYTES, MAX_WAITING_BYTES);
    }

    /** The timestamp of the last command that was applied. */
    EntryClock.Seen logTime() {
        return logTime;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** The number and size of the queued ranges, and the number of waiting reads. */
    record Waiting(int ranges, long bytes, int reads) {}

    Waiting waiting() {
        synchronized (lock) {
            return new Waiting(work.size(), waitingBytes, reads.size());
        }
    }

    /** Whether the queue has space for entries. If not, submit only their index range. */
    boolean hasRoom() {
        synchronized (lock) {
            return waitingBytes < maxWaitingBytes;
        }
    }

    void submit(long from, long to, List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        synchronized (lock) {
            Range range = new Range(from, to, entries, bytes);
            if (work.peekLast() instanceof Range last && range.continues(last)) {
                work.removeLast();
                range = new Range(last.from(), to, List.of(), 0);
            }
            work.addLast(range);
            waitingBytes += bytes;
        }
        wakeup.signal();
    }

    private void run(Errand errand) {
        boolean taken;
        synchronized (lock) {
            taken = !closed;
            if (taken) {
                work.addLast(errand);
            }
        }
        if (taken) {
            wakeup.signal();
        } else {
            errand.dropped().run();
        }
    }

    /** Makes the applied state durable. Runs on the caller's thread. */
    long flush() {
        return machine.flush();
    }

    /** See {@link StateMachine#hasWaiters}. */
    boolean machineHasWaiters() {
        return machine.hasWaiters();
    }

    /** Copies the state after all queued work. Completes with the applied index of the copy. */
    CompletableFuture<Long> checkpoint(Path empty) {
        CompletableFuture<Long> copied = new CompletableFuture<>();
        run(new Errand(
                () -> {
                    try {
                        machine.checkpoint(empty);
                        copied.complete(appliedIndex);
                    } catch (RuntimeException e) {
                        copied.completeExceptionally(e);
                    }
                },
                () -> copied.completeExceptionally(new RaftException.Stopped("The replica is stopping"))));
        return copied;
    }

    /** See {@link StateMachine#admitSnapshot}. Runs on the caller's thread. */
    void admitSnapshot(long bytes) throws IOException {
        machine.admitSnapshot(bytes);
    }

    /** Verifies a checkpoint. Runs on the caller's thread. */
    void verify(Path copy) {
        machine.verify(copy);
    }

    /** Replaces the state with a snapshot. A failure stops the replica. */
    void install(Path directory, LogPosition position, Runnable then) {
        run(new Errand(
                () -> {
                    machine.install(directory);
                    logTime = new EntryClock.Seen(machine.timeMillis(), host.nanoTime());
                    installed(position);
                    then.run();
                },
                () -> {}));
    }

    /** Fails the proposals that the snapshot covers, because this replica cannot learn their outcome. */
    private void installed(LogPosition position) {
        long index = position.index();
        List<Runnable> completions = new ArrayList<>();
        synchronized (lock) {
            appliedIndex = index;
            collectSuperseded(position.epoch(), completions);
            waiters.entrySet().removeIf(place -> {
                if (place.getKey() > index) {
                    return false;
                }
                for (Waiter<R> waiter = place.getValue(); waiter != null; waiter = waiter.next) {
                    CompletableFuture<Applied<R>> future = waiter.future;
                    completions.add(() -> future.completeExceptionally(
                            new RaftException.OutcomeUnknown("A snapshot replaced the log entries before they were"
                                    + " applied")));
                }
                return true;
            });
            collectReads(completions);
        }
        completions.forEach(Runnable::run);
    }

    /**
     * Completes the future when this index is applied, or fails it if an entry of another epoch replaces the proposal.
     */
    void await(long index, long epoch, CompletableFuture<Applied<R>> future) {
        Waiter<R> waiter = new Waiter<>(epoch, future);
        synchronized (lock) {
            if (!closed) {
                waiter.next = waiters.put(index, waiter);
                return;
            }
        }
        future.completeExceptionally(new RaftException.OutcomeUnknown("The replica stopped before the command was applied"));
    }

    /** Completes the future once this index is applied. */
    void awaitRead(long index, CompletableFuture<Long> future) {
        if (appliedIndex < index) {
            synchronized (lock) {
                if (!closed && appliedIndex < index) {
                    reads.add(new ReadWaiter(index, future));
                    return;
                }
            }
        }
        if (appliedIndex >= index) {
            future.complete(index);
        } else {
            future.completeExceptionally(new RaftException.Stopped("The replica is stopping"));
        }
    }

    @Override
    public void run() {
        try {
            while (true) {
                Work next = take();
                if (next == null) {
                    return;
                }
                switch (next) {
                    case Range range -> apply(range);
                    case Errand errand -> errand.task().run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            LOG.error("Applying the log failed, stopping the replica", e);
            inbox.offer(new Event.ApplyFailed("Applying the log failed", e));
        }
    }

    private @Nullable Work take() throws InterruptedException {
        wakeup.await(this::hasWork);
        synchronized (lock) {
            if (closed) {
                return null;
            }
            Work next = work.removeFirst();
            if (next instanceof Range range && !range.entries().isEmpty()) {
                next = withFollowing(range);
            }
            waitingBytes -= next.bytes();
            return next;
        }
    }

    /** Merges small queued ranges into one batch. The caller holds the lock. */
    private Range withFollowing(Range first) {
        List<Entry> entries = new ArrayList<>(first.entries());
        long bytes = first.bytes();
        while (entries.size() < MAX_CHUNK_ENTRIES
                && bytes < MAX_CHUNK_BYTES
                && work.peekFirst() instanceof Range next
                && !next.entries().isEmpty()) {
            work.removeFirst();
            entries.addAll(next.entries());
            bytes += next.bytes();
        }
        return new Range(first.from(), entries.getLast().index(), entries, bytes);
    }

    private boolean hasWork() {
        synchronized (lock) {
            return !work.isEmpty() || closed;
        }
    }

    private void apply(Range range) {
        long next = range.from();
        while (next <= range.to()) {
            List<Entry> chunk = chunk(range, next);
            if (chunk.isEmpty()) {
                throw new IllegalStateException("Entry " + next + " was dropped from the log before it was applied");
            }
            long begun = host.nanoTime();
            List<R> results = machine.apply(chunk, awaitedIn(chunk));
            long took = host.nanoTime() - begun;
            int applied = results.size();
            if (applied == 0 || applied > chunk.size()) {
                throw new IllegalStateException(
                        "The state machine returned " + applied + " results for " + chunk.size() + " entries");
            }
            next += applied;
            see(chunk.get(applied - 1));
            tell(chunk.subList(0, applied), results);
            listener.applied(took, applied);
        }
    }

    /** Advances the log time to this entry's timestamp, if it has one. Only client commands have a timestamp. */
    private void see(Entry last) {
        if (last.timestampMillis() > 0) {
            logTime = new EntryClock.Seen(last.timestampMillis(), host.nanoTime());
        }
    }

    /**
     * Returns which of these entries have a waiter. A waiter is registered when its entry is appended, so no waiter can
     * be added for these entries later.
     */
    private LongPredicate awaitedIn(List<Entry> chunk) {
        Set<Long> awaited = new HashSet<>();
        synchronized (lock) {
            if (!waiters.isEmpty()) {
                for (Entry entry : chunk) {
                    if (waiters.containsKey(entry.index())) {
                        awaited.add(entry.index());
                    }
                }
            }
        }
        return awaited::contains;
    }

    private List<Entry> chunk(Range range, long next) {
        if (range.entries().isEmpty()) {
            return store.read(next, Math.min(range.to(), next + MAX_CHUNK_ENTRIES - 1), MAX_CHUNK_BYTES);
        }
        int begin = (int) (next - range.from());
        int most = Math.min(range.entries().size(), begin + MAX_CHUNK_ENTRIES);
        int end = begin;
        long bytes = 0;
        while (end < most && (end == begin || bytes + range.entries().get(end).sizeBytes() <= MAX_CHUNK_BYTES)) {
            bytes += range.entries().get(end).sizeBytes();
            end++;
        }
        return range.entries().subList(begin, end);
    }

    /** Completes futures outside the lock, because their callbacks may call this class. */
    private void tell(List<Entry> chunk, List<R> results) {
        List<Runnable> completions = new ArrayList<>();
        synchronized (lock) {
            appliedIndex = chunk.getLast().index();
            if (!waiters.isEmpty()) {
                for (int i = 0; i < chunk.size(); i++) {
                    collect(chunk.get(i), results.get(i), completions);
                }
            }
            collectSuperseded(chunk.getLast().epoch(), completions);
            collectReads(completions);
        }
        completions.forEach(Runnable::run);
    }

    /**
     * Fails the remaining proposals of earlier epochs once an entry of a later epoch is applied. They can never be
     * committed, and their clients would otherwise wait until the log reaches their index. The caller holds the lock.
     */
    private void collectSuperseded(long epoch, List<Runnable> completions) {
        if (epoch <= appliedEpoch) {
            return;
        }
        appliedEpoch = epoch;
        waiters.entrySet().removeIf(place -> {
            long index = place.getKey();
            Waiter<R> kept = null;
            for (Waiter<R> waiter = place.getValue(); waiter != null; waiter = waiter.next) {
                if (waiter.epoch < epoch && index > appliedIndex) {
                    Waiter<R> late = waiter;
                    completions.add(() -> late.future.completeExceptionally(
                            new RaftException.Superseded(index, late.epoch)));
                } else {
                    Waiter<R> other = new Waiter<>(waiter.epoch, waiter.future);
                    other.next = kept;
                    kept = other;
                }
            }
            if (kept != null) {
                place.setValue(kept);
            }
            return kept == null;
        });
    }

    private void collectReads(List<Runnable> completions) {
        while (!reads.isEmpty() && reads.peek().index() <= appliedIndex) {
            ReadWaiter read = reads.remove();
            completions.add(() -> read.future().complete(read.index()));
        }
    }

    private void collect(Entry entry, R result, List<Runnable> completions) {
        Waiter<R> waiter = waiters.remove(entry.index());
        while (waiter != null) {
            CompletableFuture<Applied<R>> future = waiter.future;
            long epoch = waiter.epoch;
            if (epoch == entry.epoch()) {
                completions.add(() -> future.complete(new Applied<>(entry.index(), epoch, result)));
            } else {
                // Another entry was committed at this index, so this proposal never will be.
                completions.add(() ->
                        future.completeExceptionally(new RaftException.Superseded(entry.index(), epoch)));
            }
            waiter = waiter.next;
        }
    }

    /** Stops the thread after its current work and fails all waiting requests. */
    void close() {
        List<CompletableFuture<Applied<R>>> unknown = new ArrayList<>();
        List<CompletableFuture<Long>> unread = new ArrayList<>();
        List<Errand> errands = new ArrayList<>();
        synchronized (lock) {
            closed = true;
            for (Work left : work) {
                if (left instanceof Errand errand) {
                    errands.add(errand);
                }
            }
            work.clear();
            for (Waiter<R> first : waiters.values()) {
                for (Waiter<R> waiter = first; waiter != null; waiter = waiter.next) {
                    unknown.add(waiter.future);
                }
            }
            waiters.clear();
            reads.forEach(read -> unread.add(read.future()));
            reads.clear();
        }
        wakeup.signal();
        errands.forEach(errand -> errand.dropped().run());
        unknown.forEach(future -> future.completeExceptionally(
                new RaftException.OutcomeUnknown("The replica stopped before the command was applied")));
        unread.forEach(future -> future.completeExceptionally(new RaftException.Stopped("The replica is stopping")));
    }
}
