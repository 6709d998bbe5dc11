package io.canvass.kv.overview;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.canvass.kv.overview.Journals.Reply;
import io.canvass.kv.overview.Journals.Sighting;
import io.canvass.proto.kv.v1.ElectionsReport;

/**
 * Merges the members' records into one timeline. Each epoch with a leader is one election, which covers the time without a
 * leader. A round belongs to the election in whose time it fell. A failed pre-vote outside all elections was a prevented one.
 */
final class TimelineMerge {
    /** Covers messages in flight and the error of the clocks' correction. */
    private static final long SLACK_MILLIS = 500;
    /** A member that learns of a leader this much later than the first was cut off, and its times say nothing about the cluster. */
    private static final long LATE_MILLIS = 2000;

    private final Journals journals;
    /** Oldest first. */
    private final List<Gap> gaps = new ArrayList<>();
    private final PreventedElections prevented = new PreventedElections();

    /** A time without a leader, as its best witness saw it. */
    private record Gap(Sighting witness, Rounds rounds) {
        boolean covers(boolean preVote, long epoch, long atMillis) {
            // A pre-vote is held in the epoch before the one that it is for.
            boolean early = !witness.isOver() || epoch + (preVote ? 1 : 0) <= witness.election().getEpoch();
            return early && atMillis >= witness.startedMillis() - SLACK_MILLIS && atMillis - SLACK_MILLIS <= witness.endedMillis().orElse(atMillis);
        }
    }

    TimelineMerge(Journals journals) {
        this.journals = journals;
        findGaps();
        journals.sightings().forEach(this::place);
        journals.replies().forEach(this::place);
    }

    /** Newest first. */
    List<Timeline.Item> items() {
        List<Timeline.Item> items = new ArrayList<>();
        gaps.forEach(gap -> items.add(election(gap)));
        items.addAll(prevented.items(journals, this::leaderAt));
        items.sort(Comparator.comparingLong(item -> item.course().startedMillis()));
        return List.copyOf(items.reversed());
    }

    private void findGaps() {
        Map<Long, List<Sighting>> byEpoch = new TreeMap<>();
        List<Sighting> open = new ArrayList<>();
        for (Sighting sighting : journals.sightings()) {
            if (!sighting.isOver()) {
                open.add(sighting);
            } else if (sighting.election().getEpoch() > sighting.election().getFormerEpoch()) {
                byEpoch.computeIfAbsent(sighting.election().getEpoch(), _ -> new ArrayList<>()).add(sighting);
            }
        }
        for (List<Sighting> all : byEpoch.values()) {
            long first = all.stream().mapToLong(this::endOf).min().orElseThrow();
            List<Sighting> punctual = all.stream().filter(sighting -> endOf(sighting) <= first + LATE_MILLIS).toList();
            if (punctual.stream().anyMatch(this::tookPart)) {
                gaps.add(new Gap(witness(punctual), new Rounds()));
            }
        }
        if (!journals.hasLeader() && !open.isEmpty()) {
            gaps.add(new Gap(witness(open), new Rounds()));
        }
    }

    /** A node that starts and finds a leader has seen no election. */
    private boolean tookPart(Sighting sighting) {
        ElectionsReport.Election election = sighting.election();
        return election.hasLeaderlessBeforeMillis() || isWinner(sighting) || journals.replies().stream().anyMatch(reply ->
                reply.voter().equals(sighting.node()) && !reply.answer().getPreVote() && reply.answer().getEpoch() == election.getEpoch());
    }

    private static boolean isWinner(Sighting sighting) {
        return sighting.node().equals(sighting.election().getLeader());
    }

    /**
     * The former leader knows best when it stopped leading. Followers that were paused notice that late, because they first read
     * its queued heartbeats.
     */
    private static Sighting witness(List<Sighting> sightings) {
        Sighting other = winnerOrLastToNotice(sightings);
        return sightings.stream()
                .filter(sighting -> sighting.node().equals(sighting.election().getFormerLeader())
                        && sighting.election().getFormerEpoch() >= other.election().getFormerEpoch()
                        && sighting.startedMillis() < other.startedMillis() - SLACK_MILLIS)
                .findFirst()
                .orElse(other);
    }

