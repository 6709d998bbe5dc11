package io.canvass.kv.node.cluster.reports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.canvass.kv.node.cluster.reports.Journals.Reply;
import io.canvass.kv.node.cluster.reports.Journals.Sighting;
import io.canvass.kv.node.cluster.reports.Timeline.Answer;
import io.canvass.kv.node.cluster.reports.Timeline.Ballot;
import io.canvass.kv.node.cluster.reports.Timeline.Round;
import io.canvass.kv.node.cluster.reports.Timeline.Verdict;
import io.canvass.proto.kv.v1.ElectionsReport;

/** Collects the rounds of one item of the timeline, from the records of candidates and voters. */
final class Rounds {
    static final String WON = "WON";
    private static final int MAX_FIRST = 8;
    private static final int MAX_LAST = 16;

    private final List<Asked> asked = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private long omitted;

    /** A round as its candidate recorded it. */
    private record Asked(Sighting by, ElectionsReport.Round round) {}

    private record RoundKey(String candidate, long boot, long sequence) {}

    /** @param omitted the number of rounds that are not listed */
    record Listed(List<Round> rounds, long omitted) {}

    void add(Sighting by, ElectionsReport.Round round) {
        asked.add(new Asked(by, round));
    }

    void add(Reply reply) {
        replies.add(reply);
    }

    void addOmitted(long rounds) {
        omitted += rounds;
    }

    void addAll(Rounds other) {
        asked.addAll(other.asked);
        replies.addAll(other.replies);
        omitted += other.omitted;
    }

    /** The number of rounds that their candidates counted. */
    long count() {
        return asked.size() + omitted;
    }

    List<Reply> replies() {
        return replies;
    }

    /**
     * @param all the answers of all voters, to fill in those that came too late for the candidate
     * @param won whether a round that only voters saw is known to have been won
     */
    Listed list(List<Reply> all, Predicate<Reply> won) {
        List<Round> rounds = new ArrayList<>();
        asked.forEach(one -> rounds.add(ofCandidate(one, all)));
        Map<RoundKey, List<Reply>> unseen = new LinkedHashMap<>();
        for (Reply reply : replies) {
            ElectionsReport.Answer answer = reply.answer();
            if (asked.stream().noneMatch(one -> isFor(answer, one))) {
                unseen.computeIfAbsent(new RoundKey(answer.getCandidate(), answer.getBoot(), answer.getLastSequence()), _ -> new ArrayList<>())
                        .add(reply);
            }
        }
        unseen.values().forEach(same -> rounds.add(ofVoters(same, won)));
        // The sort is stable, so a pre-vote stays before a vote that ended in the same millisecond.
        rounds.sort(Comparator.comparingLong(Round::endedMillis));
        return shortened(folded(rounds));
    }

    /** Whether the answer went to the same run of the candidate's process. */
    private static boolean isFor(ElectionsReport.Answer answer, Asked one) {
        return answer.getCandidate().equals(one.by().node()) && answer.getBoot() == one.round().getBoot();
    }

    private static Round ofCandidate(Asked one, List<Reply> all) {
        ElectionsReport.Round round = one.round();
        SortedMap<String, Answer> answers = new TreeMap<>();
        round.getGrantedByList().forEach(voter -> answers.put(voter, new Answer(Verdict.GRANTED, "", false)));
        round.getRefusedByMap().forEach((voter, reason) -> answers.put(voter, new Answer(Verdict.REFUSED, reason, false)));
        round.getUnansweredList().forEach(voter -> answers.put(voter, new Answer(Verdict.SILENT, "", false)));
        for (Reply reply : all) {
            ElectionsReport.Answer answer = reply.answer();
            if (isFor(answer, one) && covers(answer, round.getSequence()) && round.getUnansweredList().contains(reply.voter())) {
                answers.put(reply.voter(), new Answer(verdict(reply), answer.getRefusal(), true));
            }
        }
        return new Round(one.by().endOf(round), 1,
                new Ballot(one.by().node(), round.getPreVote(), round.getEpoch(), round.getOutcome(), round.getNeeded(), answers));
    }

    /** A voter that missed some of the rounds between its first and last answer did not record which. */
    private static boolean covers(ElectionsReport.Answer answer, long sequence) {
        long first = answer.getFirstSequence();
        long last = answer.getLastSequence();
        return sequence == first || sequence == last || (first < sequence && sequence < last && answer.getCount() > last - first);
    }

    private static Round ofVoters(List<Reply> same, Predicate<Reply> won) {
        SortedMap<String, Answer> answers = new TreeMap<>();
        same.forEach(reply -> answers.put(reply.voter(), new Answer(verdict(reply), reply.answer().getRefusal(), false)));
        Reply most = same.stream().max(Comparator.comparingLong(reply -> reply.answer().getCount())).orElseThrow();
        ElectionsReport.Answer answer = most.answer();
        String outcome = answer.getCount() == 1 && same.stream().anyMatch(won) ? WON : "UNKNOWN";
        return new Round(most.firstMillis(), answer.getCount(),
                new Ballot(answer.getCandidate(), answer.getPreVote(), answer.getEpoch(), outcome, 0, answers));
    }

    private static Verdict verdict(Reply reply) {
        return reply.isGranted() ? Verdict.GRANTED : Verdict.REFUSED;
    }

    private static List<Round> folded(List<Round> rounds) {
        List<Round> folded = new ArrayList<>();
        for (Round round : rounds) {
            if (!folded.isEmpty() && folded.getLast().ballot().equals(round.ballot())) {
                Round earlier = folded.removeLast();
                folded.add(new Round(earlier.endedMillis(), earlier.count() + round.count(), round.ballot()));
            } else {
                folded.add(round);
            }
        }
        return folded;
    }

    private Listed shortened(List<Round> rounds) {
        if (rounds.size() <= MAX_FIRST + MAX_LAST) {
            return new Listed(rounds, omitted);
        }
        List<Round> middle = rounds.subList(MAX_FIRST, rounds.size() - MAX_LAST);
        long dropped = middle.stream().mapToLong(Round::count).sum();
        middle.clear();
        return new Listed(rounds, omitted + dropped);
    }
}
