package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.CoreStatus;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReadOffer;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Holds the status last published by the core thread, so that other threads can read it without waiting. Times use the
 * core's clock. A peer's silence and absence are in listening time.
 */
final class StatusBoard {
    private static final long PUBLISH_EVERY_NANOS = 10_000_000;
    private static final long NEVER = -1;

    private record Snapshot(CoreStatus core, List<Configuration> configurations, Leadership leadership, long atNanos) {}

    private record Halt(String reason, boolean damaged) {}

    private record Ended(RoundSummary round, long atNanos) {}

    /** When a connection was lost, on the host's clock and in listening time. */
    private record Loss(long hostNanos, long listenedNanos) {}

    private final RaftConfig config;
    private final Host host;
    private final LeaderNews news;
    private final Map<String, AtomicLong> heard = new ConcurrentHashMap<>();
    private final Map<String, Long> probed = new ConcurrentHashMap<>();
    private final Map<RoundOutcome, AtomicLong> rounds = new ConcurrentHashMap<>();
    private final Map<String, Loss> losses = new ConcurrentHashMap<>();
    private final AtomicLong refused = new AtomicLong();
    private volatile @Nullable Snapshot snapshot;
    private volatile @Nullable Ended lastPreVote;
    private volatile @Nullable Halt halted;
    private volatile List<Lapse> lapses = List.of();
    private volatile Optional<ReadOffer> offer = Optional.empty();
    private volatile boolean caughtUp;
    private volatile boolean removed;
    /** Kept across epochs, so that a candidate can still report when it last heard from a leader. */
    private volatile long lastContactNanos = NEVER;
    private volatile long loopNanos;
    /** The listening time at which the connections were last looked at. */
    private volatile long lookedNanos;

    StatusBoard(RaftConfig config, Host host) {
        this.host = host;
        this.config = config;
        this.news = new LeaderNews(config.electionTimeoutNanos());
    }

    LeaderNews news() {
        return news;
    }

    // ---- core thread

    void publishIfDue(RaftCore core, long now) {
        ran(now);
        Snapshot last = snapshot;
        if (last == null
                || now - last.atNanos() >= PUBLISH_EVERY_NANOS
                || last.core().role() != core.role().name()
                || !last.core().configuration().equals(core.configuration())
                || last.core().hardState().epoch() != core.hardState().epoch()) {
            publish(core, now);
        }
    }

    void publish(RaftCore core, long now) {
        ran(now);
        CoreStatus status = core.status();
        if (status.leaderContactNanos() != NEVER) {
            lastContactNanos = status.leaderContactNanos();
        }
        Leadership leadership = new Leadership(
                status.leader(), status.hardState().epoch(), status.role() == RoleName.LEADER);
        Snapshot last = snapshot;
        // A sole voter needs no contact.
        if (last != null && leadership.here() && leadership.equals(last.leadership())
                && last.core().configuration().majority() > 1) {
            recordLapse(leadership, last.core().leaderContactNanos(), status.leaderContactNanos(), now);
        }
        snapshot = new Snapshot(status, core.configurations(), leadership, now);
        if (leadership.here()) {
            news.leads(status);
        }
    }

    private void ran(long now) {
        Snapshot last = snapshot;
        if (last != null && !last.leadership().here()) {
            recordLapse(last.leadership(), loopNanos, now, now);
        }
        loopNanos = now;
    }

    private void recordLapse(Leadership during, long fromNanos, long toNanos, long now) {
        if (toNanos - fromNanos > config.electionTimeoutNanos()) {
            List<Lapse> all = new ArrayList<>(lapses);
            long begunAtMillis = host.currentTimeMillis() - ageMillis(now, fromNanos);
            all.add(new Lapse(during.epoch(), during.here(), begunAtMillis, ageMillis(toNanos, fromNanos)));
            lapses = List.copyOf(all.subList(Math.max(0, all.size() - Lapse.MAX_KEPT), all.size()));
        }
    }

