package io.canvass.raft.runtime;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.RoundSummary;

/**
 * A replica's local status, collected without I/O. Ages are in milliseconds at the time of the call.
 *
 * @param voter whether the replica is a voter in its latest configuration
 * @param hasVoted whether it has voted in this epoch; an UNATTACHED replica that has voted is shown to operators as
 *     VOTED
 * @param leader the known leader, or {@link ReplicaKey#NONE} if there is none or it has resigned
 * @param leaderContactAgeMillis time since this replica heard from its leader or, if it is the leader, from a majority;
 *     -1 if never
 * @param caughtUp whether it has applied everything that was committed when it first heard from a leader after startup
 * @param loopAgeMillis time since the core thread's last pass, which normally happens at least every 100 ms
 * @param stalledWriteMillis how long the oldest unfinished write has waited for the disk; 0 if there is none
 * @param halted why the replica halted; empty while it runs
 * @param refusedMessages the number of messages refused because a healthy peer would never send them
 * @param configuration the latest configuration, which is in effect
 * @param configurationIndex its log index; 0 if it was received when joining
 * @param configurationCommitted whether this replica knows it to be committed
 * @param configurations the configuration at the log base and all later ones, committed or not, oldest first
 * @param removed whether the replica has applied a committed configuration that removes it
 * @param damaged whether it halted because of corrupt data, which a restart does not fix
 */
public record RaftStatus(
        UUID clusterId,
        ReplicaKey self,
        boolean voter,
        RoleName role,
        long epoch,
        boolean hasVoted,
        ReplicaKey leader,
        long leaderContactAgeMillis,
        PreVote preVote,
        Log log,
        Quorum quorum,
        List<Peer> peers,
        boolean caughtUp,
        long loopAgeMillis,
        long stalledWriteMillis,
        Optional<String> halted,
        long refusedMessages,
        Configuration configuration,
        long configurationIndex,
        boolean configurationCommitted,
        List<Configuration> configurations,
        boolean removed,
        boolean damaged) {

    /** @param roundsTotal the number of pre-vote rounds since startup */
    public record PreVote(boolean enabled, boolean campaigning, long roundsTotal, Optional<LastRound> lastRound) {}

    public record LastRound(RoundSummary round, long ageMillis) {}

    public record Log(
            long firstIndex, long lastIndex, long durableIndex, long commitIndex, long appliedIndex, long snapshotIndex) {}

    /**
     * @param reachable the number of voters that are connected and were heard from within the election timeout,
     *     including this one
     * @param failureTolerance how many more voters can fail without losing the majority; negative if it is already lost
     */
    public record Quorum(int voters, int observers, int needed, int reachable, int failureTolerance) {}

    /**
     * @param matchIndex the last index that the peer has acknowledged; -1 if unknown or this replica is not the leader
     * @param contactAgeMillis time in which this replica has listened since the peer's last message; -1 if there was
     *     none. Probes count unless this replica leads
     * @param stableMillis time since the connection state last changed. Without a connection, only listening time counts
     * @param detail why the peer is not connected, or not directly; empty if it is
     * @param seen the replica that last responded at this address; its directory ID is unassigned until a replica
     *     responds. If that directory ID differs from the member's, nothing is sent to that replica
     * @param minVersion the lowest protocol version that {@code seen} supports
     * @param maxVersion the highest protocol version that it supports; both versions are 0 if unknown
     */
    public record Peer(
            ReplicaKey key,
            String address,
            boolean voter,
            long matchIndex,
            long contactAgeMillis,
            boolean connected,
            long stableMillis,
            String detail,
            ReplicaKey seen,
            int minVersion,
            int maxVersion) {}

    /** Whether any configuration in the log has a member with exactly this node ID and directory ID. */
    public boolean hasNamed(ReplicaKey replica) {
        return configurations.stream()
                .flatMap(configuration -> configuration.members().stream())
                .anyMatch(member -> member.key().equals(replica));
    }

    public boolean leads() {
        return role == RoleName.LEADER;
    }
}
