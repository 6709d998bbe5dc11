package io.canvass.raft.core;

import java.util.List;

/**
 * Decides when a follower asks to replace its leader. The followers take turns, so that votes do not split. Each derives
 * its rank from the configuration alone. See "Failover" in {@code docs/design/elections.md}.
 */
final class Turns {
    /** A slot is this fraction of the election timeout, or less if there are more voters than that. */
    private static final int SLOTS_PER_TIMEOUT = 10;
    /** A turn begins one to two of these fractions into its slot, because the followers do not all notice at the same moment. */
    private static final int LEADS_PER_SLOT = 20;
    /** The first repeat comes after this fraction of a slot, long before the next follower asks. */
    private static final int REPEATS_PER_SLOT = 4;

    private Turns() {}

    /** The timer of a follower that has just heard from its leader. A replica without Pre-Vote keeps a random timer. */
    static ElectionTimer afterContact(ReplicaState state, ReplicaKey leader) {
        return state.config.capped() ? state.freshTimer() : inTurn(state, leader, state.config.electionTimeoutNanos());
    }

    /** The timer of a follower that has just learned that its leader's process is gone. */
    static ElectionTimer afterEvidence(ReplicaState state, ReplicaKey leader) {
        return inTurn(state, leader, 0);
    }

    /**
     * The timer of a new pre-vote round. A round begun on evidence ends by the turn that the replica would have had without
     * it, because the others may have no evidence.
     */
    static ElectionTimer forRound(ReplicaState state) {
        ElectionTimer fresh = state.freshTimer();
        return state.memory().leaderGone() ? orTurn(state, fresh, state.endOfProtectionNanos()) : fresh;
    }

    /**
     * The timer of a prospective replica that was refused. It may have asked too early, so it gets three more chances after
     * the evidence, and three after the timeout: once more in its own slot, and in its next two turns. After that, the random
     * timer of its round stands.
     */
    static ElectionTimer afterRefusal(ReplicaState state, ElectionTimer running) {
        ReplicaState.EpochMemory memory = state.memory();
        if (memory.lastContactNanos() == ReplicaState.EpochMemory.NEVER) {
            return running;
        }
        long slot = slotNanos(state);
        long cycle = slot * Math.max(1, state.configuration().voters().size() - 1);
        ElectionTimer timer = running;
        for (long offset : new long[] {slot / REPEATS_PER_SLOT, cycle, 2 * cycle}) {
            timer = orTurn(state, timer, state.endOfProtectionNanos() + offset);
            if (memory.leaderGone()) {
                timer = orTurn(state, timer, memory.goneAtNanos() + offset);
            }
        }
        return timer;
    }

    /**
     * The timer of a candidate that has not won yet. If it split the vote with a rival, and only the lost leader has not
     * answered, it asks again in its turn. Half a slot passes first, in which a rival that did win is heard.
     */
    static ElectionTimer afterSplit(ReplicaState state, Round round, ElectionTimer running) {
        ReplicaKey lost = state.memory().lostLeader();
        boolean split = lost.isKnown()
                && round.refused().containsValue(VoteRefusal.ALREADY_VOTED)
                && round.voters().stream().allMatch(voter -> voter.matches(lost) || !round.awaits(voter));
        return split ? earlier(running, inTurn(state, lost, slotNanos(state) / 2)) : running;
    }

    /** Shortens the timer to this replica's turn in the sequence that begins at the given time, if that turn is still ahead. */
    private static ElectionTimer orTurn(ReplicaState state, ElectionTimer timer, long firstTurnNanos) {
        ReplicaKey leader = state.hardState().leader();
        long from = firstTurnNanos - state.now();
        boolean ahead = from + rank(state, leader) * slotNanos(state) > 0;
        return ahead ? earlier(timer, inTurn(state, leader, from)) : timer;
    }

    private static ElectionTimer inTurn(ReplicaState state, ReplicaKey leader, long fromNanos) {
        long slot = slotNanos(state);
        long lead = Math.max(1, slot / LEADS_PER_SLOT);
        return state.timerIn(fromNanos + rank(state, leader) * slot + lead + state.jitter(lead));
    }

    private static ElectionTimer earlier(ElectionTimer running, ElectionTimer other) {
        return running instanceof ElectionTimer.At at && other.hasRunOut(at.deadlineNanos()) ? other : running;
    }

    private static long slotNanos(ReplicaState state) {
        return state.config.electionTimeoutNanos() / Math.max(SLOTS_PER_TIMEOUT, state.configuration().voters().size() + 1);
    }

    /**
     * Counts from the voter after the leader. A leader that has just restarted is therefore last in line. A replica that is
     * being removed comes after all voters.
     */
    private static int rank(ReplicaState state, ReplicaKey leader) {
        List<Configuration.Member> voters = state.configuration().voters();
        int own = positionOf(state.self(), voters);
        return own < 0 ? voters.size() : Math.floorMod(own - positionOf(leader, voters) - 1, voters.size());
    }

    /** Returns -1 if the replica is not a voter. */
    private static int positionOf(ReplicaKey replica, List<Configuration.Member> voters) {
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).key().matches(replica)) {
                return i;
            }
        }
        return -1;
    }
}
