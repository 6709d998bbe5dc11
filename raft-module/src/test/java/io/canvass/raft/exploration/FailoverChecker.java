package io.canvass.raft.exploration;

import java.util.Set;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.ElectionTimer;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.Round;
import io.canvass.raft.core.VoteError;
import io.canvass.raft.core.VoteRefusal;
import io.canvass.raft.simulation.TraceText;

/**
 * Checks one step against the rules of "Failover" in {@code docs/design/elections.md}. It derives from the inputs whether
 * a replica has to protect its leader, and does not read what the core remembers about that.
 */
final class FailoverChecker {
    static final long NEVER = -1;

    /** The number of repeats after evidence, and again after the timeout. */
    private static final int MAX_REPEATS = 3;
    /** The time in which each follower has one turn. */
    private static final long CYCLE = Cluster.SLOT * (Cluster.VOTERS - 1);

    /**
     * What the inputs of the current epoch say about the leader.
     *
     * @param leader the leader that was last heard; a Candidate keeps the one of the previous epoch
     * @param heardAt the time of the last message from the leader, or {@link #NEVER}
     * @param goneAt the time of valid evidence since then, or {@link #NEVER}
     * @param repeats how often the timer was shortened since the last message from the leader, or since the promotion
     */
    record Memory(ReplicaKey leader, long heardAt, long goneAt, boolean resigned, int repeats) {
        static final Memory NONE = new Memory(ReplicaKey.NONE, NEVER, NEVER, false, 0);

        boolean heardWithinTimeout(long clock) {
            return heardAt != NEVER && clock - heardAt < Cluster.TIMEOUT;
        }

        boolean protects(long clock) {
            return heardWithinTimeout(clock) && !hasEvidence() && !resigned;
        }

        boolean hasEvidence() {
            return goneAt != NEVER;
        }

        Memory renamed(Naming naming) {
            return new Memory(leader, naming.loss(heardAt), naming.loss(goneAt), resigned, repeats);
        }
    }

    private final StepChecker.Step step;
    private final Memory before;
    private final Set<CoverageGoal> reached;

    /** @param reached receives the goals that this step reaches */
    FailoverChecker(StepChecker.Step step, Memory before, Set<CoverageGoal> reached) {
        this.step = step;
        this.before = before;
        this.reached = reached;
    }

    /**
     * Returns the updated memory.
     *
     * @throws Violation if the step violates a rule
     */
    Memory judge() {
        if (step.input() instanceof Input.PeerGone evidence) {
            return judgeEvidence(evidence);
        }
        if (step.input() instanceof Input.Received received && isContact(received)) {
            return judgeContact(received.from());
        }
        if (step.input() instanceof Input.Received received
                && received.message() instanceof Message.VoteRequest request
                && request.preVote()) {
            judgePreVote(received.from(), request);
        }
        Memory memory = step.stateAfter().epoch() > step.stateBefore().epoch() ? judgeNewEpoch() : judgeTimer();
        boolean resigns = step.input() instanceof Input.Received received
                && received.message() instanceof Message.ResigningRequest notice
                && notice.epoch() == step.stateAfter().epoch();
        if (resigns) {
            return new Memory(memory.leader(), memory.heardAt(), memory.goneAt(), true, memory.repeats());
        }
        if (memory.protects(step.clock()) && deadlineOf(step.after()) < memory.heardAt() + Cluster.TIMEOUT) {
            throw broken("NoRoundWhileALeaderIsHeard", "will ask for pre-votes within T of hearing its leader");
        }
        boolean asksEarly = step.after() instanceof Role.Prospective
                && memory.hasEvidence()
                && memory.heardWithinTimeout(step.clock());
        if (asksEarly && deadlineOf(step.after()) > memory.heardAt() + Cluster.TIMEOUT + CYCLE) {
            throw broken("EvidenceDelaysNothing", "will miss the turn that it would have had without evidence");
        }
        return memory;
    }

    // ---- rule 1: protection

