package io.canvass.raft.progress;

import java.util.List;
import java.util.Optional;

import io.canvass.raft.core.InFlight;
import org.jspecify.annotations.Nullable;

/**
 * Finds the voters with which a write would be far faster than with this leader. A link that the leader fills itself
 * has long round trips, as a bad link has, so only a {@link Pause} tells them apart. One instance serves one
 * leadership. Not thread-safe.
 */
final class Slowness {
    private static final long NEVER = Long.MIN_VALUE / 2;
    /** A round trip that falls by less than this had no queue in it. */
    private static final long NOISE_NANOS = 10_000_000;
    /** This leaves most of a long queue to the backlog that is already in flight. */
    private static final long CATCH_UP_WINDOW_BYTES = 256 << 10;

    private final String self;
    private final Timing timing;
    private long slowNanos;
    private long slowWithoutLinksNanos;
    /** The longest usual round trip since the slowness began, or since the last pause. */
    private long longestNanos;
    private long loadedNanos = NEVER;
    private long excusedNanos = NEVER;
    private long firstDueNanos = NEVER;
    private long lastDueNanos = NEVER;
    private boolean suspectsLinks;
    private @Nullable Pause pause;

    Slowness(String self, Timing timing) {
        this.self = self;
        this.timing = timing;
    }

    /**
     * Returns the successors to hand over to now, in their order.
     *
     * @param mayGo false if the leader would stay regardless, so that a pause would be in vain
     */
    List<String> review(List<String> successors, Speeds speeds, Pause.Traffic traffic, boolean mayGo, long now) {
        List<String> faster = fasterOf(successors, speeds);
        List<String> fasterWithoutLinks = fasterOf(faster, speeds.withTheLeadersLinksAtMost(Latency.UNKNOWN));
        slowNanos = count(slowNanos, faster);
        slowWithoutLinksNanos = count(slowWithoutLinksNanos, fasterWithoutLinks);
        long tripNanos = speeds.distanceNanos(self, Latency::medianNanos);
        longestNanos = slowNanos == 0 ? 0 : Math.max(longestNanos, tripNanos);
        loadedNanos = traffic.transfers() || !traffic.hasFewEntries(tripNanos) ? now : loadedNanos;
        suspectsLinks = mayGo && faster.size() > fasterWithoutLinks.size();

        // Just after a start or a silence, the shortest round trip may be the only one.
        boolean far = faster.stream().anyMatch(id -> speeds.isFarFrom(id, timing.farNanos()));
        boolean due = !faster.isEmpty() && (far ? slowNanos > timing.timeoutNanos() : slowNanos == patienceNanos());
        firstDueNanos = due && now - lastDueNanos >= timing.patienceNanos() ? now : firstDueNanos;
        lastDueNanos = due ? now : lastDueNanos;

        if (!mayGo) {
            pause = null;
            return List.of();
        } else if (slowWithoutLinksNanos == patienceNanos()) {
            return fasterWithoutLinks;
        } else if (due && pause == null
                && now - loadedNanos > timing.windowNanos() + timing.timeoutNanos() + tripNanos) {
            // All measurements, also those in the voters' reports, were made without load.
            return faster;
        } else if (due && pause == null && now - excusedNanos >= timing.pauseEveryNanos()) {
            pause = new Pause(timing, now);
        }
        return pause == null ? List.of() : lookAgain(pause, faster, speeds, traffic, now);
    }

    private List<String> lookAgain(Pause open, List<String> faster, Speeds speeds, Pause.Traffic traffic, long now) {
        open.advance(traffic, speeds.distanceNanos(self), now);
        Optional<Latency> unloaded = open.distance(speeds.majority());
        if (unloaded.isEmpty() && slowNanos > 0 && !open.isUnanswered(now)) {
            return List.of();
        }
        // If the leader's own probes were never slower than now, the others see a delay that is no queue.
        List<String> stillFaster = unloaded
                .map(trip -> longestNanos - trip.medianNanos() > NOISE_NANOS
                        ? trip
                        : new Latency(trip.floorNanos(), Long.MAX_VALUE))
                .map(trip -> fasterOf(faster, speeds.withTheLeadersLinksAtMost(trip)))
                .orElse(List.of());
        pause = null;
        longestNanos = 0;
        excusedNanos = stillFaster.isEmpty() ? now : NEVER;
        return stillFaster;
    }

    Optional<Pause> pause() {
        return Optional.ofNullable(pause);
    }

    /**
     * The most bytes of entries that may be in flight to one peer. Behind a long queue, TCP takes minutes to give its
     * connections equal shares, and commits need only the fastest. So a backlog shrinks before the pause is due.
     */
    long limitBytes(boolean backlog) {
        long limit = backlog && suspectsLinks ? CATCH_UP_WINDOW_BYTES : InFlight.NO_LIMIT;
        return pause == null ? limit : Math.min(limit, pause.limitBytes());
    }

    void endPause() {
        suspectsLinks = false;
        pause = null;
    }

    /** A pause makes the leader fast for a moment, so the slowness ends only when it has not been seen for a while. */
    Optional<SlowLeader> report(Optional<SlowLeader.Stays> obstacle, long now) {
        SlowLeader.Stays own = excusedNanos >= firstDueNanos ? SlowLeader.Stays.OWN_TRAFFIC : SlowLeader.Stays.CHECKING;
        return now - lastDueNanos < timing.patienceNanos()
                ? Optional.of(new SlowLeader(lastDueNanos - firstDueNanos, obstacle.orElse(own)))
                : Optional.empty();
    }

    private List<String> fasterOf(List<String> voters, Speeds speeds) {
        return voters.stream().filter(id -> speeds.isSlower(self, id, Speeds.Margin.FAR)).toList();
    }

    /** A good interval undoes two slow ones, so that hiccups do not add up, and a lucky one hides nothing. */
    private long count(long nanos, List<String> faster) {
        return Math.clamp(nanos + (faster.isEmpty() ? -2 : 1) * timing.intervalNanos(), 0, patienceNanos());
    }

    /** The measurements already cover a window. */
    private long patienceNanos() {
        return timing.patienceNanos() - timing.windowNanos() / 2;
    }
}
