package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.List;

/** The timeouts and the load of a {@link ZonedCluster}. */
public enum Tempo {
    /** The default timeouts. The test needs the machine for itself. */
    PRODUCTION(1, 200),
    /** For a machine that runs other tests too. All settings are longer by one factor, so they keep their order. */
    PATIENT(4, 30);

    private final int factor;
    private final int requestsPerSecond;

    Tempo(int factor, int requestsPerSecond) {
        this.factor = factor;
        this.requestsPerSecond = requestsPerSecond;
    }

    /** The time that corresponds to these seconds in production. */
    public Duration seconds(long seconds) {
        return Duration.ofSeconds(seconds * factor);
    }

    /** Longer than the node's own limit, so that the node's error is seen. */
    public Duration clientTimeout() {
        return seconds(15);
    }

    /** For all nodes and both APIs together. */
    public int requestsPerSecond() {
        return Integer.getInteger("canvass.rate", requestsPerSecond);
    }

    List<String> settings() {
        return this == PRODUCTION ? List.of() : List.of(
                "--kv.raft.election-timeout=" + seconds(1),
                "--kv.raft.heartbeat-interval=" + seconds(1).dividedBy(10),
                "--kv.raft.disk-stall-limit=" + seconds(5),
                "--kv.request.timeout=" + seconds(10));
    }
}
