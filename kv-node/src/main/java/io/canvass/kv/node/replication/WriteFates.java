package io.canvass.kv.node.replication;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.proto.kv.v1.WriteTag;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;

/**
 * Learns from this node's own log what became of the writes that it forwarded. Each attempt has its own tag, is sent once, and
 * names the only epoch in which a leader may append it.
 *
 * <ol>
 *   <li>An entry with the attempt's tag gives its result.
 *   <li>An entry of a later epoch proves that it will never be applied, because epochs in a log do not fall.
 *   <li>So does a later fence of this process in the attempt's epoch; see {@link Fences}.
 *   <li>Neither is proof if a snapshot may have skipped the attempt's entry.
 * </ol>
 *
 * <p>It uses no clock, thread or I/O, so the simulator runs it. One thread reports the log, and any may call the other methods.
 *
 * @param <R> the result of applying one command
 */
public final class WriteFates<R> {
    private final long process;
    private final AtomicLong lastSequence = new AtomicLong();
    /** By sequence number. It has at most one attempt for each write in progress. */
    private final ConcurrentNavigableMap<Long, Attempt> open = new ConcurrentSkipListMap<>();
    private volatile long appliedEpoch;

    sealed interface Fate<R> {
        record Applied<R>(R result) implements Fate<R> {}

        /** The write may be sent again. */
        record NeverApplied<R>() implements Fate<R> {}

        record Unknown<R>() implements Fate<R> {}
    }

    /** One sending of a write. */
    final class Attempt {
        private final WriteTag tag = nextTag().build();
        private final long epoch;
        private final CompletableFuture<Fate<R>> fate = new CompletableFuture<>();
        private volatile boolean answerLost;
        private volatile boolean maybeSkipped;

        private Attempt(long epoch) {
            this.epoch = epoch;
        }

        WriteTag tag() {
            return tag;
        }

        /** Never fails. It may complete on the apply thread. */
        CompletableFuture<Fate<R>> fate() {
            return fate;
        }

        /**
         * The leader has applied the write. Among three voters, this node's log is usually faster. It may never give
         * the result if this node lags, its disk hangs or a snapshot skips the entry.
         */
        void answered(R result) {
            end(new Fate.Applied<>(result));
        }

        /** The leader will not report the outcome, so a fence is needed unless the epoch ends. */
        void answerLost() {
            answerLost = true;
        }

        /** The fate is no longer needed. */
        void close() {
            open.remove(tag.getSequence());
        }

        private void end(Fate<R> how) {
            close();
            fate.complete(how);
        }

        private void cannotFollow() {
            end(maybeSkipped ? new Fate.Unknown<>() : new Fate.NeverApplied<>());
        }
    }

    /** @param process differs between all nodes and all of their starts */
    public WriteFates(long process) {
        this.process = process;
    }

    /** Call this before sending a write to the leader of the epoch. */
    Attempt begin(long epoch) {
        Attempt attempt = new Attempt(epoch);
        open.put(attempt.tag.getSequence(), attempt);
        // Check after adding: a concurrent change of epoch either finds the attempt or is seen here.
        if (epoch < appliedEpoch) {
            attempt.cannotFollow();
        }
        return attempt;
    }

    /** The tag of a new fence for the leader of this epoch; empty if no attempt needs one. */
    Optional<WriteTag> fence(long epoch) {
        return open.values().stream().anyMatch(attempt -> attempt.answerLost && attempt.epoch == epoch)
                ? Optional.of(nextTag().setFence(true).build())
                : Optional.empty();
    }

    private WriteTag.Builder nextTag() {
        return WriteTag.newBuilder().setProcess(process).setSequence(lastSequence.incrementAndGet());
    }

    boolean hasAttempts() {
        return !open.isEmpty();
    }

    /** Whether {@link #applied} needs this committed entry's result. */
    boolean awaits(Entry entry) {
        return ownTag(entry).filter(tag -> open.containsKey(tag.getSequence())).isPresent();
    }

    /** Reports every applied entry, in order. */
    void applied(Entry entry, R result) {
        reach(entry.epoch());
        ownTag(entry).ifPresent(tag -> {
            if (tag.getFence()) {
                open.headMap(tag.getSequence()).values().stream()
                        .filter(attempt -> attempt.epoch == entry.epoch())
                        .forEach(Attempt::cannotFollow);
            } else {
                Optional.ofNullable(open.get(tag.getSequence())).ifPresent(attempt -> attempt.end(new Fate.Applied<>(result)));
            }
        });
    }

    /** Reports a snapshot whose last entry has this epoch. */
    void installed(long epoch) {
        open.values().stream().filter(attempt -> attempt.epoch <= epoch).forEach(attempt -> attempt.maybeSkipped = true);
        reach(epoch);
    }

    private void reach(long epoch) {
        if (epoch > appliedEpoch) {
            appliedEpoch = epoch;
            open.values().stream().filter(attempt -> attempt.epoch < epoch).forEach(Attempt::cannotFollow);
        }
    }

    private Optional<WriteTag> ownTag(Entry entry) {
        return entry.kind() != EntryKind.COMMAND || open.isEmpty()
                ? Optional.empty()
                : WriteTags.of(entry.data()).filter(tag -> tag.getProcess() == process);
    }
}
