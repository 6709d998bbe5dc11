package io.canvass.raft.core;

/**
 * Advises the runtime to hold proposals while an earlier batch is uncommitted. The held proposals then share one append, and one
 * sync on each replica. Safety never depends on the advice. Owned by {@link Replication}.
 *
 * <p>A held proposal would have queued behind the earlier batch anyway, at a disk, a link or a processor. It therefore loses
 * little more than a round trip. The gate closes only while round trips are a small part of a commit's time, and
 * several proposals arrive in that time. The gate times one batch at a time to find that out. It waits for the commit
 * and not for this leader's sync, so a slow minority holds nothing up, even if the leader belongs to it.
 */
final class ProposalGate {
    /** A batch of this size is not held. It gains little by growing, and its transfer should overlap the previous sync. */
    private static final int FULL_BYTES = 64 << 10;

    /** With fewer, a proposal seldom queues, and a hold would delay it without saving an append. */
    private static final int MIN_PROPOSALS_PER_COMMIT = 4;

    private static final int MIN_ROUND_TRIPS_PER_COMMIT = 3;
    /** Between regions, other traffic can delay a commit by several round trips, and a held proposal would suffer that twice. */
    private static final long MAX_ROUND_TRIP_NANOS = 5_000_000;
    /** Each timed batch moves the score by one, so that no single measurement changes a settled verdict. */
    private static final int MAX_SCORE = 4;

    private final ReplicaState state;
    private final LeaderState leader;
    /** The last entry of the batch that is being timed, or 0. */
    private long timedIndex;

    /** The proposals of the timed batch, and those that were appended after it. */
    private long proposals;

    private long appendedNanos;
    private long score;

    ProposalGate(ReplicaState state, LeaderState leader) {
        this.state = state;
        this.leader = leader;
    }

    /** See {@link RaftCore#holdProposalsUntil}. */
    long closedUntilNanos(long heldBytes) {
        boolean full = heldBytes >= Math.min(FULL_BYTES, state.config.maxAppendBytes());
        return timedIndex > 0 && score > MAX_SCORE / 2 && !full ? overdueNanos() : 0;
    }

    /** When the gate opens even without a commit. A longer wait would not pay, and the append may be lost. */
    private long overdueNanos() {
        return appendedNanos + state.config.heartbeatNanos();
    }

    void onProposed(int count) {
        if (timedIndex == 0 && state.log.lastIndex() > state.log.commitIndex()) {
            timedIndex = state.log.lastIndex();
            appendedNanos = state.now();
            proposals = 0;
        }
        proposals += count;
    }

    void onCommitted() {
        if (timedIndex == 0 || state.log.commitIndex() < timedIndex) {
            return;
        }
        // Only the voters that committed this batch count. A nearer one may be slow or down.
        long tripNanos = -leader.reachedByMajority(
                peer -> peer.match() >= timedIndex ? -peer.roundTripNanos() : -Outcome.NEVER,
                state.log.durableIndex() >= timedIndex ? 0 : -Outcome.NEVER);
        long shortNanos = Math.min(MAX_ROUND_TRIP_NANOS, (state.now() - appendedNanos) / MIN_ROUND_TRIPS_PER_COMMIT);
        boolean pays = proposals >= MIN_PROPOSALS_PER_COMMIT && tripNanos <= shortNanos && state.now() < overdueNanos();
        score = Math.clamp(score + (pays ? 1 : -1), 0, MAX_SCORE);
        timedIndex = 0;
    }
}