    private void judgePreVote(ReplicaKey from, Message.VoteRequest request) {
        boolean protects = before.protects(step.clock()) && !before.leader().equals(from);
        for (Effect effect : step.effects()) {
            if (!(effect instanceof Effect.Send send && send.message() instanceof Message.VoteResponse answer)) {
                continue;
            }
            if (answer.granted() && protects) {
                throw broken("NoGrantWhileALeaderIsHeard", "grants " + TraceText.of(request));
            }
            if (answer.refusal() == VoteRefusal.LEADER_ALIVE && !protects && !(step.after() instanceof Role.Leader)) {
                throw broken("ProtectionEnds", "still protects its leader against " + TraceText.of(request));
            }
            boolean waits = step.before() instanceof Role.Follower && deadlineOf(step.before()) > step.clock();
            if (answer.granted() && waits && before.heardAt() != NEVER && !before.heardWithinTimeout(step.clock())) {
                reached.add(CoverageGoal.GRANT_BEFORE_THE_OWN_TURN);
            }
        }
    }

    // ---- rule 2: turns

    /** {@link StepChecker} judges a replica that hears a leader and does not follow it. */
    private boolean isContact(Input.Received received) {
        long epoch = step.stateAfter().epoch();
        return received.message() instanceof Message.AppendRequest append
                && append.epoch() == epoch
                && (epoch > step.stateBefore().epoch() || !before.resigned())
                && step.after() instanceof Role.Follower;
    }

    private Memory judgeContact(ReplicaKey leader) {
        long wait = deadlineOf(step.after()) - step.clock() - Cluster.TIMEOUT;
        if (step.capped() ? wait <= 0 : !isInTurn(leader, wait, 1)) {
            throw broken("FollowersTakeTurns", "hears " + leader.nodeId() + " and sets its timer outside its turn");
        }
        if (!step.leaderAfter().equals(leader)) {
            throw broken("ContactUndoesEvidence", "hears " + leader.nodeId() + " and does not use it as leader");
        }
        if (before.hasEvidence() && before.leader().equals(leader)) {
            reached.add(CoverageGoal.EVIDENCE_UNDONE_BY_CONTACT);
        }
        return new Memory(leader, step.clock(), NEVER, false, 0);
    }

    /** Whether a time, counted from the loss of the leader, is inside this replica's slot of one of the first cycles. */
    private boolean isInTurn(ReplicaKey leader, long time, int cycles) {
        boolean first = Cluster.keyOf((Cluster.numberOf(leader) + 1) % Cluster.VOTERS).nodeId().equals(step.node());
        long intoSlot = time % CYCLE - (first ? 0 : Cluster.SLOT);
        return time < cycles * CYCLE && intoSlot > 0 && intoSlot < Cluster.SLOT;
    }

    // ---- rule 3: evidence

    private Memory judgeEvidence(Input.PeerGone evidence) {
        if (!before.protects(step.clock())) {
            return ignored("it protects no leader");
        }
        if (!before.leader().equals(evidence.peer())) {
            return ignored("it is about another peer than its leader");
        }
        if (evidence.seenAtNanos() <= before.heardAt()) {
            reached.add(CoverageGoal.STALE_EVIDENCE_IGNORED);
            return ignored("it has heard its leader since");
        }
        if (step.leaseReads()) {
            reached.add(CoverageGoal.EVIDENCE_IGNORED_UNDER_A_LEASE);
            return ignored("it has promised a lease");
        }
        if (step.capped()) {
            return ignored("it has no Pre-Vote");
        }
        if (!isInTurn(before.leader(), deadlineOf(step.after()) - step.clock(), 1) || step.leaderAfter().isKnown()) {
            throw broken("EvidenceEndsTheWait", "still waits for " + evidence.peer().nodeId());
        }
        return new Memory(before.leader(), before.heardAt(), step.clock(), false, 0);
    }

