package io.canvass.kv.node.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.canvass.proto.kv.v1.WriteTag;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftException;

/**
 * The leader's part of {@link WriteFates}. After a process's fence, it proposes no earlier write of that process, however late
 * the write arrives. Nothing is stored, because a leader that restarts never leads the same epoch again. Thread-safe.
 */
final class Fences {
    /** The number of processes that can set a fence in one epoch. */
    static final int MAX_PROCESSES = 10_000;

    /** The sequence number of each process's highest fence in {@link #latestEpoch}. */
    private final Map<Long, Long> fences = new HashMap<>();
    private long latestEpoch;

    /**
     * Proposes a write or a fence, or fails as not applied. The lock keeps a write that has passed the check ahead of the fence.
     *
     * @param epoch an epoch that this node has reached
     * @param proposal proposes only in that epoch, and must not block
     */
    synchronized <T> CompletableFuture<T> propose(WriteTag tag, long epoch, Supplier<CompletableFuture<T>> proposal) {
        if (epoch > latestEpoch) {
            latestEpoch = epoch;
            fences.clear();
        }
        if (epoch < latestEpoch || tag.getSequence() < fences.getOrDefault(tag.getProcess(), 0L)) {
            return CompletableFuture.failedFuture(new RaftException.NotLeader(ReplicaKey.NONE, latestEpoch));
        }
        if (tag.getFence()) {
            if (fences.size() >= MAX_PROCESSES && !fences.containsKey(tag.getProcess())) {
                return CompletableFuture.failedFuture(new RaftException.Overloaded("Too many processes have set a fence"));
            }
            fences.put(tag.getProcess(), tag.getSequence());
        }
        return proposal.get();
    }
}
