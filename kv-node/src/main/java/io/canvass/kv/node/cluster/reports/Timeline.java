package io.canvass.kv.node.cluster.reports;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * The cluster's recent elections. Times are wall-clock milliseconds since 1970 on the node that asked.
 *
 * @param items newest first
 * @param recordsSinceMillis when the oldest record of an election begins; empty if no member has sent one
 */
public record Timeline(Survey survey, List<Item> items, OptionalLong recordsSinceMillis) {
    public static Timeline of(Survey survey) {
        Journals journals = new Journals(survey);
        return new Timeline(survey, new TimelineMerge(journals).items(),
                journals.sightings().stream().mapToLong(Journals.Sighting::startedMillis).min());
    }

    /** A time without a leader, or a series of pre-votes that failed while one leader served. */
    public sealed interface Item {
        Course course();
    }

    /**
     * A time without a leader. If the former leader has returned, the epoch is the same.
     *
     * @param leaderlessMillis empty if no member remembers a leader before this election
     * @param seenBy the member whose cause and times are shown
     * @param unconfirmed whether too few records are available to rule out that others had a leader in that time
     */
    public record Election(
            Course course, String formerLeader, long formerEpoch, OptionalLong leaderlessMillis, String seenBy,
            boolean unconfirmed) implements Item {
        /**
         * Whether the cluster may have lost its leader before the course's start, which is then only the start of one
         * member's record. Before the first epoch, the cluster had no leader to lose.
         */
        public boolean isStartUnknown() {
            return leaderlessMillis.isEmpty() && formerEpoch > 0;
        }
    }

    /**
     * @param formerLeader the leader that the candidate lost, which is the candidate itself if it led; empty if unknown
     * @param count the number of failed pre-vote rounds
     * @param refusals what the voters recorded
     */
    public record Prevented(Course course, String candidate, String formerLeader, long count, List<Refusal> refusals)
            implements Item {}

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
