package io.canvass.raft.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs pre-vote and vote rounds and answers vote requests. See {@code docs/design/elections.md}. */
final class Elections {
    private final ReplicaState state;
    private long preVoteRounds;
    /** Whether the leader ordered the latest campaign. */
    private boolean takesOver;

    Elections(ReplicaState state) {
        this.state = state;
    }

    long preVoteRounds() {
        return preVoteRounds;
    }

    // ---- campaigning

    /** Starts a new round when the election timer expires. */
    void onTimer() {
        if (!state.mayCampaign()) {
            return;
        }
        if (state.config.capped() && state.log.isInstalling()) {
            state.update(state.role().withTimer(state.freshTimer()));
            return;
        }
        if (state.config.capped()) {
            campaign(RoleTransitions.Promotion.CAPPED, RoundSummary.Ending.TIMED_OUT);
            return;
        }
        ReplicaKey hint =
                switch (state.role()) {
                    case Role.Unattached u -> u.hint();
                    case Role.Prospective p -> p.hint();
                    case Role.Follower f -> f.leader();
                    case Role.Candidate c -> ReplicaKey.NONE;
                    case Role.Resigned r -> ReplicaKey.NONE;
                    case Role.Leader l -> throw new IllegalStateException("An election timer expired on the"
                            + " leader, which must not have one");
                };
        canvass(hint);
    }

    /**
     * Stops protecting a leader whose process seems to be gone. The evidence may be wrong, so it only brings the pre-vote
     * forward. A replica without Pre-Vote must therefore ignore it. So must a replica that makes lease promises, because
     * they last as long as the protection.
     */
    void onPeerGone(ReplicaKey peer, long seenAtNanos) {
        if (state.role() instanceof Role.Follower follower
                && follower.leader().matches(peer)
                && state.heardWithinTimeout()
                && seenAtNanos > state.memory().lastContactNanos()
                && !state.config.leaseReads()
                && !state.config.capped()) {
            state.leaderGone();
            state.update(new Role.Follower(follower.leader(), false, Turns.afterEvidence(state, follower.leader())));
        }
    }

    /** Starts a pre-vote round. Nothing is persisted and the epoch does not change. */
    private void canvass(ReplicaKey hint) {
        preVoteRounds++;
        Round round = countingItself(beginRound(RoundSummary.Phase.PRE_VOTE, state.epoch()));
        state.become(new Role.Prospective(hint, round, Turns.forRound(state)), RoundSummary.Ending.TIMED_OUT);
        request(round, false);
        settle();
    }

    private Round countingItself(Round round) {
        return state.isVoter() ? round.grantedBy(state.self().nodeId()) : round;
    }

    private Round beginRound(RoundSummary.Phase phase, long epoch) {
        List<ReplicaKey> voters = new ArrayList<>();
        Map<String, Long> requests = new HashMap<>();
        for (Configuration.Member voter : state.configuration().voters()) {
            voters.add(voter.key());
            if (!voter.key().matches(state.self())) {
                requests.put(voter.key().nodeId(), state.nextCorrelation());
            }
        }
        return Round.begin(state.nextRound(), phase, epoch, voters, requests, state.memory().contacts());
    }

    private void request(Round round, boolean transfer) {
        boolean preVote = round.phase() == RoundSummary.Phase.PRE_VOTE;
        for (Configuration.Member voter : state.configuration().voters()) {
            Long correlation = round.requests().get(voter.key().nodeId());
            if (correlation != null) {
                Message request = new Message.VoteRequest(
                        state.config.clusterId(),
                        voter.key(),
                        state.epoch(),
                        state.log.durableEnd(),
                        preVote,
                        round.id(),
                        transfer);
                state.sendAfterWrite(voter.key(), Lane.CONTROL, correlation, request);
            }
        }
    }

    /** Raises the epoch and requests votes. This can disrupt other replicas, so the cause is checked first. */
    void campaign(RoleTransitions.Promotion cause, RoundSummary.Ending endingOfRoundBefore) {
        RoleTransitions.require(cause, state.role().name(), state.config.capped(), state.isSoleVoter());
        Round round = beginRound(RoundSummary.Phase.VOTE, state.epoch() + 1);
        state.raiseEpoch(round, endingOfRoundBefore);
        takesOver = cause == RoleTransitions.Promotion.TRANSFER;
        request(round, takesOver);
    }

    /** Starts the election timer once the vote is durable. Only then does a candidate count its own vote. */
    void onPersisted() {
        if (!(state.role().electionTimer() instanceof ElectionTimer.WhenDurable waiting)
                || !state.log.isDurable(waiting.tokenSequence())) {
            return;
        }
        state.update(state.role().withTimer(state.freshTimer()));
        if (state.role() instanceof Role.Candidate candidate) {
            Round counted = countingItself(candidate.round());
            state.update(new Role.Candidate(counted, candidate.timer()));
            settle();
        }
    }