    private Memory ignored(String reason) {
        // A paused leader resigns in its next step, whatever the input is.
        boolean leads = step.before() instanceof Role.Leader;
        if (!leads && !(step.after().equals(step.before()) && step.effects().isEmpty())) {
            throw broken("OnlyValidEvidenceCounts", "acts on evidence, although " + reason);
        }
        return before;
    }

    private Memory judgeNewEpoch() {
        if (step.leaseReads() && before.protects(step.clock())) {
            throw broken("LeasePromiseIsKept", "leaves its epoch within T of hearing its leader");
        }
        if (!StepChecker.isPromotion(step) || before.heardAt() == NEVER || step.capped()) {
            return Memory.NONE;
        }
        if (before.hasEvidence() && before.heardWithinTimeout(step.clock())) {
            if (step.input() instanceof Input.Received received
                    && received.message() instanceof Message.VoteResponse answer
                    && answer.error() == VoteError.UNSUPPORTED_VERSION) {
                throw broken("EvidenceNeedsAMajority", "raises its epoch on its own evidence and an old peer's answer");
            }
            reached.add(CoverageGoal.CANDIDATE_ON_EVIDENCE);
        }
        return new Memory(before.leader(), NEVER, NEVER, false, 0);
    }

    // ---- lock 4: early repeats

    private Memory judgeTimer() {
        long deadline = deadlineOf(step.after());
        boolean timed = step.before().electionTimer() instanceof ElectionTimer.At;
        boolean shortened = timed && deadline < deadlineOf(step.before());
        if (step.after() instanceof Role.Prospective && shortened) {
            judgeRepeat(deadline);
        } else if (step.after() instanceof Role.Candidate candidate && shortened) {
            judgeSplit(candidate.round(), deadline);
        } else {
            return before;
        }
        return new Memory(before.leader(), before.heardAt(), before.goneAt(), before.resigned(), before.repeats() + 1);
    }

    private void judgeRepeat(long deadline) {
        boolean refused = step.input() instanceof Input.Received received
                && received.message() instanceof Message.VoteResponse answer
                && !answer.granted();
        if (!refused || before.heardAt() == NEVER) {
            throw broken("RepeatsAreBounded", "shortens its timer without a refusal after the loss of a leader");
        }
        boolean afterEvidence = before.hasEvidence() && isInTurn(before.leader(), deadline - before.goneAt(), MAX_REPEATS);
        long sinceLoss = deadline - (afterEvidence ? before.goneAt() : before.heardAt() + Cluster.TIMEOUT);
        if (deadline <= step.clock() || !isInTurn(before.leader(), sinceLoss, MAX_REPEATS)) {
            throw broken("RepeatsAreBounded", "will repeat its round outside its first " + MAX_REPEATS + " turns");
        }
        if (before.repeats() == (before.hasEvidence() ? 2 * MAX_REPEATS : MAX_REPEATS)) {
            throw broken("RepeatsAreBounded", "shortens its timer more than " + before.repeats() + " times");
        }
        reached.add(sinceLoss > (MAX_REPEATS - 1) * CYCLE ? CoverageGoal.LAST_REPEAT : CoverageGoal.REPEAT);
    }

    private void judgeSplit(Round round, long deadline) {
        boolean split = round.refused().containsValue(VoteRefusal.ALREADY_VOTED)
                && !Set.of(before.leader().nodeId()).containsAll(round.refused().keySet());
        if (!split || before.leader().isNone() || before.repeats() > 0) {
            throw broken("RepeatsAreBounded", "shortens its timer, but not for the first split vote after the loss of a leader");
        }
        if (!isInTurn(before.leader(), deadline - step.clock() - Cluster.SLOT / 2, 1)) {
            throw broken("FollowersTakeTurns", "will ask again outside its turn");
        }
        reached.add(CoverageGoal.REPEAT_AFTER_A_SPLIT_VOTE);
    }

    private static long deadlineOf(Role role) {
        return role.electionTimer() instanceof ElectionTimer.At at ? at.deadlineNanos() : Long.MAX_VALUE;
    }

    private Violation broken(String invariant, String what) {
        return new Violation(invariant, step.node() + " " + what);
    }
}
