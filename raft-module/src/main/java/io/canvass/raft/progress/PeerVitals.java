package io.canvass.raft.progress;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/** What the other members have reported, and how they answer this replica's probes. Thread-safe. */
public final class PeerVitals {
    private static final long NEVER = Long.MIN_VALUE / 2;

    /** A large probe may need a new TLS connection, whose steps and work each wait for the CPU as a small probe does. */
    private static final int WAITS_PER_LARGE_PROBE = 20;

    private final Timing timing;
    private final Map<String, Peer> peers = new LinkedHashMap<>();
    private Set<String> detoured = Set.of();

    private final class Peer {
        final ReplicaKey key;
        final Samples roundTrips = new Samples(timing.windowNanos());
        boolean votes = true;
        @Nullable Vitals vitals;
        long heardNanos = NEVER;
        /** The last report of a handover. An older report on the other connection may arrive after it. */
        @Nullable Vitals announcement;
        long announcedNanos = NEVER;
        long answeredNanos = NEVER;
        /** When the first probe after the last answer was sent. */
        long askedNanos = NEVER;
        long askedLargeNanos = NEVER;
        /** Since when a large probe has been unanswered while small ones pass. */
        long awaitsLargeNanos = NEVER;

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

    /** Like {@link #track(List)}, if some may be observers. They get no large probes, because they send their own. */
    public synchronized void track(List<ReplicaKey> members, Configuration roles) {
        track(members);
        for (Peer peer : peers.values()) {
            peer.votes = roles.isVoter(peer.key);
            peer.awaitsLargeNanos = peer.votes ? peer.awaitsLargeNanos : NEVER;
        }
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
            peer.roundTrips.add(Math.clamp(now - sentAtNanos, 1, timing.patienceNanos()), now);
            peer.answeredNanos = now;
            peer.askedNanos = NEVER;
        });
    }

    /**
     * The voters that have not answered their large probe, and at most one whose next is due. More at once would delay
     * the heartbeats on a slow link.
     *
     * @param waitedNanos see {@link SelfCheck#waitedNanos}
     */
    public synchronized List<ReplicaKey> dueLarge(List<ReplicaKey> voters, long waitedNanos, long now) {
        List<Peer> all = voters.stream().flatMap(voter -> find(voter).stream()).toList();
        // A silent peer is probed early too, so that its dead connection is replaced before the silence counts.
        Optional<Peer> next = all.stream()
                .filter(peer -> peer.awaitsLargeNanos == NEVER)
                .filter(peer -> now - peer.askedLargeNanos
                        >= timing.largeProbeNanos(Math.max(waitedNanos, now - peer.answeredNanos)))
                .min(Comparator.comparingLong(peer -> peer.askedLargeNanos));
        return Stream.concat(all.stream().filter(peer -> peer.awaitsLargeNanos != NEVER), next.stream())
                .map(peer -> peer.key)
                .toList();
    }

    /** Records that a large probe is sent, or is still awaited. */
    public synchronized void askedLarge(ReplicaKey to, long now) {
        find(to).filter(peer -> peer.awaitsLargeNanos == NEVER || !isRecent(peer.answeredNanos, now))
                .ifPresent(peer -> {
                    peer.askedLargeNanos = now;
                    peer.awaitsLargeNanos = now;
                });
    }

    /** Records the answer to a large probe of this replica. */
    public synchronized void answeredLarge(ReplicaKey from) {
        find(from).ifPresent(peer -> peer.awaitsLargeNanos = NEVER);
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

    /** Sets the node IDs of the peers that answer through a relay. Their links do not count as working. */
    public synchronized void detoured(Set<String> nodeIds) {
        detoured = nodeIds;
    }

    synchronized boolean isDetoured(String nodeId) {
        return detoured.contains(nodeId);
    }

    synchronized boolean answers(ReplicaKey member, long now) {
        return find(member).filter(peer -> isRecent(peer.answeredNanos, now)).isPresent();
    }

    synchronized Map<String, Latency> roundTrips(long now) {
        return roundTrips(peer -> peer.votes, now);
    }

    synchronized Map<String, Latency> observerRoundTrips(long now) {
        return roundTrips(peer -> !peer.votes, now);
    }

    private Map<String, Latency> roundTrips(Predicate<Peer> which, long now) {
        Map<String, Latency> answering = new LinkedHashMap<>();
        peers.forEach((id, peer) -> {
            if (isRecent(peer.answeredNanos, now) && onlySmallNanos(peer, now) < timing.onlySmallNanos()
                    && !detoured.contains(id) && which.test(peer)) {
                answering.put(id, peer.roundTrips.latency(now));
            }
        });
        return answering;
    }

    /** Returns 0 for a peer that is silent altogether, because the election timer judges that. */
    synchronized long unansweredNanos(ReplicaKey to, long now) {
        long small = find(to)
                .filter(peer -> peer.askedNanos != NEVER && isRecent(peer.heardNanos, now))
                .map(peer -> now - peer.askedNanos)
                .orElse(0L);
        return Math.max(small, find(to).map(peer -> onlySmallNanos(peer, now)).orElse(0L));
    }

    /** The node IDs of the voters that answer only small probes. */
    public synchronized List<String> answeringOnlySmall(long now) {
        return peers.values().stream()
                .filter(peer -> onlySmallNanos(peer, now) >= timing.onlySmallNanos())
                .map(peer -> peer.key.nodeId())
                .toList();
    }

    /** Leaves out the time that a slow link, or a slow node at either end, explains. */
    private long onlySmallNanos(Peer peer, long now) {
        if (peer.awaitsLargeNanos == NEVER || !isRecent(peer.answeredNanos, now)) {
            return 0;
        }
        Latency small = peer.roundTrips.latency(now);
        long waitsNanos = WAITS_PER_LARGE_PROBE * (small.medianNanos() - small.floorNanos());
        // The usual limit covers two round trips of up to half an election timeout.
        long linkNanos = Math.max(0, 2 * small.floorNanos() - timing.timeoutNanos());
        return Math.max(0, now - peer.awaitsLargeNanos - linkNanos - waitsNanos);
    }

    private boolean isRecent(long atNanos, long now) {
        return now - atNanos < timing.timeoutNanos();
    }

    private Optional<Peer> find(ReplicaKey key) {
        return Optional.ofNullable(peers.get(key.nodeId())).filter(peer -> peer.key.matches(key));
    }
}
