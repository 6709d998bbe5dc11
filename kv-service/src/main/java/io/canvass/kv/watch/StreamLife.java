package io.canvass.kv.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Waits;

/** What every stream does beside its events: words of progress, and a look now and then whether the node may go on. */
public final class StreamLife {
    /** So often it is looked at whether there is a leader, and whether this node is a member. */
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
     * @param wait of the stream's request
     * @param requireLeader whether the stream ends when this node has known no leader for {@link
     * WatchTimes#leaderless()}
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

    /** How long to wait for an event before {@link #mustEnd}. */
    public long waitNanos() {
        return lookNanos;
    }

    /**
     * Tells progress when it is time to.
     *
     * @param revision all events up to it have been written to this stream
     * @return whether the stream must end; a client that is still there has been told why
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

    /** The last event: why the stream ends. */
    public void goodbye(String reason) throws IOException {
        out.event("goodbye", OptionalLong.empty(), json -> json.writeStringProperty("reason", reason));
        out.flush();
    }

    /** Whether who opened the stream may still see what it tells; to be asked before each event. */
    public boolean isAllowed() {
        return wait.isAllowed();
    }

    /** Tells the client that it may not see any more of this. */
    public void revoked() throws IOException {
        goodbye("revoked");
    }
}
