package io.canvass.raft.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Suppresses the logs of simulated nodes, because traces are more informative. */
public final class SilentNodes extends TurboFilter {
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
