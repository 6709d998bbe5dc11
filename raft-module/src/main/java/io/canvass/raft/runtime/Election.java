package io.canvass.raft.runtime;

import java.util.List;
import java.util.OptionalLong;

import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoundSummary;

/**
 * One replica's record of a period without a known leader, or of a direct change of leader. {@link #story} describes it
 * in words.
 *
 * @param number the sequence number since startup, starting at 1
 * @param self the node that recorded it
 * @param begunAtMillis the wall-clock start time, in milliseconds since 1970
 * @param tookMillis the time until a leader was known; -1 while the election is in progress
 * @param cause why it began
 * @param by the node whose message caused it; empty if none
 * @param formerLeader the previous leader; empty if none was known
 * @param formerEpoch the epoch before the election
 * @param contactAgeMillis how long the previous leader had been silent when the election began or, if this replica was
 *     that leader, how long it had not heard from a majority; -1 if there was never any contact
 * @param steps the first few and the last few events, in order
 * @param omittedSteps the number of events omitted between them
 * @param leader the new leader; empty while the election is in progress
 * @param epoch the final epoch, or the current one while the election is in progress
 */
public record Election(
        long number,
        String self,
        long begunAtMillis,
        long tookMillis,
        Cause cause,
        String by,
        String formerLeader,
        long formerEpoch,
        long contactAgeMillis,
        List<Step> steps,
        long omittedSteps,
        String leader,
        long epoch) {
    /** Why a replica lost its leader or learned of a new one. Later releases may add causes. */
    public enum Cause {
        /** The replica started. */
        STARTED,
        /** A follower did not hear from its leader for an election timeout. */
        LEADER_SILENT,
        /** The leader announced its resignation. */
        LEADER_RESIGNED,
        /** The leader asked this follower to take over. */
        TRANSFER_ORDERED,
        /** Another node requested votes as part of a leadership transfer. */
        OTHER_TAKES_OVER,
        /** Another node asked for votes in a higher epoch. */
        OTHER_CAMPAIGNS,
        /** A message arrived from a new leader, of this epoch or a higher one. */
        OTHER_LEADS,
        /** A response carried a higher epoch. */
        HIGHER_EPOCH,
        /** This replica was the leader and did not hear from a majority for an election timeout. */
        QUORUM_LOST,
        /** The leader's own disk did not finish a write in time. */
        DISK_STALLED,
        /** The replica's store failed. */
        STORAGE_FAILED,
        /** The leader was asked to resign or is shutting down. */
        RESIGNED,
        /** The leader is no longer a voter. */
        REMOVED,
        /** The leader's port refused connections, or the leader's node had started again. */
        LEADER_GONE,
        /** The leader handed over, because its disk did not finish a write to the log. */
        LEADER_LOG_STALLED,
        /** The leader handed over, because it did not apply the committed entries. */
        LEADER_APPLY_STALLED,
        /** The leader handed over, because its entries did not reach a majority. */
        LEADER_COMMIT_STALLED,
        /** The leader handed over, because the other voters could not call it. */
        LEADER_UNREACHABLE,
        /** The leader handed over, because it could not store more data. */
        LEADER_CANNOT_STORE,
        /** The leader handed over, because it was far slower than another voter would be. */
        LEADER_SLOW,
        /** The leader handed over, because another voter has a higher priority. */
        HIGHER_PRIORITY
    }

    /** An event during an election. */
    public sealed interface Step {
        /** The time since the election began. */
        long afterMillis();

        /**
         * A pre-vote or vote round of this replica ended.
         *
         * @param grantedBy the nodes that granted their vote, including this one if its own vote counted
         * @param unanswered the nodes that had not responded when the round ended
         */
        record Asked(long afterMillis, RoundSummary round, List<String> grantedBy, List<String> unanswered)
                implements Step {
            public Asked {
                grantedBy = List.copyOf(grantedBy);
                unanswered = List.copyOf(unanswered);
            }
        }

        /** This replica voted for another. */
        record Voted(long afterMillis, ReplicaKey candidate, long epoch) implements Step {}
    }

    public Election {
        steps = List.copyOf(steps);
    }

    /** Whether a leader is known again. */
    public boolean isOver() {
        return tookMillis >= 0;
    }

    /**
     * How long the cluster had no leader, as this replica saw it: from its last contact with the previous leader, or from
     * that leader's resignation, until it knew a new one. Empty while the election is in progress, if the previous leader
     * still leads its epoch, or if this replica never heard from a leader.
     */
    public OptionalLong failoverMillis() {
        OptionalLong before = leaderlessBeforeMillis();
        return isOver() && epoch != formerEpoch && before.isPresent() ? OptionalLong.of(before.getAsLong() + tookMillis) : OptionalLong.empty();
    }

    /** How long this replica had been without its leader when the election began. Empty if it never heard from a leader. */
    public OptionalLong leaderlessBeforeMillis() {
        return switch (cause) {
            case STARTED -> OptionalLong.empty();
            case LEADER_RESIGNED, TRANSFER_ORDERED, OTHER_TAKES_OVER, DISK_STALLED, STORAGE_FAILED, RESIGNED, REMOVED,
                    LEADER_LOG_STALLED, LEADER_APPLY_STALLED, LEADER_COMMIT_STALLED, LEADER_UNREACHABLE, LEADER_CANNOT_STORE,
                    LEADER_SLOW, HIGHER_PRIORITY ->
                OptionalLong.of(0);
            case LEADER_SILENT, LEADER_GONE, OTHER_CAMPAIGNS, OTHER_LEADS, HIGHER_EPOCH, QUORUM_LOST ->
                contactAgeMillis < 0 ? OptionalLong.empty() : OptionalLong.of(contactAgeMillis);
        };
    }

    /** A one-line description for operators. */
    public String story() {
        return ElectionStory.of(this);
    }
}
