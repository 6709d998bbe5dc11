package io.canvass.raft.runtime;

import io.canvass.raft.system.ListeningClock;
import io.canvass.raft.transport.Transport;

/**
 * A replica's two times: the real one, and that of its {@link ListeningClock}. The replica listens while its core makes
 * passes and its transport reads.
 */
final class ReplicaClock {
    private static final int TICKS_PER_TIMEOUT = 10;
    private static final long MIN_PERIOD_NANOS = 10_000_000;

    private final Host host;
    private final Transport transport;
    private final long originNanos;
    private final long periodNanos;
    private final ListeningClock listening;

    // The two times at the last call of takePause.
    private long takenAtNanos;
    private long takenListenedNanos;

    ReplicaClock(Host host, Transport transport, long electionTimeoutNanos) {
        this.host = host;
        this.transport = transport;
        originNanos = host.nanoTime();
        periodNanos = Math.clamp(electionTimeoutNanos / TICKS_PER_TIMEOUT, MIN_PERIOD_NANOS, ListeningClock.PERIOD_NANOS);
        listening = new ListeningClock(periodNanos, 0);
    }

    /** The real time since the replica was created, which is the time of the core. */
    long now() {
        return fromHost(host.nanoTime());
    }

    long fromHost(long nanoTime) {
        return nanoTime - originNanos;
    }

    /** For how long the replica has listened since it was created. */
    long listened() {
        return listening.at(transportTime(now()));
    }

    /** The real time without the transport's pauses. */
    private long transportTime(long now) {
        // The transport has the system's clock, whatever the host is.
        long systemNanos = Host.SYSTEM.nanoTime();
        return now - (systemNanos - transport.listeningNanos(systemNanos));
    }

    // ---- core thread

    /** The longest wait between two passes. */
    long periodNanos() {
        return periodNanos;
    }

    /** Call this at the start of each pass. */
    void tick() {
        listening.tick(transportTime(now()));
    }

    /** For how long the replica could not listen between the previous call and this real time. */
    long takePause(long now) {
        long passed = now - takenAtNanos;
        long counted = Math.clamp(listening.at(transportTime(now)) - takenListenedNanos, 0, passed);
        takenAtNanos = now;
        takenListenedNanos += counted;
        return passed - counted;
    }
}
