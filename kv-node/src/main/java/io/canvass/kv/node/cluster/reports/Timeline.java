package io.canvass.kv.node.cluster.reports;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * The cluster's recent elections. Times are wall-clock milliseconds since 1970 on the node that asked.
 *
 * @param items newest first
 */
public record Timeline(Survey survey, List<Item> items) {
    public static Timeline of(Survey survey) {
        return new Timeline(survey, new TimelineMerge(new Journals(survey)).items());
    }

    /** A time without a leader, or a series of pre-votes that failed while one leader served. */
    public sealed interface Item {
        Course course();
    }

    /**
     * A time without a leader. If the former leader has returned, the epoch is the same.
     *
     * @param leaderlessMillis empty if the cluster had no leader before
     * @param seenBy the member whose cause and times are shown
     * @param unconfirmed whether too few records are available to rule out that others had a leader in that time
     */
    public record Election(
            Course course, String formerLeader, long formerEpoch, OptionalLong leaderlessMillis, String seenBy,
            boolean unconfirmed) implements Item {}

    /**
     * @param count the number of failed pre-vote rounds
     * @param refusals what the voters recorded
     */
    public record Prevented(Course course, String candidate, long count, List<Refusal> refusals) implements Item {}

    /**
     * @param endedMillis empty while it lasts
     * @param leader the winner, or the leader that stayed; empty if there is none
     * @param cause empty if only voters saw it
     * @param rounds oldest first
     */
    public record Course(
            String id,
            long startedMillis,
            OptionalLong endedMillis,
            long epoch,
            String leader,
            Optional<Cause> cause,
            List<Round> rounds,
            long omittedRounds) {}

    /** @param reason the code as a phrase */
    public record Cause(String code, String reason) {}

    /** @param count the number of equal rounds in a row, of which the first ended at {@code endedMillis} */
    public record Round(long endedMillis, long count, Ballot ballot) {}

    /**
     * A round without its time.
     *
     * @param needed the size of a majority; 0 if only voters saw the round
     * @param answers by voter
     */
    public record Ballot(String candidate, boolean preVote, long epoch, String outcome, int needed, SortedMap<String, Answer> answers) {
        public boolean isFromVoters() {
            return needed == 0;
        }
    }

    /**
     * @param refusal the reason; empty unless the vote was refused
     * @param late whether the candidate did not get this answer before its round ended
     */
    public record Answer(Verdict verdict, String refusal, boolean late) {}

    public enum Verdict {
        GRANTED,
        REFUSED,
        SILENT
    }

    public record Refusal(String voter, String reason, long count) {}
}
