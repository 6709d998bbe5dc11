package io.canvass.kv.http.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Waits;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.watch.WatchEnd;

/** Sends a stream's progress events, and periodically checks whether the stream must end. */
public final class StreamMonitor {
    /** The query parameter that overrides {@code kv.watch.progress-interval}. */
    public static final String PROGRESS = "progress";

    private static final Duration MIN_PROGRESS = Duration.ofSeconds(1);
    /** Progress events also detect dead clients, whose streams count towards the limit. */
    private static final Duration MAX_PROGRESS = Duration.ofSeconds(60);
    /** The number of election timeouts after which the leader counts as lost, as in the readiness probe. */
    private static final int LEADERLESS_TIMEOUTS = 3;
    /** The interval between checks for a leader and for this node's membership. */
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final EventWriter out;
    private final ClusterCalls cluster;
    private final Duration progressInterval;
    private final Duration leaderless;
    private final boolean requireLeader;
    private final Waits.Wait wait;
    private final long lookNanos;
    private long progressNanos = System.nanoTime();
    private long leaderSeenNanos = System.nanoTime();

    /**
     * @param progressInterval the time between progress events
     * @param requireLeader whether the stream ends after three election timeouts without a leader
     */
    public StreamMonitor(
            EventWriter out,
            ClusterCalls cluster,
            KvProperties settings,
            Duration progressInterval,
            boolean requireLeader,
            Waits.Wait wait) {
        this.out = out;
        this.cluster = cluster;
        this.progressInterval = progressInterval;
        this.leaderless = settings.raft().electionTimeout().multipliedBy(LEADERLESS_TIMEOUTS);
        this.requireLeader = requireLeader;
        this.wait = wait;
        long shortest = Math.min(progressInterval.toNanos(), leaderless.toNanos());
        this.lookNanos = Math.min(LOOK.toNanos(), shortest);
    }

    /** Returns the requested interval between progress events, or the configured default. */
    public static Duration progressInterval(QueryParameters query, KvProperties settings) {
        return query.text(PROGRESS)
                .map(text -> Durations.parse("The query parameter '" + PROGRESS + "'", text, MIN_PROGRESS, MAX_PROGRESS))
                .orElse(settings.watch().progressInterval());
    }

    /** How long to wait for an event before calling {@link #mustEnd}. */
    public long waitNanos() {
        return lookNanos;
    }

    /**
     * Sends a progress event if one is due.
     *
     * @param revision the revision up to which all events have been written
     * @return whether the stream must end; if so, the reason has been sent to the client
     */
    public boolean mustEnd(long revision) throws IOException {
        Optional<Waits.End> end = wait.end();
        if (end.isPresent()) {
            goodbye(end.get());
            return true;
        }
        long now = System.nanoTime();
        if (now - progressNanos >= progressInterval.toNanos()) {
            progressNanos = now;
            out.event("progress", OptionalLong.of(revision), json -> json.writeNumberProperty("revision", revision));
            out.flush();
        }
        if (!requireLeader || !cluster.view().leaderId().isEmpty()) {
            leaderSeenNanos = now;
        }
        if (now - leaderSeenNanos < leaderless.toNanos()) {
            return false;
        }
        goodbye("leader-lost");
        return true;
    }

    private void goodbye(Waits.End end) throws IOException {
        switch (end) {
            case CLIENT_LEFT -> {}
            case NODE_STOPS -> goodbye(WatchEnd.Reason.SHUTDOWN.word());
            case NOT_A_MEMBER -> goodbye("removed");
            case RIGHT_LOST -> revoked();
        }
    }

    /** Sends the last event, with the reason why the stream ends. */
    public void goodbye(String reason) throws IOException {
        out.event("goodbye", OptionalLong.empty(), json -> json.writeStringProperty("reason", reason));
        out.flush();
    }

    /** Whether the caller still has the right to read the stream. Check this before each event. */
    public boolean isAllowed() {
        return wait.isAllowed();
    }

    /** Notifies the client that it has lost the right to read the stream. */
    public void revoked() throws IOException {
        goodbye("revoked");
    }
}
