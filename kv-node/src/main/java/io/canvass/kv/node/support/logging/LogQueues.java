package io.canvass.kv.node.support.logging;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.spi.ConfigurationEvent;
import org.slf4j.LoggerFactory;

/**
 * Puts a {@link LogQueue} in front of every configured appender, so that a full pipe or a hung disk blocks no thread that logs. This
 * is done in code, because an operator's own Logback file would replace a bundled one.
 *
 * <p>At exit, the node waits up to 2 s for each output, and a killed node loses its queued lines. Patterns that show
 * the caller, such as {@code %line}, print {@code ?}.
 */
public final class LogQueues {
    private LogQueues() {}

    /** Call it after logging is configured. Only {@code main} may call this, because the node must own the JVM. */
    public static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            install(context);
        }
    }

    static void install(LoggerContext context) {
        wrapAppenders(context);
        // A Logback file with scan="true" replaces all appenders when it changes.
        context.addConfigurationEventListener(event -> {
            if (event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
                wrapAppenders(context);
            }
        });
    }

    /** Writes the queued lines, and discards all later ones. Waits at most two seconds for each output. */
    public static void close() {
        // An interrupted thread would not wait.
        boolean interrupted = Thread.interrupted();
        queues().forEach(LogQueue::stop);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The number of lines dropped since logging was configured, summed over all outputs. */
    public static long dropped() {
        return queues().mapToLong(LogQueue::dropped).sum();
    }

    private static void wrapAppenders(LoggerContext context) {
        // Loggers that share an appender share its queue, which keeps their lines in order.
        IdentityHashMap<Appender<ILoggingEvent>, LogQueue> queues = new IdentityHashMap<>();
        for (Logger logger : context.getLoggerList()) {
            for (Appender<ILoggingEvent> appender : appenders(logger)) {
                if (!(appender instanceof LogQueue)) {
                    logger.addAppender(queues.computeIfAbsent(appender, output -> LogQueue.before(output, context)));
                    logger.detachAppender(appender);
                }
            }
        }
    }

    private static Stream<LogQueue> queues() {
        List<Logger> loggers = LoggerFactory.getILoggerFactory() instanceof LoggerContext context ? context.getLoggerList() : List.of();
        return loggers.stream()
                .flatMap(logger -> appenders(logger).stream())
                .filter(LogQueue.class::isInstance)
                .map(LogQueue.class::cast)
                .distinct();
    }

    private static List<Appender<ILoggingEvent>> appenders(Logger logger) {
        List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
        logger.iteratorForAppenders().forEachRemaining(appenders::add);
        return appenders;
    }
}
