package io.canvass.kv.health;

import java.time.Duration;
import java.util.Optional;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a lack of progress into an outage once it has lasted. One thread calls {@link #observe}; any may ask. */
final class LastingFault {

    /** Nodes finish a long command, or leave a write stall, at slightly different times. */
    private static final int STALLED_TIMEOUTS = 2;

    /** The fault may be the leader's. All followers then look cut off until it has handed over. */
    private static final int CUT_OFF_TIMEOUTS = 4;

    private static final Logger LOG = LoggerFactory.getLogger(LastingFault.class);

    private final long electionTimeoutNanos;
    private boolean suspected;
    private long sinceNanos;
    private volatile Optional<Outage> outage = Optional.empty();

    LastingFault(Duration electionTimeout) {
        electionTimeoutNanos = electionTimeout.toNanos();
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
        Optional<Outage> next = fault.filter(found -> wasOut || nowNanos - sinceNanos >= patienceNanos(found));
        outage = next;
        if (next.isPresent() && !wasOut) {
            LOG.warn("{}. It is out of service until it makes progress again", next.get().reason());
        } else if (next.isEmpty() && wasOut) {
            LOG.info("The node is no longer stalled or cut off");
        }
    }

    private long patienceNanos(Outage fault) {
        return electionTimeoutNanos * (fault.kind() == Outage.Kind.CUT_OFF ? CUT_OFF_TIMEOUTS : STALLED_TIMEOUTS);
    }
}
