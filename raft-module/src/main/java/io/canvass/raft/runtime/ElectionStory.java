package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.VoteRefusal;

/** Describes elections in words, for the log and for health reports. */
public final class ElectionStory {
    private static final long TWO_SECONDS_MILLIS = 2000;

    private ElectionStory() {}

    static String of(Election election) {
        StringBuilder text = new StringBuilder(beginning(election));
        for (Election.Step step : election.steps()) {
            text.append(' ').append(text(election, step));
        }
        text.append(' ').append(ending(election));
        election.failoverMillis().ifPresent(millis -> text.append(" There was no leader for ").append(length(millis)).append('.'));
        return text.toString();
    }

    /** Describes the election's number and cause. */
    static String beginning(Election election) {
        return "Election " + election.number() + " as " + election.self() + " saw it: " + why(election) + '.';
    }

    /** Describes the election's cause, without a full stop. */
    public static String why(Election election) {
        String led = election.formerLeader() + ", leader of epoch " + election.formerEpoch() + ", ";
        String ledHere = election.self() + " led epoch " + election.formerEpoch() + " and ";
        String by = election.by();
        return switch (election.cause()) {
            case STARTED -> election.self() + " started, in epoch " + election.formerEpoch();
            case LEADER_SILENT -> election.contactAgeMillis() < 0
                    ? led + "was named by another node but never heard"
                    : led + "was not heard for " + length(election.contactAgeMillis());
            case LEADER_GONE -> led + "was gone: its port refused connections, or its node had started again";
            case LEADER_RESIGNED -> led + "resigned";
            case TRANSFER_ORDERED -> led + "ordered " + election.self() + " to take over";
            case OTHER_TAKES_OVER -> led + "ordered " + by + " to take over, and that node asked for votes";
            case OTHER_CAMPAIGNS -> by + " asked for votes in an epoch above " + election.formerEpoch() + ", the epoch of "
                    + election.formerLeader() + ", " + heard(election);
            case OTHER_LEADS -> "a message arrived from the new leader " + by + ", which replaced " + led + heard(election);
            case HIGHER_EPOCH -> by + " answered with an epoch above " + election.formerEpoch() + ", the epoch of "
                    + election.formerLeader();
            case QUORUM_LOST -> ledHere + "resigned because a majority last answered " + length(election.contactAgeMillis())
                    + " ago";
            case DISK_STALLED -> ledHere + "resigned because its disk did not finish a write in time";
            case STORAGE_FAILED -> ledHere + "stopped because its store failed";
            case RESIGNED -> ledHere + "was asked to resign";
            case REMOVED -> ledHere + "resigned, because it is no longer a voter";
            case LEADER_LOG_STALLED -> led + "handed over, because its disk did not finish a write to the log";
            case LEADER_APPLY_STALLED -> led + "handed over, because it did not apply the committed entries";
            case LEADER_COMMIT_STALLED -> led + "handed over, because its entries did not reach a majority";
            case LEADER_UNREACHABLE -> led + "handed over, because the other voters could not call it";
            case LEADER_CANNOT_STORE -> led + "handed over, because it could not store more data";
            case LEADER_SLOW -> led + "handed over, because it was far slower than another voter would be";
            case HIGHER_PRIORITY -> led + "handed over, because another voter has a higher priority";
        };
    }

    private static String heard(Election election) {
        if (election.formerLeader().equals(election.self())) {
            return "which is " + election.self() + " itself";
        }
        return election.contactAgeMillis() < 0
                ? "not heard from since this node started"
                : "last heard " + length(election.contactAgeMillis()) + " ago";
    }

    private static String text(Election election, Election.Step step) {
        String after = "After " + length(step.afterMillis()) + ", ";
        return switch (step) {
            case Election.Step.Asked asked -> after + text(asked) + '.';
            case Election.Step.Voted voted -> after + election.self() + " voted for "
                    + voted.candidate().nodeId() + " in epoch " + voted.epoch() + '.';
        };
    }

    private static String text(Election.Step.Asked asked) {
        RoundSummary round = asked.round();
        List<String> answers = new ArrayList<>();
        if (!asked.grantedBy().isEmpty()) {
            answers.add("granted by " + String.join(", ", asked.grantedBy()));
        }
        round.refusedBy().forEach((node, why) -> answers.add("refused by " + node + " (" + describe(why) + ")"));
        if (!asked.unanswered().isEmpty()) {
            answers.add("no answer from " + String.join(", ", asked.unanswered()));
        }
        String epoch = round.phase() == RoundSummary.Phase.VOTE ? "epoch " + round.epoch() + "; " : "";
        return describe(round) + " (" + epoch + String.join("; ", answers) + ")";
    }

    private static String ending(Election election) {
        String omitted = election.omittedSteps() == 0 ? "" : "(" + election.omittedSteps() + " intermediate rounds omitted.) ";
        if (!election.isOver()) {
            return omitted + "No leader yet, in epoch " + election.epoch() + '.';
        }
        String after = omitted + "After " + length(election.tookMillis()) + ", ";
        if (election.leader().equals(election.self())) {
            return after + election.self() + " leads epoch " + election.epoch() + '.';
        }
        boolean same = election.leader().equals(election.formerLeader()) && election.epoch() == election.formerEpoch();
        return after + election.self() + (same ? " hears " + election.leader() + " again, which leads epoch " + election.epoch()
                + " as before." : " follows " + election.leader() + ", the leader of epoch " + election.epoch() + '.');
    }

    /** Describes the round, how it ended and its vote count. */
    public static String describe(RoundSummary round) {
        String phase = switch (round.phase()) {
            case PRE_VOTE -> "pre-vote";
            case VOTE -> "vote";
        };
        return phase + " round " + round.id().sequence() + " " + describe(round.ending()) + ": " + round.granted() + " of "
                + round.needed() + " needed";
    }

    public static String describe(RoundSummary.Ending ending) {
        return switch (ending) {
            case WON -> "won";
            case LOST -> "lost";
            case TIMED_OUT -> "timed out";
            case ENDED_BY_LEADER_CONTACT -> "ended by contact from a leader";
            case HIGHER_EPOCH -> "ended by a higher epoch";
            case GUARD_REFUSED -> "won too late to be used";
            case UNSUPPORTED_VERSION -> "answered by a peer without pre-vote support";
            case VOTED_FOR_OTHER -> "ended by a vote for another node";
            case LEADER_NAMED -> "ended by a response that named a leader";
            case TRANSFER -> "ended by a transfer of leadership";
        };
    }

    /** Describes a refusal from the requester's point of view. */
    public static String describe(VoteRefusal refusal) {
        return switch (refusal) {
            case NONE -> "no reason given";
            case LEADER_ALIVE -> "its leader is alive";
            case LOG_BEHIND -> "this node's log is behind its own";
            case EPOCH_STALE -> "this node's epoch is behind its own";
            case JUST_STARTED -> "it has just started";
            case ALREADY_VOTED -> "it has voted for another node";
            case LEADER_KNOWN -> "it knows a leader of this epoch";
            case INVALID -> "it belongs to another cluster, or is not the expected voter";
        };
    }

    private static String length(long millis) {
        return millis < TWO_SECONDS_MILLIS ? millis + " ms" : millis / 1000 + " s";
    }
}
