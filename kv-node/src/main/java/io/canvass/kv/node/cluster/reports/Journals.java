package io.canvass.kv.node.cluster.reports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.proto.kv.v1.ElectionsReport;

/** The members' records of elections, with their times converted to the clock of the node that asked. */
final class Journals {
    /** Covers messages in flight and the error of the clocks' correction. */
    static final long SLACK_MILLIS = 500;
    /** A shorter contact with a leader does not end an interruption, so that a flapping link is listed once. */
    static final long STEADY_MILLIS = 3000;

    private final List<Journal> journals = new ArrayList<>();
    private final List<Sighting> sightings = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final List<Lapse> lapses = new ArrayList<>();
    private final long nowMillis;
    private final long majority;
    private boolean hasLeader;

    /** @param leader empty if it is unknown */
    record Term(String leader, long epoch) {}

    /**
     * One member's record of an election.
     *
     * @param startedMillis when the member lost its leader, which may be before it noticed
     */
    record Sighting(String node, ElectionsReport.Election election, long offsetMillis, long startedMillis) {
        boolean isOver() {
            return election.hasTookMillis();
        }

        boolean hadLeader() {
            return election.hasLeaderlessBeforeMillis();
        }

        boolean isOfFormerLeader() {
            return node.equals(election.getFormerLeader());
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
    record Reply(String voter, ElectionsReport.Answer answer, long firstMillis, long lastMillis) {
        boolean isGranted() {
            return answer.getRefusal().isEmpty();
        }
    }

    /** @param led true if the node led without a majority, and false if it did not lead and was paused */
    record Lapse(String node, long epoch, boolean led, long offsetMillis, long startedMillis, long endedMillis) {}

    /** @param lapsesSinceMillis the time from which the list of lapses is complete */
    private record Journal(String node, List<Sighting> sightings, List<Lapse> lapses, long lapsesSinceMillis) {
        /** The leader with which the member was in contact at this time, if its records prove that. */
        Optional<Term> termAt(long millis) {
            List<Sighting> begun = sightings.stream().filter(sighting -> sighting.startedMillis() <= millis).toList();
            if (begun.isEmpty() || begun.getLast().endedMillis().orElse(Long.MAX_VALUE) > millis
                    || lapses.stream().anyMatch(one -> one.startedMillis() < millis && millis < one.endedMillis())) {
                return Optional.empty();
            }
            ElectionsReport.Election last = begun.getLast().election();
            // A paused leader keeps its role, so its own record counts only if its lapses are known for that time.
            return last.getLeader().equals(node) && lapsesSinceMillis > millis
                    ? Optional.empty()
                    : Optional.of(new Term(last.getLeader(), last.getEpoch()));
        }

        Optional<Sighting> interruptionAt(long millis) {
            Optional<Sighting> latest = Optional.empty();
            long contactSinceMillis = Long.MAX_VALUE;
            for (Sighting sighting : sightings) {
                boolean steady = sighting.hadLeader() && sighting.startedMillis() - STEADY_MILLIS >= contactSinceMillis;
                if ((steady || sighting.isOfFormerLeader()) && sighting.startedMillis() <= millis) {
                    latest = Optional.of(sighting);
                }
                contactSinceMillis = sighting.endedMillis().orElse(Long.MAX_VALUE);
            }
            return latest;
        }
    }

    Journals(Survey survey) {
        nowMillis = survey.nowMillis();
        majority = survey.members().stream().filter(Survey.Member::voter).count() / 2 + 1;
        survey.members().forEach(member -> add(member.id(), member.answer()));
    }

    private void add(String node, Survey.Answer answer) {
        ElectionsReport report = answer.response().getElections();
        long offset = offsetMillis(answer, report.getNowMillis());
        List<Lapse> ownLapses = report.getLapsesList().stream()
                .map(lapse -> new Lapse(node, lapse.getEpoch(), lapse.getLed(), offset, lapse.getBegunMillis() + offset,
                        lapse.getBegunMillis() + offset + lapse.getTookMillis()))
                .toList();
        List<Sighting> own = report.getElectionsList().stream()
                .map(election -> new Sighting(node, election, offset, lossMillis(election, offset, ownLapses)))
                .toList();
        journals.add(new Journal(node, own, ownLapses, report.getLapsesSinceMillis() + offset));
        sightings.addAll(own);
        lapses.addAll(ownLapses);
        report.getAnswersList().forEach(given ->
                replies.add(new Reply(node, given, given.getFirstMillis() + offset, given.getLastMillis() + offset)));
        hasLeader |= !report.getLeader().isEmpty();
    }

    /** After a pause, a member first reads the messages that have waited. They say nothing about the present. */
    private static long lossMillis(ElectionsReport.Election election, long offset, List<Lapse> lapses) {
        long noticed = election.getBegunMillis() + offset - election.getLeaderlessBeforeMillis();
        return lapses.stream()
                .filter(lapse -> !lapse.led() && lapse.epoch() == election.getFormerEpoch())
                .filter(lapse -> election.hasLeaderlessBeforeMillis() && noticed <= lapse.endedMillis() + SLACK_MILLIS)
                .mapToLong(Lapse::startedMillis)
                .reduce(noticed, Math::min);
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

    List<Lapse> lapses() {
        return lapses;
    }

    long nowMillis() {
        return nowMillis;
    }

    long majority() {
        return majority;
    }

    /** The leader that served at this time, if a member other than the candidate is a witness. */
    Optional<Term> termAt(long millis, String candidate) {
        return journals.stream()
                .filter(journal -> !journal.node().equals(candidate))
                .flatMap(journal -> journal.termAt(millis).stream())
                .max(Comparator.comparingLong(Term::epoch));
    }

    /**
     * The member's latest record, up to this time, of losing its leadership or a steady contact with a leader. A member
     * that voters only tell about the leader adds a record for each attempt, and all belong to this interruption.
     */
    Optional<Sighting> interruptionAt(long millis, String node) {
        return journals.stream()
                .filter(journal -> journal.node().equals(node))
                .findFirst()
                .flatMap(journal -> journal.interruptionAt(millis));
    }

    /** Whether any member is in contact with a leader. */
    boolean hasLeader() {
        return hasLeader;
    }
}
