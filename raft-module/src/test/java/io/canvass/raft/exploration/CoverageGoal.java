package io.canvass.raft.exploration;

import java.util.Locale;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Role;

/** Interesting situations. Tests check that an exploration reaches them. */
enum CoverageGoal {
    LEADER,
    LEADER_OF_THE_SECOND_EPOCH,
    TWO_LEADERS_AT_ONCE,
    EVERYBODY_PROSPECTIVE,
    RESIGNED_LEADER,
    ENTRY_OF_AN_EPOCH_COMMITTED,
    LOGS_IN_CONFLICT,
    WRITE_LEFT_UNDONE,
    JUST_STARTED,
    /** A grant is still in flight, but the requester has heard from a leader, ended the round and become a follower. */
    STALE_GRANT_AFTER_CONTACT,
    /** A grant is in flight for an old round, and the requester has started a new one. */
    STALE_GRANT_IN_A_NEWER_ROUND,
    /** A grant is in flight for the open round, whose timer has expired but has not been handled. */
    GRANT_AFTER_THE_TIMER,
    VOTE_REQUEST_OF_A_DEAD_CANDIDATE,
    CANDIDATE,
    /** A replica has accepted evidence against a leader that has crashed. */
    TRUE_EVIDENCE,
    /** A replica has accepted evidence against a leader that still leads. */
    FALSE_EVIDENCE,
    /** A follower has committed more than its leader. */
    FOLLOWER_AHEAD_OF_ITS_LEADER,
    /** An announcement is in flight, and its sender has crashed. */
    ANNOUNCEMENT_OF_A_DEAD_LEADER,
    ANNOUNCED_READ_INDEX,
    OBSERVER,

    // No state shows the following goals. Run and FailoverChecker report the steps that reach them.
    READ_SERVED,
    /** A follower grants a pre-vote T after its leader's last message, while its own timer still runs. */
    GRANT_BEFORE_THE_OWN_TURN,
    /** A replica becomes Candidate less than T after its leader's last message. */
    CANDIDATE_ON_EVIDENCE,
    EVIDENCE_UNDONE_BY_CONTACT,
    STALE_EVIDENCE_IGNORED,
    EVIDENCE_IGNORED_UNDER_A_LEASE,
    REPEAT,
    LAST_REPEAT,
    REPEAT_AFTER_A_SPLIT_VOTE;

