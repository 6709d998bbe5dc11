package io.canvass.raft.simulation;

import java.util.EnumMap;
import java.util.Map;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.RoundSummary;

/** Counts events, to show which situations the runs covered. */
final class Tally implements Observer {
    enum Count {
        STEPS,
        MESSAGES_SENT,
        PROSPECTIVE,
        CANDIDATE_BY_ROUND,
        CANDIDATE_BY_TRANSFER,
        CANDIDATE_BY_OLD_PEER,
        CANDIDATE_CAPPED,
        CANDIDATE_ALONE,
        LEADER,
        RESIGNED,
        TRUNCATIONS,
        LOG_READS,
        COMMANDS_APPLIED,
        READS_SERVED,
        READS_BY_LEASE,
        READ_WITHOUT_A_ROUND,
        READ_WITHOUT_A_ROUND_DURING_A_CHANGE,
        APPLIED_AFTER_A_READ_RESPONSE,
        COMMITTED_BY_A_FOLLOWER_FIRST,
        READ_AHEAD_OF_THE_LEADERS_COMMIT,
        ANNOUNCED_READ_INDEX,
        READ_AT_A_REPLACED_LEADER,
        OVERLOADED,
        PROPOSAL_HELD,
        LEADER_TOLD_BY_OTHERS,
        CONTACT_WITH_A_GAP,
        STALE_GRANT_AFTER_CONTACT,
        STALE_GRANT_OF_AN_OLDER_ROUND,
        PRE_VOTE_REFUSED_AFTER_START,
        NEW_DISK_ASKED_BY_AN_OLD_NAME,
        NOTICE_OF_RESIGNATION,
        CONTACT_AFTER_RESIGNATION,
        EVIDENCE_ACCEPTED,
        EVIDENCE_UNDONE_BY_CONTACT,
        EVIDENCE_OLDER_THAN_CONTACT,
        EVIDENCE_IGNORED_BY_SETTINGS,
        GREETING_OF_A_LATER_START,
        ROUND_REPEATED,
        ASKS_AGAIN_AFTER_A_SPLIT,
        ANSWER_OF_AN_OLD_SESSION,
        COMPACTED,
        SNAPSHOT_SENT,
        SNAPSHOT_INSTALLED,
        INSTALLATION_CUT_SHORT,
        LOG_HELD_FOR_A_SNAPSHOT,
        LOG_HELD_AFTER_A_SNAPSHOT,
        HELD_LOG_MUST_BEGIN_LATER,
        MEMBERS_CHANGED,
        CHANGE_REFUSED,
        HANDED_OVER,
        HANDOVER_FAILED,
        LEFT_BEFORE_HANDING_OVER,
        OPERATOR_ASKED_ANOTHER,
        UNSYNCED_LOST,
        UNSYNCED_KEPT,
        HALTED,
        ALL_SYNCS_SLOW,
        PARTIAL_FAULT,
        OLD_PROCESS_DIALLED,
        DEPOSED_WHILE_READING,
        EMPTY_START_WAITS_FOR_THE_FIRST_LEADER,
        LOST,
        NO_STREAM,
        STREAM_REFUSED,
        LOST_ON_A_CUT_LINK,
        DOUBLED,
        DELAYED_FOR_LONG
    }

    private final Map<Count, Long> counts = new EnumMap<>(Count.class);
    private final Map<RoundSummary.Ending, Long> preVoteEndings = new EnumMap<>(RoundSummary.Ending.class);

    private final Map<Faults.Kind, Long> bites = new EnumMap<>(Faults.Kind.class);

    /** Counts a fault that took effect. */
    void bit(Faults.Kind kind) {
        bites.merge(kind, 1L, Long::sum);
    }

    long bites(Faults.Kind kind) {
        return bites.getOrDefault(kind, 0L);
    }

    Map<RoundSummary.Ending, Long> preVoteEndings() {
        return Map.copyOf(preVoteEndings);
    }

    void count(Count what) {
        counts.merge(what, 1L, Long::sum);
    }

    long of(Count what) {
        return counts.getOrDefault(what, 0L);
    }

    void add(Tally other) {
        other.counts.forEach((what, count) -> counts.merge(what, count, Long::sum));
        other.bites.forEach((kind, count) -> bites.merge(kind, count, Long::sum));
        other.preVoteEndings.forEach((what, count) -> preVoteEndings.merge(what, count, Long::sum));
    }

    @Override
    public void started(SimulatedReplica replica) {
        if (replica.core().role() instanceof Role.Candidate) {
            count(Count.CANDIDATE_ALONE);
        }
    }

    @Override
    public void stepped(Step step) {
        count(Count.STEPS);
        for (Effect effect : step.outcome().effects()) {
            if (effect instanceof Effect.RoundEnded ended
                    && ended.round().phase() == RoundSummary.Phase.PRE_VOTE) {
                preVoteEndings.merge(ended.round().ending(), 1L, Long::sum);
            } else if (effect instanceof Effect.Persist write && write.log().truncateFrom() > 0) {
                count(Count.TRUNCATIONS);
            } else if (effect instanceof Effect.Persist write && write.log().base() != null) {
                count(Count.COMPACTED);
            } else if (effect instanceof Effect.ReadLog) {
                count(Count.LOG_READS);
            } else if (effect instanceof Effect.SendSnapshot) {
                count(Count.SNAPSHOT_SENT);
            } else if (effect instanceof Effect.Complete complete) {
                completed(step.input(), complete.result());
            }
        }
        if (step.before().name() != step.after().name()) {
            became(step);
        }
    }

    private void completed(Input input, Effect.Result result) {
        switch (result) {
            case Effect.Result.Appended _ when input instanceof Input.ChangeMembers -> count(Count.MEMBERS_CHANGED);
            case Effect.Result.ChangeRefused _ -> count(Count.CHANGE_REFUSED);
            case Effect.Result.LeadershipLeft left ->
                count(left.ordered() ? Count.HANDED_OVER : Count.LEFT_BEFORE_HANDING_OVER);
            case Effect.Result.TransferFailed _ -> count(Count.HANDOVER_FAILED);
            case Effect.Result.Overloaded _ -> count(Count.OVERLOADED);
            case Effect.Result.NotLeader _ when input instanceof Input.ChangeMembers || input instanceof Input.TransferTo ->
                count(Count.OPERATOR_ASKED_ANOTHER);
            case Effect.Result.NotLeader _, Effect.Result.Appended _, Effect.Result.ReadAt _, Effect.Result.ChangeAllowed _ -> {}
        }
    }

    private void became(Step step) {
        switch (step.after()) {
            case Role.Prospective p -> count(Count.PROSPECTIVE);
            case Role.Leader l -> count(Count.LEADER);
            case Role.Resigned r -> count(Count.RESIGNED);
            case Role.Candidate c -> count(causeOf(step));
            case Role.Unattached u -> {}
            case Role.Follower f -> {}
        }
    }

    private static Count causeOf(Step step) {
        return switch (Promotions.causeOf(step)) {
            case ROUND_WON -> Count.CANDIDATE_BY_ROUND;
            case TRANSFER -> Count.CANDIDATE_BY_TRANSFER;
            case OLD_PEER -> Count.CANDIDATE_BY_OLD_PEER;
            case CAPPED -> Count.CANDIDATE_CAPPED;
            case ALONE -> Count.CANDIDATE_ALONE;
        };
    }

    @Override
    public String toString() {
        return counts + ", pre-vote rounds ended: " + preVoteEndings;
    }
}