    /**
     * The last published time at which this replica heard from its leader or, if it is the leader, from a majority; -1
     * if never.
     */
    long lastContactNanos() {
        return lastContactNanos;
    }

    void heard(ReplicaKey from, long listened) {
        AtomicLong at = heard.get(from.nodeId());
        if (at == null) {
            at = heard.computeIfAbsent(from.nodeId(), id -> new AtomicLong(NEVER));
        }
        at.lazySet(listened);
    }

    void roundEnded(RoundSummary round, long now) {
        rounds.computeIfAbsent(new RoundOutcome(round.phase(), round.ending()), o -> new AtomicLong())
                .incrementAndGet();
        if (round.phase() == RoundSummary.Phase.PRE_VOTE) {
            lastPreVote = new Ended(round, now);
        }
    }

    void offer(Optional<ReadOffer> current) {
        offer = current;
    }

    void refused() {
        refused.incrementAndGet();
    }

    /** True once for each removal of this replica from the cluster, when that is applied. */
    boolean learnsOfRemoval(RaftCore core, long appliedIndex) {
        boolean known = removed;
        removed = core.isRemoved() && (known || appliedIndex >= core.configurationAt().index());
        return removed && !known;
    }

    void halted(String reason, boolean damaged) {
        halted = new Halt(reason, damaged);
    }

    // ---- any thread

    /** Records a peer's probe, or its answer to one. */
    void probed(ReplicaKey from, long listened) {
        probed.merge(from.nodeId(), listened, Math::max);
    }

    Optional<ReadOffer> offer() {
        return offer;
    }

    List<Lapse> lapses() {
        return lapses;
    }

    Configuration configuration() {
        return latest().core().configuration();
    }

    Leadership leadership() {
        return latest().leadership();
    }

    boolean leadsAlone() {
        CoreStatus core = latest().core();
        return core.role() == RoleName.LEADER && core.voter() && core.configuration().majority() == 1;
    }

    boolean isDamaged() {
        Halt halt = halted;
        return halt != null && halt.damaged();
    }

    private Snapshot latest() {
        Snapshot last = snapshot;
        if (last == null) {
            throw new IllegalStateException("No status is available before the replica has started");
        }
        return last;
    }

    Map<RoundOutcome, Long> rounds() {
        Map<RoundOutcome, Long> copy = new ConcurrentHashMap<>();
        rounds.forEach((outcome, count) -> copy.put(outcome, count.get()));
        return Map.copyOf(copy);
    }

    RaftStatus status(
            long now, long listened, long appliedIndex, long stalledNanos, Map<String, Transport.PeerConnection> connections) {
        Snapshot last = latest();
        CoreStatus core = last.core();
        boolean done = caughtUp || (core.catchUpTarget() >= 0 && appliedIndex >= core.catchUpTarget());
        caughtUp = done;
        List<RaftStatus.Peer> peers = peers(core, listened, connections);
        lookedNanos = listened;
        Halt halt = halted;
        return new RaftStatus(
                config.clusterId(),
                config.self(),
                core.voter(),
                core.role(),
                core.hardState().epoch(),
                core.hardState().vote().isKnown(),
                core.leader(),
                ageMillis(now, lastContactNanos),
                preVote(core, now),
                new RaftStatus.Log(
                        core.logBase() + 1,
                        core.end().index(),
                        core.durableIndex(),
                        core.commitIndex(),
                        appliedIndex,
                        core.logBase()),
                quorum(core, peers),
                peers,
                done,
                ageMillis(now, loopNanos),
                stalledNanos / 1_000_000,
                Optional.ofNullable(halt).map(Halt::reason),
                refused.get(),
                core.configuration(),
                core.configurationIndex(),
                core.configurationIndex() <= core.commitIndex(),
                last.configurations(),
                removed && core.removed(),
                halt != null && halt.damaged());
    }

    private static long ageMillis(long now, long at) {
        return at == NEVER ? NEVER : Math.max(0, now - at) / 1_000_000;
    }