    // ---- vote requests

    void onVoteRequest(ReplicaKey from, Lane lane, long correlation, Message.VoteRequest request) {
        VoteError error = VoteJudge.screen(state, request);
        VoteRefusal refusal = refusalOf(error);
        if (error == VoteError.NONE) {
            refusal = request.preVote()
                    ? VoteJudge.judgePreVote(state, from, request)
                    : judgeStandardVote(from, request);
        }
        state.sendAfterWrite(from, lane, correlation, answer(request, error, refusal));
    }

    private Message.VoteResponse answer(Message.VoteRequest request, VoteError error, VoteRefusal refusal) {
        boolean granted = refusal == VoteRefusal.NONE;
        // A replica without Pre-Vote does not support round IDs either.
        RoundId round = error == VoteError.UNSUPPORTED_VERSION ? RoundId.NONE : request.round();
        return new Message.VoteResponse(
                state.epoch(), state.leaderToName(), granted, request.preVote(), round, error, refusal);
    }

    private static VoteRefusal refusalOf(VoteError error) {
        return switch (error) {
            case NONE -> VoteRefusal.NONE;
            case FENCED_EPOCH -> VoteRefusal.EPOCH_STALE;
            case INCONSISTENT_CLUSTER_ID, INVALID_VOTER_KEY, INVALID_REQUEST, UNSUPPORTED_VERSION -> VoteRefusal.INVALID;
        };
    }

    private VoteRefusal judgeStandardVote(ReplicaKey from, Message.VoteRequest request) {
        VoteRefusal byLease = VoteJudge.judgeLease(state, request);
        if (byLease != VoteRefusal.NONE) {
            return byLease;
        }
        if (request.epoch() > state.epoch()) {
            state.adopt(request.epoch());
        }
        VoteRefusal refusal = VoteJudge.judgeStandardVote(state, from, request);
        if (refusal == VoteRefusal.NONE) {
            grantTo(from);
        }
        return refusal;
    }

    /** Votes before the successor's request arrives, so that both sync their votes at the same time. */
    void voteForSuccessor(ReplicaKey successor) {
        state.adopt(state.epoch() + 1);
        grantTo(successor);
    }

    /** Granting a vote ends this replica's own round. The timer starts when the vote is durable. */
    private void grantTo(ReplicaKey candidate) {
        if (state.vote().isNone()) {
            state.grantVoteTo(candidate);
        }
        ReplicaKey hint = state.role().rememberedLeader();
        state.become(
                new Role.Unattached(hint, state.freshTimerWhenDurable()), RoundSummary.Ending.VOTED_FOR_OTHER);
    }

    // ---- vote responses

    /**
     * Counts only a voter's first response to the request of the open round, so that a delayed grant from an earlier
     * round cannot win the current round. The caller has already handled responses with a higher epoch.
     */
    void onVoteResponse(ReplicaKey from, long correlation, Message.VoteResponse response) {
        Round round = ReplicaState.roundOf(state.role());
        if (round == null || !answersOpenRound(round, from, correlation, response)) {
            return;
        }
        if (response.error() == VoteError.UNSUPPORTED_VERSION) {
            onOldPeer(round);
            return;
        }
        if (response.epoch() == state.epoch() && namesNewLeader(from, response.leader())) {
            return;
        }
        boolean counts = response.granted()
                && response.error() == VoteError.NONE
                && (response.preVote() || response.epoch() == state.epoch());
        String voter = from.nodeId();
        replaceRound(counts ? round.grantedBy(voter) : round.refusedBy(voter, reasonOf(response)));
        if (state.role() instanceof Role.Prospective prospective && !counts) {
            state.update(prospective.withTimer(Turns.afterRefusal(state, prospective.timer())));
        } else if (state.role() instanceof Role.Candidate candidate) {
            state.update(candidate.withTimer(Turns.afterSplit(state, candidate.round(), candidate.timer())));
        }
        settle();
    }

    private static boolean answersOpenRound(
            Round round, ReplicaKey from, long correlation, Message.VoteResponse response) {
        Long asked = round.requests().get(from.nodeId());
        if (asked == null || asked != correlation || !round.awaits(from)) {
            return false;
        }
        boolean rightPhase = response.preVote() == (round.phase() == RoundSummary.Phase.PRE_VOTE);
        // A peer without Pre-Vote sends no round ID, so its UNSUPPORTED_VERSION response is matched by correlation ID
        // alone.
        boolean rightRound = response.round().equals(round.id()) || response.error() == VoteError.UNSUPPORTED_VERSION;
        return rightPhase && rightRound;
    }

