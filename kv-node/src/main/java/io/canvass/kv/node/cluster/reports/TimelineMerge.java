package io.canvass.kv.node.cluster.reports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;

import io.canvass.kv.node.cluster.reports.Gaps.Gap;
import io.canvass.kv.node.cluster.reports.Journals.Reply;
import io.canvass.kv.node.cluster.reports.Journals.Sighting;
import io.canvass.kv.node.cluster.reports.Journals.Term;
import io.canvass.kv.node.cluster.reports.PreventedElections.Period;
import io.canvass.kv.node.cluster.reports.RoundTimes.Run;
import io.canvass.proto.kv.v1.ElectionsReport;

/**
 * Merges the members' records into one timeline. Each time without a leader is one election, and has the rounds that
 * fell into it. A failed pre-vote was a prevented election only if a leader is known to have served at its time.
 */
final class TimelineMerge {
    private final Journals journals;
    private final Gaps gaps;
    private final RoundTimes times;
    private final PreventedElections prevented = new PreventedElections();

    /**
     * Where a round belongs. With neither a gap nor a period, nothing is known of its time, and it is left out.
     *
     * @param gapsBefore keeps apart the times of which nothing is known
     * @param recorded whether the candidate's own records count it
     */
    private record Place(Optional<Gap> gap, Optional<Period> period, long gapsBefore, boolean recorded) {}

    /** The rounds from one sequence number to another, inclusive. */
    private record Span(Place place, long first, long last) {
        long count() {
            return last - first + 1;
        }
    }

    TimelineMerge(Journals journals) {
        this.journals = journals;
        gaps = new Gaps(journals);
        times = new RoundTimes(journals);
        journals.sightings().forEach(this::place);
        journals.replies().forEach(this::place);
    }

    /** Newest first. */
    List<Timeline.Item> items() {
        List<Timeline.Item> items = new ArrayList<>();
        gaps.all().forEach(gap -> items.add(election(gap)));
        items.addAll(prevented.items(journals, gaps.countBefore(Long.MAX_VALUE)));
        items.sort(Comparator.comparingLong(item -> item.course().startedMillis()));
        return List.copyOf(items.reversed());
    }

    private void place(Sighting sighting) {
        List<ElectionsReport.Round> rounds = sighting.election().getRoundsList();
        for (int i = 0; i < rounds.size(); i++) {
            ElectionsReport.Round round = rounds.get(i);
            long millis = sighting.endOf(round);
            Optional<Gap> gap = gaps.covering(round.getPreVote(), round.getEpoch(), millis);
            if (gap.isPresent()) {
                gap.get().rounds().add(sighting, round);
            } else if (round.getPreVote() && !round.getOutcome().equals(Rounds.WON)) {
                gaps.termDuring(sighting, round)
                        .ifPresent(term -> prevented.add(periodOf(term, millis, sighting.node()), sighting, round));
            }
            if (i + 1 < rounds.size()) {
                placeOmitted(sighting, round, rounds.get(i + 1).getSequence() - 1);
            }
        }
    }

    /** A member omits the middle of its rounds. Leaders may have changed in that time. */
    private void placeOmitted(Sighting sighting, ElectionsReport.Round before, long last) {
        Run run = new Run(sighting.node(), before.getBoot());
        LongFunction<Place> placeOf = sequence -> placeOf(run, sequence, true, before.getEpoch());
        for (Span span : spans(before.getSequence() + 1, last, placeOf)) {
            span.place().gap().ifPresent(gap -> gap.rounds().addOmitted(span.count()));
            span.place().period().ifPresent(period -> prevented.addOmitted(period, sighting,
                    run.boot() + "." + span.first(), times.millis(run, span.first()),
                    times.millis(run, span.last()), span.count()));
        }
    }

    /** A voter folds its equal answers into one record, also across an outage. */
    private void place(Reply reply) {
        ElectionsReport.Answer answer = reply.answer();
        Run run = Run.of(answer);
        LongFunction<Place> placeOf = sequence -> placeOf(run, sequence, answer.getPreVote(), answer.getEpoch());
        // Requests can overtake each other when a connection is replaced.
        long first = Math.min(answer.getFirstSequence(), answer.getLastSequence());
        long last = Math.max(answer.getFirstSequence(), answer.getLastSequence());
        for (Span span : spans(first, last, placeOf)) {
            long count = Math.max(1, Math.round((double) answer.getCount() * span.count() / (last - first + 1)));
            ElectionsReport.Answer share = answer.toBuilder()
                    .setFirstSequence(span.first()).setLastSequence(span.last()).setCount(count).build();
            Reply part =
                    new Reply(reply.voter(), share, times.millis(run, span.first()), times.millis(run, span.last()));
            span.place().gap().ifPresent(gap -> gap.rounds().add(part));
            if (answer.getPreVote() && !reply.isGranted()) {
                span.place().period().ifPresent(period -> prevented.add(period, part, span.place().recorded()));
            }
        }
    }

    private Place placeOf(Run run, long sequence, boolean preVote, long epoch) {
        long millis = times.millis(run, sequence);
        Optional<Gap> gap = gaps.covering(preVote, epoch, millis);
        Optional<Term> term = gap.isPresent() ? Optional.empty() : journals.termAt(millis, run.candidate());
        return new Place(gap, term.map(served -> periodOf(served, millis, run.candidate())), gaps.countBefore(millis),
                times.isRecorded(run, sequence));
    }

    private Period periodOf(Term term, long millis, String candidate) {
        return new Period(term, gaps.countBefore(millis), journals.interruptionAt(millis, candidate));
    }

    /** Bisects, because a node that is cut off for a week holds half a million rounds. */
    private static List<Span> spans(long first, long last, LongFunction<Place> placeOf) {
        List<Span> spans = new ArrayList<>();
        for (long from = first; from <= last; from = spans.getLast().last() + 1) {
            Place place = placeOf.apply(from);
            long same = from;
            for (long most = last; same < most; ) {
                long middle = most - (most - same) / 2;
                if (placeOf.apply(middle).equals(place)) {
                    same = middle;
                } else {
                    most = middle - 1;
                }
            }
            spans.add(new Span(place, from, same));
        }
        return spans;
    }

    private Timeline.Item election(Gap gap) {
        Sighting witness = gap.witness();
        ElectionsReport.Election seen = witness.election();
        Rounds.Listed rounds = gap.rounds().list(journals.replies(), reply -> reply.isGranted()
                && reply.answer().getCandidate().equals(seen.getLeader())
                && reply.answer().getEpoch() + (reply.answer().getPreVote() ? 1 : 0) == seen.getEpoch());
        return new Timeline.Election(
                new Timeline.Course(gap.id(), witness.startedMillis(), witness.endedMillis(), seen.getEpoch(),
                        seen.getLeader(), witness.cause(), rounds.rounds(), rounds.omitted()),
                seen.getFormerLeader(),
                seen.getFormerEpoch(),
                witness.hadLeader()
                        ? OptionalLong.of(gaps.endOf(witness) - witness.startedMillis())
                        : OptionalLong.empty(),
                witness.node(),
                gap.unconfirmed());
    }
}