    private RaftStatus.PreVote preVote(CoreStatus core, long now) {
        Ended ended = lastPreVote;
        return new RaftStatus.PreVote(
                config.preVote(),
                core.role() == RoleName.PROSPECTIVE || core.role() == RoleName.CANDIDATE,
                core.preVoteRounds(),
                Optional.ofNullable(ended).map(e -> new RaftStatus.LastRound(e.round(), ageMillis(now, e.atNanos()))));
    }

    private List<RaftStatus.Peer> peers(
            CoreStatus core, long listened, Map<String, Transport.PeerConnection> connections) {
        List<RaftStatus.Peer> peers = new ArrayList<>();
        for (Configuration.Member member : core.configuration().members()) {
            if (member.key().matches(config.self())) {
                continue;
            }
            String id = member.key().nodeId();
            Transport.PeerConnection connection = connections.get(id);
            Optional<Transport.Seen> seen = Optional.ofNullable(connection).flatMap(Transport.PeerConnection::seen);
            peers.add(new RaftStatus.Peer(
                    connection == null ? member.key() : connection.peer(),
                    connection == null ? member.address() : connection.address(),
                    core.configuration().isVoter(member.key()),
                    matchIndex(core, id),
                    ageMillis(listened, lastHeard(core, id)),
                    connection != null && connection.connected(),
                    connection == null ? 0 : stableMillis(connection, listened),
                    connection == null ? "not dialled yet" : connection.detail(),
                    seen.map(Transport.Seen::replica).orElse(ReplicaKey.ofNode(id)),
                    seen.map(Transport.Seen::minVersion).orElse(0),
                    seen.map(Transport.Seen::maxVersion).orElse(0)));
        }
        return peers;
    }

    /** Followers exchange only probes. A leader leaves those out, because it needs answers to its own messages. */
    private long lastHeard(CoreStatus core, String nodeId) {
        AtomicLong message = heard.get(nodeId);
        long probe = core.role() == RoleName.LEADER ? NEVER : probed.getOrDefault(nodeId, NEVER);
        return Math.max(probe, message == null ? NEVER : message.get());
    }

    private long stableMillis(Transport.PeerConnection connection, long listened) {
        long ageNanos = Math.max(0, host.nanoTime() - connection.sinceNanos());
        if (connection.connected()) {
            return ageNanos / 1_000_000;
        }
        Loss loss = losses.get(connection.peer().nodeId());
        if (loss == null || loss.hostNanos() != connection.sinceNanos()) {
            // The age may include a pause, but the loss cannot be earlier than the last check of the connections.
            loss = new Loss(connection.sinceNanos(), Math.max(listened - ageNanos, lookedNanos));
            losses.put(connection.peer().nodeId(), loss);
        }
        return ageMillis(listened, loss.listenedNanos());
    }

    private static long matchIndex(CoreStatus core, String nodeId) {
        for (CoreStatus.Peer peer : core.peers()) {
            if (peer.key().nodeId().equals(nodeId)) {
                // A new leader starts every peer's match index at 0, so 0 means that the peer has acknowledged nothing yet.
                return peer.matchIndex() == 0 ? -1 : peer.matchIndex();
            }
        }
        return -1;
    }

    /** An open connection proves nothing, because a peer can be paused or cut off for long before it closes. */
    private RaftStatus.Quorum quorum(CoreStatus core, List<RaftStatus.Peer> peers) {
        int reachable = core.voter() ? 1 : 0;
        for (RaftStatus.Peer peer : peers) {
            boolean heardLately = peer.contactAgeMillis() >= 0
                    && peer.contactAgeMillis() < config.electionTimeoutNanos() / 1_000_000;
            if (peer.voter() && peer.connected() && heardLately) {
                reachable++;
            }
        }
        int voters = core.configuration().voters().size();
        int needed = core.configuration().majority();
        return new RaftStatus.Quorum(
                voters, core.configuration().observers().size(), needed, reachable, reachable - needed);
    }
}
