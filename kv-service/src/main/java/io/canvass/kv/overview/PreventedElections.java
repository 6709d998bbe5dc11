package io.canvass.kv.overview;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongFunction;

import io.canvass.kv.overview.Journals.Reply;
import io.canvass.kv.overview.Journals.Sighting;
import io.canvass.proto.kv.v1.ElectionsReport;
import org.jspecify.annotations.Nullable;

/** Folds a candidate's failed pre-votes, and the voters' refusals of them, into one item for each series. */
final class PreventedElections {
    /** After a longer pause, a candidate's next attempt begins a new series. */
    private static final long MAX_PAUSE_MILLIS = 30_000;
    /** A candidate that was told of the leader may try again an election timeout later, so its series is not over at once. */
    private static final long QUIET_MILLIS = 3000;

    private final List<Series> parts = new ArrayList<>();

    private static final class Series {
        final String candidate;
        final long epoch;
        final String firstRound;
        final long firstMillis;
        final Rounds rounds = new Rounds();
        long lastMillis;
        /** The candidate's first record; null if only voters saw the series. */
        @Nullable Sighting sighting;
        boolean campaigning;

        Series(String candidate, long epoch, String firstRound, long firstMillis, long lastMillis) {
            this.candidate = candidate;
            this.epoch = epoch;
            this.firstRound = firstRound;
            this.firstMillis = firstMillis;
            this.lastMillis = lastMillis;
        }

        void absorb(Series later) {
            rounds.addAll(later.rounds);
            lastMillis = Math.max(lastMillis, later.lastMillis);
            sighting = sighting == null ? later.sighting : sighting;
            campaigning |= later.campaigning;
        }
    }

    /** @param failed at least one round, oldest first */
    void add(Sighting sighting, List<ElectionsReport.Round> failed, long omitted) {
        ElectionsReport.Round first = failed.getFirst();
        Series series = new Series(
                sighting.node(), first.getEpoch(), first.getBoot() + "." + first.getSequence(), sighting.endOf(first), sighting.endOf(failed.getLast()));
        series.sighting = sighting;
        series.campaigning = !sighting.isOver();
        failed.forEach(round -> series.rounds.add(sighting, round));
        series.rounds.addOmitted(omitted);
        parts.add(series);
    }

    void add(Reply refusal) {
        ElectionsReport.Answer answer = refusal.answer();
        Series series = new Series(
                answer.getCandidate(), answer.getEpoch(), answer.getBoot() + "." + answer.getFirstSequence(), refusal.firstMillis(), refusal.lastMillis());
        series.rounds.add(refusal);
        parts.add(series);
    }

    /** @param leaderAt the winner of the last known election before a time */
    List<Timeline.Item> items(Journals journals, LongFunction<Optional<String>> leaderAt) {
        parts.sort(Comparator.<Series, String>comparing(part -> part.candidate).thenComparingLong(part -> part.firstMillis));
        List<Series> joined = new ArrayList<>();
        for (Series part : parts) {
            Series last = joined.isEmpty() ? null : joined.getLast();
            if (last != null && last.candidate.equals(part.candidate) && continues(last, part)) {
                last.absorb(part);
            } else {
                joined.add(part);
            }
        }
        return joined.stream().map(series -> item(series, journals, leaderAt)).toList();
    }

    private static boolean continues(Series series, Series part) {
        return part.firstMillis <= series.lastMillis + (series.epoch == part.epoch ? MAX_PAUSE_MILLIS : 0);
    }

    private static Timeline.Item item(Series series, Journals journals, LongFunction<Optional<String>> leaderAt) {
        boolean lasts = (series.campaigning && journals.hasLeader()) || journals.nowMillis() - series.lastMillis < QUIET_MILLIS;
        String leader = leaderAt.apply(series.lastMillis).or(() -> journals.leaderOf(series.epoch)).orElse("");
        Rounds.Listed rounds = series.rounds.list(journals.replies(), _ -> false);
        List<Timeline.Refusal> refusals = refusals(series.rounds.replies());
        Map<String, Long> byVoter = new TreeMap<>();
        refusals.forEach(refusal -> byVoter.merge(refusal.voter(), refusal.count(), Long::sum));
        return new Timeline.Prevented(
                new Timeline.Course("prevented-" + series.candidate + "-" + series.firstRound, series.firstMillis,
                        lasts ? OptionalLong.empty() : OptionalLong.of(series.lastMillis), series.epoch, leader,
                        Optional.ofNullable(series.sighting).flatMap(Sighting::cause), rounds.rounds(), rounds.omitted()),
                series.candidate,
                byVoter.values().stream().reduce(series.rounds.count(), Math::max),
                refusals);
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
