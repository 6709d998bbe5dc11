package io.canvass.kv.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Waits;

/** Sends a stream's progress events, and periodically checks whether the stream must end. */
public final class StreamLife {
    /** The interval between checks for a leader and for this node's membership. */
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final EventWriter out;
    private final ClusterCalls cluster;
    private final WatchTimes times;
    private final boolean requireLeader;
    private final Waits.Wait wait;
    private final long lookNanos;
    private long progressNanos = System.nanoTime();
    private long leaderSeenNanos = System.nanoTime();

    /**
     * @param progressInterval the time between progress events
     * @param requireLeader whether the stream ends after three election timeouts without a leader
     */
    public StreamLife(EventWriter out, ClusterCalls cluster, WatchTimes times, boolean requireLeader, Waits.Wait wait) {
        this.out = out;
        this.cluster = cluster;
        this.times = times;
        this.requireLeader = requireLeader;
        this.wait = wait;
        long shortest = Math.min(times.progressInterval().toNanos(), times.leaderless().toNanos());
        this.lookNanos = Math.min(LOOK.toNanos(), shortest);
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
        if (now - progressNanos >= times.progressInterval().toNanos()) {
            progressNanos = now;
            out.event("progress", OptionalLong.of(revision), json -> json.writeNumberProperty("revision", revision));
            out.flush();
        }
        if (!requireLeader || !cluster.view().leaderId().isEmpty()) {
            leaderSeenNanos = now;
        }
        if (now - leaderSeenNanos < times.leaderless().toNanos()) {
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
