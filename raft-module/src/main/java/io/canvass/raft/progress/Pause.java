package io.canvass.raft.progress;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;

import io.canvass.raft.core.InFlight;

/**
 * Measures a leader's round trip without its own traffic. Writes wait last and briefly: first the transfers stop and
 * each backlog shrinks, and only then the entries stop. Heartbeats and probes go on. Thread-safe.
 */
public final class Pause {
    /** A throttled process answers some probes at once, and a lost packet delays one, so the median counts. */
    private static final int PROBES = 3;
    private static final long SMALL_WINDOW_BYTES = 512 << 10;
    /** That window, and the append that exceeds it. */
    private static final long BACKLOG_BYTES = 3 * SMALL_WINDOW_BYTES;

    /**
     * What the leader has on its link at one check.
     *
     * @param entryBytes in flight to each member that is able to acknowledge them
     * @param transfers whether a snapshot, backup or download is on its way
     * @param holdsWrites see {@link InFlight}
     * @param realNanos the time that this check's probes bear
     */
    public record Traffic(Collection<Long> entryBytes, boolean transfers, boolean holdsWrites, long realNanos) {
        /** Whether any link carries these entries in a fraction of this round trip. */
        boolean hasFewEntries(long roundTripNanos) {
            return entryBytes.stream().mapToLong(Long::longValue).sum() <= 4000 + 16 * (roundTripNanos / 1_000_000);
        }

        /** Whether one member has a backlog that another has not. */
        boolean isUneven() {
            LongSummaryStatistics bytes = entryBytes.stream().mapToLong(Long::longValue).summaryStatistics();
            return bytes.getCount() > 1 && bytes.getMax() - bytes.getMin() > BACKLOG_BYTES;
        }
    }

    private final Timing timing;
    private final long begunNanos;
    /** The round trips of the probes that left with nothing before them, by the time that they bear. */
    private final Map<Long, List<Long>> answers = new HashMap<>();
    private long limitBytes = SMALL_WINDOW_BYTES;
    private long heldNanos;
    private long probedNanos;

    Pause(Timing timing, long now) {
        this.timing = timing;
        this.begunNanos = now;
    }

    /** Call this at each check, before its probes are sent. */
    synchronized void advance(Traffic traffic, long roundTripNanos, long now) {
        if (!isOn()) {
            return;
        }
        heldNanos += traffic.holdsWrites() ? timing.intervalNanos() : 0;
        boolean overdue = now - begunNanos >= timing.drainNanos();
        boolean drains = traffic.transfers() || traffic.entryBytes().stream().anyMatch(bytes -> bytes > BACKLOG_BYTES);
        boolean quiet = (!traffic.transfers() || overdue) && traffic.hasFewEntries(roundTripNanos);
        if (quiet || heldNanos >= timing.holdNanos()
                || now - begunNanos >= timing.drainNanos() + timing.patienceNanos()) {
            answers.put(traffic.realNanos(), new ArrayList<>());
            probedNanos = now;
        } else if (!drains || overdue) {
            limitBytes = 0;
        }
    }

    /** Whether transfers must wait. What is sent after the last probe does not delay it. */
    public synchronized boolean isOn() {
        return answers.size() < PROBES;
    }

    synchronized long limitBytes() {
        return isOn() ? limitBytes : InFlight.NO_LIMIT;
    }

    /** Records a voter's answer to any probe. */
    public synchronized void answered(long sentAtNanos, long roundTripNanos) {
        List<Long> trips = answers.get(sentAtNanos);
        if (trips != null) {
            trips.add(roundTripNanos);
        }
    }

    /** The time in which the probes have reached a majority, once they all have. */
    synchronized Optional<Latency> distance(int majority) {
        long[] nanos = answers.values().stream()
                .flatMap(trips -> trips.stream().sorted().skip(Math.max(0, majority - 2)).limit(1))
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        return nanos.length < PROBES ? Optional.empty() : Optional.of(new Latency(nanos[0], nanos[PROBES / 2]));
    }

    synchronized boolean isUnanswered(long now) {
        return !isOn() && now - probedNanos >= timing.patienceNanos();
    }
}
