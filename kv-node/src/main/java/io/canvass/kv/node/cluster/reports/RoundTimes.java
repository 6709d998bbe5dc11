package io.canvass.kv.node.cluster.reports;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

import io.canvass.kv.node.cluster.reports.Journals.Reply;
import io.canvass.kv.node.cluster.reports.Journals.Sighting;
import io.canvass.proto.kv.v1.ElectionsReport;

/**
 * When each round of a candidate took place. Records omit the middle of a long series, and a voter may answer long
 * after a round. Rounds come at a steady pace, so those in between are spread evenly.
 */
final class RoundTimes {
    /** One run of a candidate's process. */
    record Run(String candidate, long boot) {
        static Run of(ElectionsReport.Answer answer) {
            return new Run(answer.getCandidate(), answer.getBoot());
        }
    }

    /** By the round's sequence number. */
    private final Map<Run, NavigableMap<Long, Long>> times = new HashMap<>();
    private final Map<Run, NavigableMap<Long, Long>> recorded = new HashMap<>();

    RoundTimes(Journals journals) {
        for (Sighting sighting : journals.sightings()) {
            for (ElectionsReport.Round round : sighting.election().getRoundsList()) {
                Run run = new Run(sighting.node(), round.getBoot());
                add(recorded, run, round.getSequence(), sighting.endOf(round));
                add(times, run, round.getSequence(), sighting.endOf(round));
            }
        }
        journals.replies().forEach(this::add);
    }

    private void add(Reply reply) {
        ElectionsReport.Answer answer = reply.answer();
        Run run = Run.of(answer);
        if (!isRecorded(run, answer.getFirstSequence())) {
            add(times, run, answer.getFirstSequence(), reply.firstMillis());
        }
        if (!isRecorded(run, answer.getLastSequence())) {
            add(times, run, answer.getLastSequence(), reply.lastMillis());
        }
    }

    private static void add(Map<Run, NavigableMap<Long, Long>> to, Run run, long sequence, long millis) {
        to.computeIfAbsent(run, _ -> new TreeMap<>()).merge(sequence, millis, Math::min);
    }

    /** Whether the candidate's own records count this round. */
    boolean isRecorded(Run run, long sequence) {
        NavigableMap<Long, Long> own = recorded.get(run);
        return own != null && own.firstKey() <= sequence && sequence <= own.lastKey();
    }

    /** @param sequence from the first to the last that any record of this run has */
    long millis(Run run, long sequence) {
        NavigableMap<Long, Long> known = Objects.requireNonNull(times.get(run));
        Map.Entry<Long, Long> before = Objects.requireNonNull(known.floorEntry(sequence));
        Map.Entry<Long, Long> after = Objects.requireNonNull(known.ceilingEntry(sequence));
        double share = (double) (sequence - before.getKey()) / Math.max(1, after.getKey() - before.getKey());
        return before.getValue() + Math.round(share * (after.getValue() - before.getValue()));
    }
}
