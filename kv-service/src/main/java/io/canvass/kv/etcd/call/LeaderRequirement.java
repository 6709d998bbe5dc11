package io.canvass.kv.etcd.call;

import java.time.Duration;

/**
 * Decides when a call with the metadata {@code hasleader} fails. Calls outlast an ordinary election, also new ones:
 * kube-apiserver moves its watches the moment a leader dies, and lists everything again if one of them is refused.
 * One thread calls {@link #observe}; any may ask.
 */
final class LeaderRequirement {
    private static final int ELECTION_TIMEOUTS = 3;

    private final long patienceNanos;
    private long leaderSeenNanos;
    private volatile boolean overdue;

    LeaderRequirement(Duration electionTimeout, long nowNanos) {
        patienceNanos = electionTimeout.multipliedBy(ELECTION_TIMEOUTS).toNanos();
        leaderSeenNanos = nowNanos;
    }

    /** @param leaderId empty if the node knows no leader */
    void observe(String leaderId, long nowNanos) {
        if (!leaderId.isEmpty()) {
            leaderSeenNanos = nowNanos;
        }
        overdue = nowNanos - leaderSeenNanos > patienceNanos;
    }

    boolean refusesNew(String leaderId) {
        return leaderId.isEmpty() && overdue;
    }

    boolean endsStreams() {
        return overdue;
    }
}
