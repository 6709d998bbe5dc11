package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.proto.kv.v1.ForwardGrpc;
import io.canvass.proto.kv.v1.ForwardPing;
import io.canvass.raft.runtime.Leadership;

/**
 * Measures whether this node can reach its leader on the connection that carries forwarded writes. It pings a quiet leader,
 * which answers without its disk, so a slow leader does not count as unreachable.
 */
final class ForwardProgress {
    static final Duration TICK = Duration.ofMillis(100);
    /** The time without a sign of life before the first ping. */
    static final Duration QUIET = Duration.ofMillis(300);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);

    private final RaftAccess raft;
    private final PeerAccess peers;
    private final AtomicLong silentNanos = new AtomicLong();
    private long tickNanos;
    private volatile long epoch;
    private CompletableFuture<?> ping = CompletableFuture.completedFuture(null);

    ForwardProgress(RaftAccess raft, PeerAccess peers) {
        this.raft = raft;
        this.peers = peers;
    }

    /**
     * How long this node has tried to reach the current leader without any sign of life. Zero on the leader,
     * and without one. Cheap and thread-safe.
     */
    public Duration unansweredFor() {
        return raft.leadership().epoch() == epoch ? Duration.ofNanos(Math.max(0, silentNanos.get() - QUIET.toNanos())) : Duration.ZERO;
    }

    /** The leader of this epoch has answered, or has appended a write of this node. Thread-safe. */
    void heard(long leaderEpoch) {
        if (leaderEpoch == epoch) {
            silentNanos.set(0);
        }
    }

    /** One thread calls this every {@link #TICK}, with the time of {@link RaftAccess#listeningNanos}. */
    void tick(long listenedNanos) {
        // A late tick has also sent its ping late.
        long passedNanos = Math.min(listenedNanos - tickNanos, TICK.toNanos());
        tickNanos = listenedNanos;
        Leadership now = raft.leadership();
        if (now.epoch() != epoch || now.here() || now.leader().isNone()) {
            silentNanos.set(0);
            epoch = now.epoch();
            ping = CompletableFuture.completedFuture(null);
        } else if (silentNanos.addAndGet(passedNanos) >= QUIET.toNanos() && ping.isDone()) {
            ping = peers.ask(now.leader().nodeId(), ForwardGrpc.getPingMethod(), ForwardPing.getDefaultInstance(), PING_TIMEOUT)
                    .reply()
                    .thenAccept(reply -> {
                        if (reply instanceof PeerReply.Answered<ForwardPing>) {
                            heard(now.epoch());
                        }
                    });
        }
    }
}
