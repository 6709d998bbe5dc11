package io.canvass.kv.node.cluster.reports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.canvass.kv.node.cluster.reports.Journals.Reply;
import io.canvass.kv.node.cluster.reports.Journals.Sighting;
import io.canvass.kv.node.cluster.reports.Journals.Term;
import io.canvass.proto.kv.v1.ElectionsReport;
import org.jspecify.annotations.Nullable;

/** Folds a candidate's failed pre-votes, and the voters' refusals of them, into one item for each series. */
final class PreventedElections {
    /** After a longer pause, a candidate's next attempt begins a new series. */
    private static final long MAX_PAUSE_MILLIS = 30_000;
    /** A candidate that was told of the leader may try again an election timeout later, so its series is not over at once. */
    private static final long QUIET_MILLIS = 3000;

    private final List<Series> parts = new ArrayList<>();

    /**
     * A time in which one leader served without a break, and the candidate had no steady contact with it. A series ends
     * with its period.
     *
     * @param interruption the candidate's record of losing contact; empty if that record is not available
     */
    record Period(Term term, long gapsBefore, Optional<Sighting> interruption) {}

    private static final class Series {
        final String candidate;
        final Period period;
        final String firstRound;
        final long firstMillis;
        final Rounds rounds = new Rounds();
        /** By voter, the refused rounds that the candidate's records lack. */
        final Map<String, Long> unrecorded = new TreeMap<>();
        long lastMillis;
        /** The candidate's first record; null if only voters saw the series. */
        @Nullable Sighting sighting;
        boolean campaigning;

        Series(String candidate, Period period, String firstRound, long firstMillis, long lastMillis) {
            this.candidate = candidate;
            this.period = period;
            this.firstRound = firstRound;
            this.firstMillis = firstMillis;
            this.lastMillis = lastMillis;
        }

        void absorb(Series later) {
            rounds.addAll(later.rounds);
            later.unrecorded.forEach((voter, count) -> unrecorded.merge(voter, count, Long::sum));
            lastMillis = Math.max(lastMillis, later.lastMillis);
            sighting = sighting == null ? later.sighting : sighting;
            campaigning |= later.campaigning;
        }

        long count() {
            return rounds.count() + unrecorded.values().stream().reduce(0L, Math::max);
        }
    }

    void add(Period period, Sighting by, ElectionsReport.Round failed) {
        String id = failed.getBoot() + "." + failed.getSequence();
        begin(period, by, id, by.endOf(failed), by.endOf(failed)).rounds.add(by, failed);
    }

    void addOmitted(Period period, Sighting by, String firstRound, long firstMillis, long lastMillis, long count) {
        begin(period, by, firstRound, firstMillis, lastMillis).rounds.addOmitted(count);
    }

    private Series begin(Period period, Sighting by, String firstRound, long firstMillis, long lastMillis) {
        Series series = new Series(by.node(), period, firstRound, firstMillis, lastMillis);
        series.sighting = by;
        series.campaigning = !by.isOver();
        parts.add(series);
        return series;
    }

    /** @param recorded whether the candidate's own records count these rounds */
    void add(Period period, Reply refusal, boolean recorded) {
        ElectionsReport.Answer answer = refusal.answer();
        Series series = new Series(answer.getCandidate(), period, answer.getBoot() + "." + answer.getFirstSequence(),
                refusal.firstMillis(), refusal.lastMillis());
        series.rounds.add(refusal);
        series.unrecorded.put(refusal.voter(), recorded ? 0 : answer.getCount());
        parts.add(series);
    }

    /** @param gaps the number of times without a leader until now */
    List<Timeline.Item> items(Journals journals, long gaps) {
        parts.sort(Comparator.<Series, String>comparing(part -> part.candidate).thenComparingLong(part -> part.firstMillis));
        List<Series> joined = new ArrayList<>();
        for (Series part : parts) {
            if (!joined.isEmpty() && continues(joined.getLast(), part)) {
                joined.getLast().absorb(part);
            } else {
                joined.add(part);
            }
        }
        // A voter may also refuse a pre-vote that the candidate wins.
        return joined.stream().filter(series -> series.count() > 0)
                .map(series -> item(series, journals, gaps)).toList();
    }

    private static boolean continues(Series series, Series part) {
        return series.candidate.equals(part.candidate) && series.period.equals(part.period)
                && part.firstMillis <= series.lastMillis + MAX_PAUSE_MILLIS;
    }

    private static Timeline.Item item(Series series, Journals journals, long gaps) {
        boolean lasts = series.period.gapsBefore() == gaps
                && ((series.campaigning && journals.hasLeader())
                        || journals.nowMillis() - series.lastMillis < QUIET_MILLIS);
        Term term = series.period.term();
        Rounds.Listed rounds = series.rounds.list(journals.replies(), _ -> false);
        Optional<Sighting> first = series.period.interruption().or(() -> Optional.ofNullable(series.sighting));
        return new Timeline.Prevented(
                new Timeline.Course("prevented-" + series.candidate + "-" + series.firstRound, series.firstMillis,
                        lasts ? OptionalLong.empty() : OptionalLong.of(series.lastMillis), term.epoch(), term.leader(),
                        first.flatMap(Sighting::cause), rounds.rounds(), rounds.omitted()),
                series.candidate,
                first.map(sighting -> sighting.election().getFormerLeader()).orElse(""),
                series.count(),
                refusals(series.rounds.replies()));
    }

    private static List<Timeline.Refusal> refusals(List<Reply> replies) {
        Map<String, Map<String, Long>> counts = new TreeMap<>();
        replies.forEach(reply -> counts.computeIfAbsent(reply.voter(), _ -> new TreeMap<>())
                .merge(reply.answer().getRefusal(), reply.answer().getCount(), Long::sum));
        List<Timeline.Refusal> refusals = new ArrayList<>();
        counts.forEach((voter, reasons) -> reasons.forEach((reason, count) -> refusals.add(new Timeline.Refusal(voter, reason, count))));
        return refusals;
    }
}
