package io.canvass.kv.overview;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.proto.kv.v1.ElectionsReport;

/** The members' records of elections, with their times converted to the clock of the node that asked. */
final class Journals {
    private final List<Sighting> sightings = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final long nowMillis;
    private boolean hasLeader;

    /** One member's record of an election. */
    record Sighting(String node, ElectionsReport.Election election, long offsetMillis) {
        boolean isOver() {
            return election.hasTookMillis();
        }

        /** When the member lost its leader, which may be before it noticed. */
        long startedMillis() {
            return election.getBegunMillis() + offsetMillis - election.getLeaderlessBeforeMillis();
        }

        OptionalLong endedMillis() {
            return isOver() ? OptionalLong.of(election.getBegunMillis() + offsetMillis + election.getTookMillis()) : OptionalLong.empty();
        }

        long endOf(ElectionsReport.Round round) {
            return round.getEndedMillis() + offsetMillis;
        }

        Optional<Timeline.Cause> cause() {
            return Optional.of(new Timeline.Cause(election.getCause(), election.getReason()));
        }
    }

    /** One voter's record of its equal answers to a candidate. */
    record Reply(String voter, ElectionsReport.Answer answer, long offsetMillis) {
        long firstMillis() {
            return answer.getFirstMillis() + offsetMillis;
        }

        long lastMillis() {
            return answer.getLastMillis() + offsetMillis;
        }

        boolean isGranted() {
            return answer.getRefusal().isEmpty();
        }
    }

    Journals(Survey survey) {
        nowMillis = survey.nowMillis();
        for (Survey.Member member : survey.members()) {
            Survey.Answer answer = member.answer();
            ElectionsReport report = answer.response().getElections();
            long offset = offsetMillis(answer, report.getNowMillis());
            report.getElectionsList().forEach(election -> sightings.add(new Sighting(member.id(), election, offset)));
            report.getAnswersList().forEach(given -> replies.add(new Reply(member.id(), given, offset)));
            hasLeader |= !report.getLeader().isEmpty();
        }
    }

    /**
     * The member read its clock between the request and the answer. The smallest correction that agrees with this leaves
     * synchronized clocks alone, so that times do not jitter from one poll to the next.
     */
    private static long offsetMillis(Survey.Answer answer, long theirMillis) {
        return Math.min(Math.max(0, answer.askedMillis() - theirMillis), answer.answeredMillis() - theirMillis);
    }

    List<Sighting> sightings() {
        return sightings;
    }

    List<Reply> replies() {
        return replies;
    }

    long nowMillis() {
        return nowMillis;
    }

    Optional<String> leaderOf(long epoch) {
        return sightings.stream()
                .filter(sighting -> sighting.isOver() && sighting.election().getEpoch() == epoch)
                .map(sighting -> sighting.election().getLeader())
                .findFirst();
    }

    /** Whether any member is in contact with a leader. */
    boolean hasLeader() {
        return hasLeader;
    }
}
