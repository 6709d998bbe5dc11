package io.canvass.raft.core;

import java.util.Optional;

/**
 * What a leader answers to its followers' reads until its next step, so that other threads can answer for it. The
 * rule is that of {@link LeaderReads#readFor}, for the reads that need no round of heartbeats.
 */
public record ReadOffer(ReplicaKey leader, Configuration members, ReadIndex answer) {
    /**
     * Returns the answer if this follower and the leader are a majority in the leader's epoch.
     *
     * @param follower must have the member's directory ID, because another directory does not know the member's votes
     * @param epoch the follower's epoch after its read began
     */
    public Optional<ReadIndex> to(ReplicaKey follower, long epoch) {
        int agreeing = 0;
        for (Configuration.Member voter : members.voters()) {
            if (voter.key().matches(leader) || voter.key().equals(follower)) {
                agreeing++;
            }
        }
        return epoch == answer.epoch() && agreeing >= members.majority() ? Optional.of(answer) : Optional.empty();
    }
}
