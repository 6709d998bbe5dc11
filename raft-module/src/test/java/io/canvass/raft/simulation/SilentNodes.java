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
        Thread thread = Thread.currentThread();
        if (!thread.getName().startsWith(SimulatedProcess.THREADS)) {
            return FilterReply.NEUTRAL;
        }
        Object last = throwable != null || parameters == null || parameters.length == 0
                ? throwable
                : parameters[parameters.length - 1];
        // The service's background tasks survive an exception, and only log it.
        if (level.isGreaterOrEqual(Level.ERROR) && last instanceof Throwable failure
                && logger.getName().startsWith("io.canvass.kv")) {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        }
        return FilterReply.DENY;
    }
}
