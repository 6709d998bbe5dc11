package io.canvass.raft.progress;

import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

/**
 * Estimates how long a write would take with each voter as the leader.
 *
 * @param voters by node ID, the leader and the other voters that can store entries
 * @param mostCpuPermille the most CPU that any voter was seen to use
 * @param turnNanos how long the leader's busiest I/O thread usually needs to serve its sockets once
 * @param leaderLinks the most that a round trip with the leader counts for
 */
record Speeds(
        String leader, Map<String, Vitals> voters, int majority, long mostCpuPermille, long turnNanos,
        Latency leaderLinks) {
    static final Latency NO_LIMIT = new Latency(Long.MAX_VALUE, Long.MAX_VALUE);

    /** A probe can wait for one turn of the I/O thread to be written, one to be flushed, and one for its answer. */
    private static final int TURNS_PER_ROUND_TRIP = 3;

    /** A process that uses less than this is not slow because of its own work, unless it has a limit. */
    private static final long IDLE_CPU_PERMILLE = 250;

    /** How much longer a write must take to count as slower. */
    enum Margin {
        /** Enough to give up leadership. */
        FAR(3, 20_000_000),
        /** Enough to be passed over as a successor. It is smaller, so that priority and speed do not undo each other. */
        CLEARLY(2, 15_000_000);

        private final int factor;
        private final long nanos;

        Margin(int factor, long nanos) {
            this.factor = factor;
            this.nanos = nanos;
        }

        boolean separates(long slowNanos, long fastNanos) {
            return slowNanos > factor * fastNanos && slowNanos - fastNanos > nanos;
        }
    }

    Speeds withTheLeadersLinksAtMost(Latency most) {
        return new Speeds(leader, voters, majority, mostCpuPermille, turnNanos, most);
    }

    /** Whether the leader needs longer than this to reach a majority, and this voter far less. */
    boolean isFarFrom(String voter, long nanos) {
        return distanceNanos(leader) > nanos && Margin.FAR.separates(distanceNanos(leader), distanceNanos(voter));
    }

    /** Load raises the medians, and would follow the leadership. They therefore count only for a starved voter. */
    boolean isSlower(String one, String other, Margin margin) {
        return margin.separates(unloadedNanos(one), unloadedNanos(other))
                || (isStarved(of(one), of(other)) && margin.separates(medianNanos(one), medianNanos(other)));
    }

    long medianNanos(String voter) {
        return writeNanos(voter, Latency::medianNanos, 0);
    }

    /** Overload raises even the shortest round trip, if the leader's I/O thread is never idle. */
    private long unloadedNanos(String voter) {
        return writeNanos(voter, Latency::floorNanos, TURNS_PER_ROUND_TRIP * turnNanos);
    }

    /** The shortest recent round trip in which this voter reaches a majority. */
    long distanceNanos(String voter) {
        return distanceNanos(voter, Latency::floorNanos);
    }

    long distanceNanos(String voter, ToLongFunction<Latency> statistic) {
        return of(voter).roundTrips().values().stream()
                .mapToLong(statistic)
                .sorted()
                .limit(majority - 1L)
                .max()
                .orElse(0);
    }

    /** Whether it gets clearly less CPU than is to be had. Voters with the same limit have never used much more. */
    private boolean isStarved(Vitals one, Vitals other) {
        long idle = Math.min(IDLE_CPU_PERMILLE, mostCpuPermille / 2);
        return one.cpuPermille() != Vitals.UNKNOWN_CPU && one.cpuPermille() <= Math.max(idle, other.cpuPermille() / 2);
    }

    /**
     * A write waits for the leader's own sync, and for the fastest followers that complete a majority. It is then
     * applied.
     *
     * @param loadNanos the part of each round trip with the current leader that does not count
     */
    private long writeNanos(String voter, ToLongFunction<Latency> statistic, long loadNanos) {
        long followers = voters.keySet().stream()
                .filter(peer -> of(voter).roundTrips().containsKey(peer))
                .mapToLong(peer -> roundTripNanos(voter, peer, statistic, loadNanos) + syncNanos(peer, statistic))
                .sorted()
                .limit(majority - 1L)
                .max()
                .orElse(0);
        return Math.max(syncNanos(voter, statistic), followers)
                + statistic.applyAsLong(of(voter).state().latency().or(of(leader).state().latency()));
    }

    /** A throttled process sends its own probes only while it runs, so the other end sees more of its delay. */
    private long roundTripNanos(String one, String other, ToLongFunction<Latency> statistic, long loadNanos) {
        long nanos = Math.max(
                statistic.applyAsLong(of(one).roundTrips().getOrDefault(other, Latency.UNKNOWN)),
                statistic.applyAsLong(of(other).roundTrips().getOrDefault(one, Latency.UNKNOWN)));
        boolean atLeader = one.equals(leader) || other.equals(leader);
        return atLeader ? Math.max(0, Math.min(nanos, statistic.applyAsLong(leaderLinks)) - loadNanos) : nanos;
    }

    /** A disk that has finished no write recently is taken to be like the leader's. */
    private long syncNanos(String voter, ToLongFunction<Latency> statistic) {
        return statistic.applyAsLong(of(voter).log().latency().or(of(leader).log().latency()));
    }

    Vitals of(String voter) {
        return Objects.requireNonNull(voters.get(voter));
    }
}
