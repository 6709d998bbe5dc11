package io.canvass.raft.exploration;

import java.util.HashMap;
import java.util.Map;

import io.canvass.raft.core.Message;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.Round;
import io.canvass.raft.core.RoundId;
import org.jspecify.annotations.Nullable;

/**
 * Renumbers one replica's times and IDs for a canonical state, both in its core and in messages in flight.
 *
 * <p>Times become relative to the replica's clock. Past times are capped at T or 2 T ago, and overdue deadlines become
 * due now. Round, session and correlation IDs are never reused, and the core only checks whether they are current. Each
 * therefore becomes either "current" or "stale". Tokens become relative to the last durable one.
 *
 * @param round the current round, if any
 * @param contacts the core's count of leader contacts; -1 for a Candidate, which ignores it
 * @param correlations the correlation IDs of the round, by node
 * @param sessions the leader's sessions, by node
 * @param leads the epoch that it leads, or -1; sessions and send times matter only in that epoch
 */
record Naming(
        String self,
        long clock,
        long durableToken,
        long contacts,
        @Nullable RoundId round,
        Map<String, Long> correlations,
        Map<String, Long> sessions,
        long leads) {
    static final RoundId CURRENT_ROUND = new RoundId(1, 1_000);
    static final RoundId STALE_ROUND = new RoundId(1, 500);
    static final long CURRENT_CORRELATION = 1_000;
    static final long CURRENT_SESSION = 1_000;
    private static final long STALE = 1;
    /** A renumbering that treats every ID as stale. */
    private static final Naming ORPHANED = new Naming("", 0, 0, 0, null, Map.of(), Map.of(), -1);

    static Naming of(Replica replica) {
        Round round =
                switch (replica.role()) {
                    case Role.Prospective p -> p.round();
                    case Role.Candidate c -> c.round();
                    case Role.Unattached u -> null;
                    case Role.Follower f -> null;
                    case Role.Leader l -> null;
                    case Role.Resigned r -> null;
                };
        return new Naming(
                replica.key().nodeId(),
                replica.clock(),
                replica.durableToken(),
                replica.role() instanceof Role.Candidate ? -1 : contactsOf(replica),
                round == null ? null : round.id(),
                round == null ? Map.of() : round.requests(),
                sessionsOf(replica),
                replica.leads() ? replica.epoch() : -1);
    }

    private static long contactsOf(Replica replica) {
        Object memory = Shape.read(Shape.read(replica.core(), "state"), "memory");
        return (Long) Shape.read(memory, "contacts");
    }

    private static Map<String, Long> sessionsOf(Replica replica) {
        Map<String, Long> sessions = new HashMap<>();
        if (replica.role() instanceof Role.Leader leader) {
            Map<?, ?> peers = (Map<?, ?>) Shape.read(Shape.read(leader.replication(), "leader"), "peers");
            peers.forEach((node, progress) -> sessions.put((String) node, (Long) Shape.read(progress, "session")));
        }
        return sessions;
    }

    // ---- times, tokens

    /** Normalizes a past time. Only its age matters, up to T. */
    long past(long nanos) {
        return Cluster.NOW + Math.max(nanos - clock, -Cluster.TIMEOUT);
    }

    /** Normalizes a time from which turns are counted. -1 stands for never. */
    long loss(long nanos) {
        return nanos < 0 ? nanos : Cluster.NOW + Math.max(nanos - clock, -2 * Cluster.TIMEOUT);
    }

    /** Normalizes a deadline. */
    long due(long nanos) {
        return Cluster.NOW + Math.max(nanos - clock, 0);
    }

    long token(long sequence) {
        return Math.max(sequence - durableToken, 0);
    }

    /** Drops the high bits, which count the replica's starts. See {@link Space#mayRestart}. */
    static long readId(long id) {
        return (int) id;
    }

    long correlation(String peer, long value) {
        Long current = correlations.get(peer);
        return current != null && current == value ? CURRENT_CORRELATION : STALE;
    }

    RoundId round(RoundId id) {
        return id.equals(RoundId.NONE) ? id : id.equals(round) ? CURRENT_ROUND : STALE_ROUND;
    }

    // ---- messages

    /** Renumbers this replica's values in a message, and leaves those of other replicas unchanged. */
    Flight rename(Flight flight) {
        Flight renamed = flight;
        if (flight.isHeld() && flight.from().nodeId().equals(self)) {
            renamed = flight.with(flight.message(), flight.correlation(), token(flight.heldUntil()));
        }
        if (flight.owner().nodeId().equals(self)) {
            return renameContent(renamed);
        }
        return renamed.message() instanceof Message.AppendResponse answer && isIndifferent(answer)
                ? renamed.with(renamed(self, answer), 0, renamed.heldUntil())
                : renamed;
    }

    /** Whether the response is fenced, in which case its session and send time are never read. */
    private static boolean isIndifferent(Message.AppendResponse answer) {
        return answer.result() instanceof Message.AppendResult.Fenced;
    }

    /** Renumbers the values that this replica generated. */
    Flight renameContent(Flight flight) {
        if (flight.unanswerable()) {
            // IDs can repeat after a restart, but no response to this request will arrive.
            return ORPHANED.renamed(flight);
        }
        return renamed(flight);
    }

    private Flight renamed(Flight flight) {
        String peer = (flight.message() instanceof Message.Request ? flight.to() : flight.from()).nodeId();
        long until = flight.heldUntil();
        return switch (flight.message()) {
            case Message.VoteRequest m ->
                flight.with(
                        new Message.VoteRequest(
                                m.clusterId(),
                                m.to(),
                                m.epoch(),
                                m.lastLog(),
                                m.preVote(),
                                round(m.round()),
                                m.transfer()),
                        correlation(peer, flight.correlation()),
                        until);
            case Message.VoteResponse m ->
                flight.with(
                        new Message.VoteResponse(
                                m.epoch(),
                                m.leader(),
                                m.granted(),
                                m.preVote(),
                                round(m.round()),
                                m.error(),
                                m.refusal()),
                        correlation(peer, flight.correlation()),
                        until);
            case Message.AppendRequest m ->
                flight.with(
                        new Message.AppendRequest(
                                m.clusterId(),
                                m.to(),
                                m.epoch(),
                                session(peer, m.epoch(), m.session()),
                                m.prev(),
                                m.entries(),
                                m.commitIndex(),
                                m.readSequence(),
                                sentAt(m.epoch(), m.sentAtNanos()),
                                m.leaderCommitIndex(),
                                m.syncedIndex()),
                        0,
                        until);
            case Message.AppendResponse m -> flight.with(renamed(peer, m), 0, until);
            case Message.ResigningRequest m -> flight.with(m, 0, until);
            case Message.ResigningResponse m -> flight.with(m, 0, until);
            case Message.TransferRequest m -> flight.with(m, 0, until);
            case Message.TransferResponse m -> flight.with(m, 0, until);
            case Message.SnapshotRequest m -> throw new IllegalStateException("The model has no snapshots: " + m);
            case Message.SnapshotResponse m -> throw new IllegalStateException("The model has no snapshots: " + m);
            case Message.ReadIndexRequest m ->
                flight.with(
                        new Message.ReadIndexRequest(m.clusterId(), m.to(), m.epoch(), readId(m.readId())), 0, until);
            case Message.ReadIndexResponse m ->
                flight.with(
                        new Message.ReadIndexResponse(
                                m.epoch(),
                                m.leader(),
                                readId(m.readId()),
                                m.confirmed(),
                                m.readIndex(),
                                m.syncedIndex()),
                        0,
                        until);
        };
    }

    /** Unless the receiver is the leader of the response's epoch, it reads only the epoch from the response. */
    private Message renamed(String peer, Message.AppendResponse m) {
        if (isIndifferent(m)) {
            return new Message.AppendResponse(
                    m.epoch(), m.leader(), STALE, m.readSequence(), Cluster.NOW - Cluster.TIMEOUT, m.result(),
                    m.promiseNanos());
        }
        return new Message.AppendResponse(
                m.epoch(),
                m.leader(),
                session(peer, m.epoch(), m.session()),
                m.readSequence(),
                sentAt(m.epoch(), m.sentAtNanos()),
                m.result(),
                m.promiseNanos());
    }

    private long session(String peer, long epoch, long value) {
        Long current = sessions.get(peer);
        return epoch == leads && current != null && current == value ? CURRENT_SESSION : STALE;
    }

    private long sentAt(long epoch, long nanos) {
        return epoch == leads ? past(nanos) : Cluster.NOW - Cluster.TIMEOUT;
    }
}
