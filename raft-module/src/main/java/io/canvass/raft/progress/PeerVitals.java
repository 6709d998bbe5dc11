package io.canvass.raft.progress;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/** What the other members have reported, and how they answer this replica's probes. Thread-safe. */
public final class PeerVitals {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Timing timing;
    private final Map<String, Peer> peers = new LinkedHashMap<>();

    private final class Peer {
        final ReplicaKey key;
        final Samples roundTrips = new Samples(timing.windowNanos());
        @Nullable Vitals vitals;
        long heardNanos = NEVER;
        /** The last report of a handover. An older report on the other connection may arrive after it. */
        @Nullable Vitals announcement;
        long announcedNanos = NEVER;
        long answeredNanos = NEVER;
        /** When the first probe after the last answer was sent. */
        long askedNanos = NEVER;

        Peer(ReplicaKey key) {
            this.key = key;
        }
    }

    public PeerVitals(Timing timing) {
        this.timing = timing;
    }

    /** Sets the other members. Reports of any other replica are ignored. */
    public synchronized void track(List<ReplicaKey> members) {
        peers.values().removeIf(peer -> !members.contains(peer.key));
        members.forEach(member -> peers.computeIfAbsent(member.nodeId(), _ -> new Peer(member)));
    }

    /** Records that a probe is sent. */
    public synchronized void asked(ReplicaKey to, long now) {
        find(to).filter(peer -> peer.askedNanos == NEVER).ifPresent(peer -> peer.askedNanos = now);
    }

    /** Records the vitals in a peer's probe or answer. */
    public synchronized void heard(ReplicaKey from, Vitals vitals, long now) {
        find(from).ifPresent(peer -> {
            peer.vitals = vitals;
            peer.heardNanos = now;
            if (vitals.handover().isPresent()) {
                peer.announcement = vitals;
                peer.announcedNanos = now;
            }
        });
    }

    /** Records the answer to a probe of this replica. */
    public synchronized void answered(ReplicaKey from, long sentAtNanos, long now) {
        find(from).ifPresent(peer -> {
            peer.roundTrips.add(Math.clamp(now - sentAtNanos, 1, timing.windowNanos()), now);
            peer.answeredNanos = now;
            peer.askedNanos = NEVER;
        });
    }

    /** The reports of the last election timeout, by node ID. */
    public synchronized Map<String, Vitals> recent(long now) {
        Map<String, Vitals> recent = new LinkedHashMap<>();
        peers.forEach((id, peer) -> {
            if (peer.vitals != null && isRecent(peer.heardNanos, now)) {
                recent.put(id, peer.vitals);
            }
        });
        return recent;
    }

    /** The report with which this node has announced a handover in the last election timeout. */
    public synchronized Optional<Vitals> announcement(String nodeId, long now) {
        return Optional.ofNullable(peers.get(nodeId)).filter(peer -> isRecent(peer.announcedNanos, now)).map(peer -> peer.announcement);
    }

    synchronized Map<String, Latency> roundTrips(long now) {
        Map<String, Latency> answering = new LinkedHashMap<>();
        peers.forEach((id, peer) -> {
            if (isRecent(peer.answeredNanos, now)) {
                answering.put(id, peer.roundTrips.latency(now));
            }
        });
        return answering;
    }

    /** Returns 0 for a peer that sends no probes itself, because earlier releases do not answer any. */
    synchronized long unansweredNanos(ReplicaKey to, long now) {
        return find(to)
                .filter(peer -> peer.askedNanos != NEVER && isRecent(peer.heardNanos, now))
                .map(peer -> now - peer.askedNanos)
                .orElse(0L);
    }

    private boolean isRecent(long atNanos, long now) {
        return now - atNanos < timing.timeoutNanos();
    }

    private Optional<Peer> find(ReplicaKey key) {
        return Optional.ofNullable(peers.get(key.nodeId())).filter(peer -> peer.key.matches(key));
    }
}
