package io.canvass.raft.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Suppresses the logs of simulated nodes. A simulated thread that logs can wait for a real thread's lock on the output
 * while virtual time goes on, and a seed then gives another run.
 */
final class SilentNodes extends TurboFilter {
    /** An injected fault loads this class again, so its type does not identify the filter. */
    private static final String NAME = "simulation";

    /** Each run calls this, because a test that starts Spring Boot resets the filters. */
    static synchronized void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs
                && logs.getTurboFilterList().stream().map(TurboFilter::getName).noneMatch(NAME::equals)) {
            SilentNodes filter = new SilentNodes();
            filter.setName(NAME);
            logs.addTurboFilter(filter);
        }
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] parameters,
            @Nullable Throwable throwable) {
        return Thread.currentThread().isVirtual() && Thread.currentThread().getName().startsWith(SimulatedProcess.THREADS)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
