package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/** Caches the self-descriptions of connected members and refreshes them periodically. Thread-safe. */
final class PeerInfoCache {
    /** The refresh interval. A member may have restarted with different settings. */
    static final Duration FRESH = Duration.ofSeconds(30);

    private final Function<String, CompletableFuture<NodeInfo>> ask;
    private final LongSupplier nanoTime;
    // Guarded by this. At most one entry per member.
    private final Map<ReplicaKey, Known> known = new HashMap<>();
    private final Set<ReplicaKey> asked = new HashSet<>();

    private record Known(NodeInfo info, long atNanos) {}

    /** @param ask queries the node at an address */
    PeerInfoCache(Function<String, CompletableFuture<NodeInfo>> ask, LongSupplier nanoTime) {
        this.ask = ask;
        this.nanoTime = nanoTime;
    }

    /** Queries the connected members whose description is missing or stale. */
    void meet(RaftStatus status) {
        Set<ReplicaKey> seen = new HashSet<>();
        for (RaftStatus.Peer peer : status.peers()) {
            if (peer.connected() && !peer.seen().directoryId().equals(ReplicaKey.UNASSIGNED)) {
                seen.add(peer.seen());
                if (isDue(peer.seen())) {
                    ask(peer.seen(), peer.address());
                }
            }
        }
        keepOnly(seen);
    }

    synchronized Optional<NodeInfo> of(ReplicaKey replica) {
        return Optional.ofNullable(known.get(replica)).map(Known::info);
    }

    synchronized void forget() {
        known.clear();
    }

    private synchronized void keepOnly(Set<ReplicaKey> seen) {
        known.keySet().retainAll(seen);
    }

    private synchronized boolean isDue(ReplicaKey replica) {
        Known last = known.get(replica);
        boolean due = last == null || nanoTime.getAsLong() - last.atNanos() >= FRESH.toNanos();
        return due && asked.add(replica);
    }

    /** Discards a response from a different replica, which may have taken over the address. */
    private void ask(ReplicaKey replica, String address) {
        CompletableFuture<?> _ = ask.apply(address).whenComplete((info, failure) -> {
            synchronized (this) {
                asked.remove(replica);
                if (failure == null && info.replica().equals(replica)) {
                    known.put(replica, new Known(info, nanoTime.getAsLong()));
                }
            }
        });
    }
}
