package io.canvass.kv.node.health;

import java.time.Duration;
import java.util.Optional;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a lack of progress into an outage once it has lasted. One thread calls {@link #observe}; any may ask. */
final class LastingFault {

    /** Nodes finish a long command at slightly different times, and a leader's fault may end with its handover. */
    private static final int PATIENCE_TIMEOUTS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(LastingFault.class);

    private final long patienceNanos;
    private boolean suspected;
    private long sinceNanos;
    private volatile Optional<Outage> outage = Optional.empty();

    LastingFault(Duration electionTimeout) {
        patienceNanos = PATIENCE_TIMEOUTS * electionTimeout.toNanos();
    }

    Optional<Outage> outage() {
        return outage;
    }

    void observe(Optional<Outage> fault, long nowNanos) {
        if (!suspected) {
            sinceNanos = nowNanos;
        }
        suspected = fault.isPresent();
        boolean wasOut = outage.isPresent();
        Optional<Outage> next = fault.filter(_ -> nowNanos - sinceNanos >= patienceNanos);
        outage = next;
        if (next.isPresent() && !wasOut) {
            LOG.warn("{}. It is out of service until it makes progress again", next.get().reason());
        } else if (next.isEmpty() && wasOut) {
            LOG.info("The node is no longer stalled, behind or cut off");
        }
    }
}
