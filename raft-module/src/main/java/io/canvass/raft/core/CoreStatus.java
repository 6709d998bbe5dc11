package io.canvass.raft.core;

import java.util.List;

/**
 * A point-in-time view of a replica, for health checks and metrics. Times use the same clock as the inputs.
 *
 * @param leader the leader to send clients to, or {@link ReplicaKey#NONE}
 * @param leaderContactNanos when this replica last heard from its leader or, if it is the leader, from a majority; -1
 *     if never
 * @param catchUpTarget the index that the replica must apply to count as caught up after startup; -1 if not known yet.
 *     It covers the commit index in the first message from a leader, and the first entry of that leader's epoch. If
 *     this replica becomes leader before any such message, it is the first entry of its own epoch
 * @param configurationIndex the log index of the current configuration; 0 if it was received when joining
 * @param removed whether a committed configuration has removed this replica
 * @param peers empty unless this replica is the leader
 */
public record CoreStatus(
        RoleName role,
        HardState hardState,
        boolean voter,
        ReplicaKey leader,
        long leaderContactNanos,
        long preVoteRounds,
        LogPosition end,
        long durableIndex,
        long commitIndex,
        long catchUpTarget,
        Configuration configuration,
        long configurationIndex,
        boolean removed,
        List<Peer> peers,
        long logBase) {
    /**
     * @param matchIndex the last index known to match the leader's log; -1 if not yet reported in this epoch
     * @param lastHeardNanos when the peer last responded, plus the leader's pauses since; -1 if it has not responded in this epoch
     */
    public record Peer(ReplicaKey key, long matchIndex, long lastHeardNanos) {}

    public CoreStatus {
        peers = List.copyOf(peers);
    }

    static CoreStatus of(ReplicaState state, long preVoteRounds, long followerTarget) {
        long contact = state.memory().lastContactNanos();
        long caughtUpAt = followerTarget;
        List<Peer> peers = List.of();
        if (state.role() instanceof Role.Leader leader) {
            LeaderState leading = leader.replication().leaderState();
            contact = leading.quorumContactNanos();
            caughtUpAt = caughtUpAt < 0 ? leading.ownEpochStart() : caughtUpAt;
            peers = leading.peers().stream()
                    .map(peer -> new Peer(peer.key(), peer.isLocated() ? peer.match() : -1, peer.lastHeardNanos()))
                    .toList();
        }
        return new CoreStatus(
                state.role().name(),
                state.hardState(),
                state.isVoter(),
                state.leaderToUse(),
                contact,
                preVoteRounds,
                state.log.end(),
                state.log.durableIndex(),
                state.log.commitIndex(),
                caughtUpAt,
                state.configuration(),
                state.log.configurationIndex(),
                state.isRemoved(),
                peers,
                state.log.base().index());
    }
}
