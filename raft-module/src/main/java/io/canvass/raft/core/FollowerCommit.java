package io.canvass.raft.core;

/**
 * Commits the entries that both this follower and its leader have synced, half a round trip before the leader can. The
 * leader announces its synced index only if the two are a majority; see {@link LeaderState#mayAnnounceTo}. The rule is
 * specified in {@code tests/spec/FollowerCommit.tla}.
 */
final class FollowerCommit {
    private final ReplicaState state;
    private long announcedEpoch;
    private long announcedIndex;

    FollowerCommit(ReplicaState state) {
        this.state = state;
    }

    /** Records an announcement from the leader of the current epoch. It may overtake the entries, or an earlier one. */
    void onAnnounced(long syncedIndex) {
        if (syncedIndex > 0) {
            announcedIndex = announcedEpoch == state.epoch() ? Math.max(announcedIndex, syncedIndex) : syncedIndex;
            announcedEpoch = state.epoch();
        }
    }

    /**
     * An announcement ends with its epoch, because this replica may then have voted for a leader that lacks the
     * entries. An entry of another epoch may differ from the leader's.
     */
    void advance() {
        long index = Math.min(announcedIndex, state.log.durableIndex());
        if (index > state.log.commitIndex()
                && announcedEpoch == state.epoch()
                && state.log.holds(new LogPosition(announcedEpoch, index))) {
            state.log.commitUpTo(index);
            state.reviewMembership();
        }
    }
}