    /** The winner knows the cause best, unless another member had the former leader for much longer. */
    private static Sighting winnerOrLastToNotice(List<Sighting> sightings) {
        List<Sighting> hadLeader = sightings.stream().filter(sighting -> sighting.election().hasLeaderlessBeforeMillis()).toList();
        if (hadLeader.isEmpty()) {
            return sightings.stream().min(Comparator.comparingLong(Sighting::startedMillis)).orElseThrow();
        }
        Sighting last = hadLeader.stream().max(Comparator.comparingLong(Sighting::startedMillis)).orElseThrow();
        return hadLeader.stream()
                .filter(sighting -> isWinner(sighting) && sighting.startedMillis() >= last.startedMillis() - LATE_MILLIS)
                .findFirst()
                .orElse(last);
    }

    private long endOf(Sighting sighting) {
        return sighting.endedMillis().orElse(Math.max(journals.nowMillis(), sighting.startedMillis()));
    }

    private Optional<Gap> gapOf(boolean preVote, long epoch, long atMillis) {
        return gaps.stream().filter(gap -> gap.covers(preVote, epoch, atMillis)).findFirst();
    }

    private void place(Sighting sighting) {
        List<ElectionsReport.Round> rounds = sighting.election().getRoundsList();
        List<ElectionsReport.Round> failed = new ArrayList<>();
        long omitted = sighting.election().getOmittedRounds();
        for (int i = 0; i < rounds.size(); i++) {
            ElectionsReport.Round round = rounds.get(i);
            Optional<Gap> gap = gapOf(round.getPreVote(), round.getEpoch(), sighting.endOf(round));
            if (gap.isPresent()) {
                gap.get().rounds().add(sighting, round);
                // A member omits the middle of its rounds, so they belong where the middle one of the others does.
                if (i == rounds.size() / 2) {
                    gap.get().rounds().addOmitted(omitted);
                    omitted = 0;
                }
            } else if (round.getPreVote() && !round.getOutcome().equals(Rounds.WON)) {
                failed.add(round);
            }
        }
        if (!failed.isEmpty()) {
            prevented.add(sighting, failed, omitted);
        }
    }

    private void place(Reply reply) {
        ElectionsReport.Answer answer = reply.answer();
        Optional<Gap> gap = gapOf(answer.getPreVote(), answer.getEpoch(), reply.firstMillis());
        if (gap.isPresent()) {
            gap.get().rounds().add(reply);
        } else if (answer.getPreVote() && !reply.isGranted()) {
            prevented.add(reply);
        }
    }

    private Optional<String> leaderAt(long millis) {
        return gaps.reversed().stream()
                .map(Gap::witness)
                .filter(witness -> witness.isOver() && endOf(witness) <= millis)
                .findFirst()
                .map(witness -> witness.election().getLeader());
    }

    private Timeline.Item election(Gap gap) {
        Sighting witness = gap.witness();
        ElectionsReport.Election seen = witness.election();
        Rounds.Listed rounds = gap.rounds().list(journals.replies(), reply -> reply.isGranted()
                && reply.answer().getCandidate().equals(seen.getLeader())
                && reply.answer().getEpoch() + (reply.answer().getPreVote() ? 1 : 0) == seen.getEpoch());
        String id = witness.isOver() ? "epoch-" + seen.getEpoch() : "after-epoch-" + seen.getFormerEpoch();
        return new Timeline.Election(
                new Timeline.Course(id, witness.startedMillis(), witness.endedMillis(), seen.getEpoch(), seen.getLeader(), witness.cause(),
                        rounds.rounds(), rounds.omitted()),
                seen.getFormerLeader(),
                seen.getFormerEpoch(),
                seen.hasLeaderlessBeforeMillis() ? OptionalLong.of(endOf(witness) - witness.startedMillis()) : OptionalLong.empty(),
                witness.node());
    }
}
