package io.canvass.raft.core;

/**
 * The rules for granting or refusing pre-votes and votes (see {@code docs/design/elections.md}). These methods only
 * read the state. A pre-vote is decided entirely here, so it never changes the receiver's epoch, vote or timer.
 */
final class VoteJudge {
    private VoteJudge() {}

    /** Checks the request's cluster ID, recipient, protocol version, fields and epoch, in that order. */
    static VoteError screen(ReplicaState state, Message.VoteRequest request) {
        if (!request.clusterId().equals(state.config.clusterId())) {
            return VoteError.INCONSISTENT_CLUSTER_ID;
        }
        // A request without a directory ID may be meant for a predecessor of this replica that lost its disk.
        if (!state.isMeantBy(request.to())) {
            return VoteError.INVALID_VOTER_KEY;
        }
        if (request.preVote() && state.config.capped()) {
            return VoteError.UNSUPPORTED_VERSION;
        }
        if (isMalformed(request)) {
            return VoteError.INVALID_REQUEST;
        }
        return request.epoch() < state.epoch() ? VoteError.FENCED_EPOCH : VoteError.NONE;
    }

    private static boolean isMalformed(Message.VoteRequest request) {
        LogPosition last = request.lastLog();
        if (request.epoch() < 0 || last.epoch() < 0 || last.index() < 0) {
            return true;
        }
        return request.preVote() ? last.epoch() > request.epoch() : last.epoch() >= request.epoch();
    }

    /**
     * Decides a pre-vote that passed {@link #screen}. It is refused if this replica has just started, leads, has
     * heard from its leader within the election timeout, or has a more up-to-date log than the requester.
     */
    static VoteRefusal judgePreVote(ReplicaState state, ReplicaKey from, Message.VoteRequest request) {
        if (justStarted(state)) {
            return VoteRefusal.JUST_STARTED;
        }
        boolean leaderAlive =
                switch (state.role()) {
                    case Role.Leader l -> true;
                    case Role.Follower f -> state.heardWithinTimeout() && !f.leader().matches(from);
                    case Role.Unattached u -> false;
                    case Role.Prospective p -> false;
                    case Role.Candidate c -> false;
                    case Role.Resigned r -> false;
                };
        return leaderAlive ? VoteRefusal.LEADER_ALIVE : judgeLog(state, request);
    }

    /** A restarted replica does not know when it last heard from a leader, so it waits one election timeout. */
    static boolean justStarted(ReplicaState state) {
        return !state.isSoleVoter() && state.listenedNanos() < state.config.electionTimeoutNanos();
    }

    /**
     * Refuses a vote while a leader lease may still be valid, and otherwise returns NONE. This check runs before the
     * request's higher epoch is adopted.
     */
    static VoteRefusal judgeLease(ReplicaState state, Message.VoteRequest request) {
        if (!state.config.leaseReads() || request.transfer() || request.epoch() <= state.epoch()) {
            return VoteRefusal.NONE;
        }
        boolean leads = state.role() instanceof Role.Leader;
        if (leads || state.heardWithinTimeout()) {
            return VoteRefusal.LEADER_ALIVE;
        }
        return justStarted(state) ? VoteRefusal.JUST_STARTED : VoteRefusal.NONE;
    }

    /** Decides a standard vote in the current epoch. */
    static VoteRefusal judgeStandardVote(ReplicaState state, ReplicaKey from, Message.VoteRequest request) {
        return switch (state.role()) {
            case Role.Unattached u -> judgeUncommitted(state, u.hint(), from, request);
            case Role.Prospective p -> judgeUncommitted(state, p.hint(), from, request);
            case Role.Candidate c -> VoteRefusal.ALREADY_VOTED;
            case Role.Follower f -> VoteRefusal.LEADER_KNOWN;
            case Role.Leader l -> VoteRefusal.LEADER_ALIVE;
            case Role.Resigned r -> VoteRefusal.ALREADY_VOTED;
        };
    }

    private static VoteRefusal judgeUncommitted(
            ReplicaState state, ReplicaKey hint, ReplicaKey from, Message.VoteRequest request) {
        if (state.vote().isKnown()) {
            return state.vote().matches(from) ? VoteRefusal.NONE : VoteRefusal.ALREADY_VOTED;
        }
        return hint.isKnown() ? VoteRefusal.LEADER_KNOWN : judgeLog(state, request);
    }

    private static VoteRefusal judgeLog(ReplicaState state, Message.VoteRequest request) {
        return request.lastLog().isUpToDateWith(state.log.end()) ? VoteRefusal.NONE : VoteRefusal.LOG_BEHIND;
    }
}