    private static VoteRefusal reasonOf(Message.VoteResponse response) {
        return response.refusal() == VoteRefusal.NONE ? VoteRefusal.INVALID : response.refusal();
    }

    private void onOldPeer(Round round) {
        if (round.phase() != RoundSummary.Phase.PRE_VOTE || asksOnEvidenceAlone()) {
            return;
        }
        if (mayPromote(round)) {
            campaign(RoleTransitions.Promotion.OLD_PEER, RoundSummary.Ending.UNSUPPORTED_VERSION);
        } else {
            close(round, RoundSummary.Ending.GUARD_REFUSED);
        }
    }

    /** An old peer's answer is not a grant, so nobody else would have confirmed that the leader is gone. */
    private boolean asksOnEvidenceAlone() {
        return state.memory().leaderGone() && state.now() < state.endOfProtectionNanos();
    }

    /**
     * Returns true if the response names a previously unknown leader of this epoch, in which case its vote is ignored.
     * Follows that leader unless a different one is already known.
     */
    private boolean namesNewLeader(ReplicaKey from, ReplicaKey leader) {
        if (leader.isNone() || leader.matches(state.self())) {
            return false;
        }
        ReplicaKey remembered = state.hardState().leader();
        if (remembered.isKnown()) {
            if (!remembered.matches(leader)) {
                state.refuse(from, "names " + leader + " as leader of epoch " + state.epoch()
                        + ", although the known leader is " + remembered);
                return true;
            }
            return false;
        }
        state.rememberLeader(leader);
        state.become(
                new Role.Follower(leader, false, state.role().electionTimer()), RoundSummary.Ending.LEADER_NAMED);
        return true;
    }

    private void settle() {
        Round round = ReplicaState.roundOf(state.role());
        if (round == null || !round.open()) {
            return;
        }
        switch (round.tally()) {
            case OPEN -> {}
            case LOST -> close(round, RoundSummary.Ending.LOST);
            case WON -> onWon(round);
        }
    }

    private void onWon(Round round) {
        if (round.phase() == RoundSummary.Phase.VOTE) {
            if (state.hardState().leader().isKnown()) {
                // This epoch already had a leader. That leader resigned, but an epoch must never have a second leader.
                close(round, RoundSummary.Ending.GUARD_REFUSED);
            } else {
                lead(round);
            }
        } else if (mayPromote(round)) {
            campaign(RoleTransitions.Promotion.ROUND_WON, RoundSummary.Ending.WON);
        } else {
            close(round, RoundSummary.Ending.GUARD_REFUSED);
        }
    }

    /**
     * Checks, just before this replica becomes Candidate, that the pre-vote grants are still valid. A replica that was
     * paused finds old grants queued before the heartbeats that would have ended the round. Its timer has expired by
     * then, so comparing the timer with the current time rejects those grants.
     */
    private boolean mayPromote(Round round) {
        return state.role() instanceof Role.Prospective prospective
                && prospective.round().id().equals(round.id())
                && round.epoch() == state.epoch()
                && state.mayCampaign()
                && round.asked(state.configuration())
                && !state.log.isInstalling()
                && state.memory().contacts() == round.contacts()
                && !prospective.timer().hasRunOut(state.now());
    }

    private void lead(Round round) {
        state.rememberLeader(state.self());
        Replication replication = new Replication(state);
        state.become(new Role.Leader(replication), RoundSummary.Ending.WON);
        // The former leader stopped appending before its order, so the voters have had time to catch up.
        replication.begin(takesOver ? round.granted() : List.of());
    }

    /**
     * Closes a failed round. The next round starts only when the election timer expires, which gives a live leader time
     * to be heard.
     */
    private void close(Round round, RoundSummary.Ending ending) {
        replaceRound(round.closed());
        state.emit(new Effect.RoundEnded(round.summary(ending)));
    }

    private void replaceRound(Round round) {
        switch (state.role()) {
            case Role.Prospective p -> state.update(new Role.Prospective(p.hint(), round, p.timer()));
            case Role.Candidate c -> state.update(new Role.Candidate(round, c.timer()));
            case Role.Unattached u -> throw noRound(u);
            case Role.Leader l -> throw noRound(l);
            case Role.Follower f -> throw noRound(f);
            case Role.Resigned r -> throw noRound(r);
        }
    }

    private static IllegalStateException noRound(Role role) {
        return new IllegalStateException("Expected a role with a voting round, but the role is " + role.name());
    }
}
