package io.canvass.raft.progress;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.canvass.raft.progress.internal.OwnTraffic;
import io.canvass.raft.progress.internal.SpeedReport;
import io.canvass.raft.progress.internal.SpeedReport.Trial;

/**
 * Finds the voters with which a write would be far faster than with this leader. Not thread-safe.
 *
 * <p>A link that the leader fills itself has long round trips, as a bad link has, and no measurement on the leader
 * tells them apart. They therefore count only against a voter whose link has carried twice what the leader sends.
 * Load that the leader cannot count, such as a download by a client, is found by the {@link Trial}.
 */
final class Slowness {
    private static final long NEVER = Long.MIN_VALUE / 2;

    /** Every link must carry this much, so a load far below it needs no test. */
    private static final long LEAST_BYTES_PER_SECOND = 32_000;

    private record Sent(OwnTraffic traffic, long atNanos) {}

    private record Transfer(long bytes, long begunNanos, long seenNanos) {}

    private final String self;
    private final Timing timing;
    private final List<Sent> sent = new ArrayList<>();
    private Transfer transfer = new Transfer(0, NEVER, NEVER);
    private long slowNanos;
    private long reportedLoad;
    private long chunkNanos = NEVER;
    private long pausedNanos = NEVER;
    private boolean pausing;
    private Trial trial = Trial.NONE;
    private long trialEndsNanos;
    private long electedNanos;

    Slowness(String self, Timing timing) {
        this.self = self;
        this.timing = timing;
    }

    /**
     * Keeps the counts from a window before the slowness began, because the round trips cover that window. An old count
     * stays while the entries after it may still fill the link.
     */
    void observe(OwnTraffic traffic, long now) {
        long keptNanos = slowNanos == 0 ? timing.windowNanos() + timing.timeoutNanos() : timing.patienceNanos();
        sent.addLast(new Sent(traffic, now));
        while (now - sent.getFirst().atNanos() > keptNanos && sent.size() > 1
                && (sent.get(1).traffic().lastIndex() <= traffic.arrivedIndex()
                        || now - sent.getFirst().atNanos() > timing.loadNanos())) {
            sent.removeFirst();
        }
        chunkNanos = traffic.chunkBytes() > 0 ? now : chunkNanos;
    }

    /** Buffers hide how far the application's transfer is, so it counts at the rate at which it would end now. */
    void observeTransfer(long bytes, long now) {
        if (bytes > 0) {
            transfer = new Transfer(bytes, isTransferring(now) ? transfer.begunNanos() : now, now);
        }
    }

    private boolean isTransferring(long now) {
        return now - transfer.seenNanos() < timing.windowNanos();
    }

    /** Call this while the replica does not lead. Without a leader, it keeps the gravest trial that anyone knows. */
    void follow(Optional<Vitals> leader, Collection<Vitals> members) {
        slowNanos = 0;
        reportedLoad = 0;
        pausing = false;
        trial = leader.map(vitals -> vitals.speed().trial()).orElseGet(() -> members.stream()
                .map(vitals -> vitals.speed().trial())
                .filter(other -> other.writeNanos() > trial.writeNanos())
                .max(Comparator.comparingLong(Trial::writeNanos))
                .orElse(trial));
    }

    void elected(long now) {
        slowNanos = 0;
        electedNanos = now;
        trialEndsNanos = now + timing.followsNanos();
    }

    /** Returns the successors that are far faster, in their order. See {@link #lastedNanos}. */
    List<String> review(List<String> successors, Speeds speeds, long now) {
        List<String> faster = successors.stream().filter(id -> speeds.isSlower(self, id, Speeds.Margin.FAR)).toList();
        // A good interval undoes two slow ones, so that hiccups do not add up, and a lucky one hides nothing.
        slowNanos = Math.clamp(slowNanos + (faster.isEmpty() ? -2 : 1) * timing.intervalNanos(), 0, patienceNanos());

        boolean sendsSnapshot = now - chunkNanos < timing.windowNanos();
        long load = loadBytesPerSecond(sendsSnapshot, now);
        Speeds withoutLinks = speeds.withoutTheLeadersLinks();
        List<String> proven = faster.stream()
                .filter(id -> carries(speeds.of(id).speed().carriedBytesPerSecond(), load)
                        || withoutLinks.isSlower(self, id, Speeds.Margin.FAR))
                .toList();
        boolean lasts = slowNanos > timing.timeoutNanos();
        // A distant leader resigns soon, and its question and the answer are slow, so it asks before the floors rise.
        long ownNanos = speeds.distanceNanos(self, Latency::medianNanos);
        boolean asks = lasts || (ownNanos > timing.timeoutNanos() / 4 && successors.stream()
                .anyMatch(id -> Speeds.Margin.FAR.separates(ownNanos, speeds.distanceNanos(id))));
        reportedLoad = asks && !carries(0, load) ? load : 0;

        // A snapshot can wait, so a pause shows what the link is like without it.
        boolean excused = proven.isEmpty() && !faster.isEmpty() && sendsSnapshot;
        if (excused && !pausing && slowNanos == patienceNanos() && now - pausedNanos > timing.loadNanos() / 2) {
            pausing = true;
        }
        pausedNanos = pausing ? now : pausedNanos;
        pausing &= excused;

        if (now > Math.min(trialEndsNanos, electedNanos + timing.forgetNanos())) {
            trial = Trial.NONE;
        }
        if (lasts && !proven.isEmpty() && hasFollowed(faster, speeds)) {
            trial = new Trial("", trial.writeNanos());
            trialEndsNanos = now + timing.loadNanos();
            return List.of();
        }
        return proven;
    }

    /** How long this leader has been slow, up to {@link #patienceNanos}. */
    long lastedNanos() {
        return slowNanos;
    }

    /** The measurements already cover a window. */
    long patienceNanos() {
        return timing.patienceNanos() - timing.windowNanos() / 2;
    }

    /** Call this when the leader hands over for speed. */
    void beginTrial(Speeds speeds, long now) {
        trial = new Trial(self, speeds.medianNanos(self));
        elected(now);
    }

    boolean pausesSnapshots() {
        return pausing;
    }

    SpeedReport report(long carriedBytesPerSecond) {
        return new SpeedReport(reportedLoad, carriedBytesPerSecond, trial);
    }

    /** Whether the former leader has recovered, and this one is about as slow as that one was. */
    private boolean hasFollowed(List<String> faster, Speeds speeds) {
        boolean recovered = trial.formerLeader().isEmpty() || faster.contains(trial.formerLeader());
        return trial.writeNanos() > 0 && recovered
                && !Speeds.Margin.FAR.separates(speeds.medianNanos(self), trial.writeNanos());
    }

    private long loadBytesPerSecond(boolean withSnapshots, long now) {
        if (sent.isEmpty()) {
            return 0;
        }
        OwnTraffic first = sent.getFirst().traffic();
        OwnTraffic last = sent.getLast().traffic();
        long bytes = last.entryBytes() - first.entryBytes()
                + (withSnapshots ? last.snapshotBytes() - first.snapshotBytes() + last.chunkBytes() : 0);
        return perSecond(bytes, now - sent.getFirst().atNanos())
                + (isTransferring(now) ? perSecond(transfer.bytes(), now - transfer.begunNanos()) : 0);
    }

    private long perSecond(long bytes, long nanos) {
        return (long) (bytes * 1e9 / Math.max(timing.intervalNanos(), nanos));
    }

    private static boolean carries(long bytesPerSecond, long load) {
        return Math.max(LEAST_BYTES_PER_SECOND, bytesPerSecond) / 2 >= load;
    }
}
