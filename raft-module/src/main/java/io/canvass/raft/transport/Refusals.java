package io.canvass.raft.transport;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Counts refusals and logs them at a limited rate. Thread-safe. */
final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final EnumCounters<RefusalReason> counters = new EnumCounters<>(RefusalReason.class);
    private final EnumMap<RefusalReason, LogLimiter> limiters = new EnumMap<>(RefusalReason.class);

    Refusals() {
        for (RefusalReason reason : RefusalReason.values()) {
            limiters.put(reason, new LogLimiter(LOG_INTERVAL));
        }
    }

    /**
     * @param who the node or the remote address
     * @param what a description of what was refused and why
     */
    void count(RefusalReason reason, String who, String what) {
        counters.count(reason);
        LogLimiter limiter = limiters.get(reason);
        if (limiter != null) {
            limiter.tryPass()
                    .ifPresent(heldBack -> LOG.atLevel(level(reason)).log(
                            "Traffic with {} was refused: {} ({}){}",
                            who,
                            what,
                            reason,
                            LogLimiter.suffix(heldBack)));
        }
    }

    /** Connections without a call are normal: load balancer probes and timed-out discovery calls cause them. */
    private static Level level(RefusalReason reason) {
        return reason == RefusalReason.NO_CALL ? Level.INFO : Level.WARN;
    }

    Map<String, Long> snapshot() {
        return counters.snapshot();
    }
}