    String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    boolean isIn(Space space, int[] state) {
        return switch (this) {
            case LEADER -> count(space, state, Role.Leader.class) > 0;
            case TWO_LEADERS_AT_ONCE -> count(space, state, Role.Leader.class) > 1;
            case EVERYBODY_PROSPECTIVE -> count(space, state, Role.Prospective.class) == Cluster.VOTERS;
            case RESIGNED_LEADER -> count(space, state, Role.Resigned.class) > 0;
            case LEADER_OF_THE_SECOND_EPOCH -> space.history(state).leaders().size() > 1;
            case ENTRY_OF_AN_EPOCH_COMMITTED -> space.history(state).committed().stream().anyMatch(CoverageGoal::isOfALeader);
            case LOGS_IN_CONFLICT -> logsConflict(space, state);
            case WRITE_LEFT_UNDONE -> anyReplica(space, state, replica -> !replica.writes().isEmpty());
            case JUST_STARTED -> anyReplica(space, state, Replica::isJustStarted);
            case STALE_GRANT_AFTER_CONTACT ->
                anyGrant(space, state, (asker, current) -> !current
                        && asker.role() instanceof Role.Follower follower
                        && follower.heardFromLeader());
            case STALE_GRANT_IN_A_NEWER_ROUND ->
                anyGrant(space, state, (asker, current) -> !current && asker.role() instanceof Role.Prospective);
            case GRANT_AFTER_THE_TIMER ->
                anyGrant(space, state, (asker, current) -> current
                        && asker.role() instanceof Role.Prospective
                        && asker.role().electionTimer().hasRunOut(asker.clock()));
            case VOTE_REQUEST_OF_A_DEAD_CANDIDATE -> anyFlight(space, state, flight -> flight.unanswerable()
                    && flight.message() instanceof Message.VoteRequest request
                    && !request.preVote());
            case CANDIDATE -> count(space, state, Role.Candidate.class) > 0;
            case TRUE_EVIDENCE -> anyReportedGone(space, state, Replica::isJustStarted);
            case FALSE_EVIDENCE -> anyReportedGone(space, state, Replica::leads);
            case FOLLOWER_AHEAD_OF_ITS_LEADER -> anyReplica(space, state, replica -> replica.leads()
                    && anyReplica(space, state, other -> other.epoch() == replica.epoch()
                            && other.applied() > replica.applied()
                            && other.log().get((int) other.applied() - 1).epoch() == replica.epoch()));
            case ANNOUNCEMENT_OF_A_DEAD_LEADER -> anyFlight(space, state, flight -> flight.unanswerable()
                    && flight.message() instanceof Message.AppendRequest append
                    && append.syncedIndex() > 0);
            case ANNOUNCED_READ_INDEX -> anyFlight(space, state, flight ->
                    flight.message() instanceof Message.ReadIndexResponse answer && answer.syncedIndex() > 0);
            case OBSERVER -> anyReplica(space, state, replica ->
                    !replica.core().committedConfiguration().observers().isEmpty());
            case READ_SERVED,
                    GRANT_BEFORE_THE_OWN_TURN,
                    CANDIDATE_ON_EVIDENCE,
                    EVIDENCE_UNDONE_BY_CONTACT,
                    STALE_EVIDENCE_IGNORED,
                    EVIDENCE_IGNORED_UNDER_A_LEASE,
                    REPEAT,
                    LAST_REPEAT,
                    REPEAT_AFTER_A_SPLIT_VOTE -> false;
        };
    }

    private interface OfReplica {
        boolean holds(Replica replica);
    }

    private interface OfGrant {
        boolean holds(Replica asker, boolean ofItsRound);
    }

    private interface OfFlight {
        boolean holds(Flight flight);
    }

    private static int count(Space space, int[] state, Class<? extends Role> role) {
        int count = 0;
        for (int number = 0; number < Cluster.VOTERS; number++) {
            if (role.isInstance(space.replica(state, number).role())) {
                count++;
            }
        }
        return count;
    }

    private static boolean anyReplica(Space space, int[] state, OfReplica what) {
        for (int number = 0; number < Cluster.VOTERS; number++) {
            if (what.holds(space.replica(state, number))) {
                return true;
            }
        }
        return false;
    }

    private static boolean anyReportedGone(Space space, int[] state, OfReplica what) {
        return anyReplica(space, state, replica -> replica.failover().hasEvidence()
                && what.holds(space.replica(state, Cluster.numberOf(replica.failover().leader()))));
    }

    private static boolean anyFlight(Space space, int[] state, OfFlight what) {
        for (int place = Space.FLIGHTS; place < state.length; place++) {
            if (what.holds(space.flight(state, place))) {
                return true;
            }
        }
        return false;
    }

    private static boolean anyGrant(Space space, int[] state, OfGrant what) {
        return anyFlight(space, state, flight -> flight.message() instanceof Message.VoteResponse answer
                && answer.preVote()
                && answer.granted()
                && what.holds(
                        space.replica(state, Cluster.numberOf(flight.to())),
                        answer.round().equals(Naming.CURRENT_ROUND)));
    }

    private static boolean isOfALeader(Entry entry) {
        return entry.kind() == EntryKind.LEADER_CHANGE;
    }

    private static boolean logsConflict(Space space, int[] state) {
        for (int a = 0; a < Cluster.VOTERS; a++) {
            for (int b = 0; b < a; b++) {
                Replica one = space.replica(state, a);
                Replica other = space.replica(state, b);
                for (int i = 0; i < Math.min(one.log().size(), other.log().size()); i++) {
                    if (one.log().get(i).epoch() != other.log().get(i).epoch()) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
