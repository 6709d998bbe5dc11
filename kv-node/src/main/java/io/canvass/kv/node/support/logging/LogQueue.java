package io.canvass.kv.node.support.logging;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.status.Status;

/** Logback's asynchronous appender in front of one output, with a limit in bytes and a count of dropped lines. Thread-safe. */
final class LogQueue extends AsyncAppender {
    static final int MAX_BYTES = 8 << 20;
    static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    /** The rest of the queue is reserved for warnings and errors. */
    private static final int MAX_INFO_BYTES = MAX_BYTES / 4 * 3;
    /** Estimated heap of a line without its text. */
    private static final int LINE_BYTES = 512;
    /** Estimated heap of an exception with its stack traces. */
    private static final int EXCEPTION_BYTES = 16 << 10;

    private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();

    private LogQueue() {}

    static LogQueue before(Appender<ILoggingEvent> output, LoggerContext context) {
        LogQueue queue = new LogQueue();
        Writer writer = queue.new Writer(output, context.getLogger(LogQueue.class));
        writer.setContext(context);
        writer.start();
        queue.setContext(context);
        queue.setName(output.getName());
        // The limit in bytes is reached first, so Logback drops nothing uncounted.
        queue.setQueueSize(MAX_BYTES / LINE_BYTES);
        queue.setDiscardingThreshold(0);
        queue.setNeverBlock(true);
        queue.setMaxFlushTime((int) FLUSH_TIMEOUT.toMillis());
        queue.addAppender(writer);
        queue.start();
        return queue;
    }

    long dropped() {
        return dropped.get();
    }

    @Override
    protected void append(ILoggingEvent line) {
        long bytes = bytes(line);
        if (queuedBytes.addAndGet(bytes) <= (line.getLevel().isGreaterOrEqual(Level.WARN) ? MAX_BYTES : MAX_INFO_BYTES)) {
            super.append(line);
        } else {
            queuedBytes.addAndGet(-bytes);
            dropped.incrementAndGet();
        }
    }

    /** Logback would print the timeout of a flush to the console, which may be the output that hangs. */
    @Override
    public void addStatus(Status status) {}

    /** The text counts twice, because the line keeps its arguments too. */
    private static long bytes(ILoggingEvent line) {
        return LINE_BYTES + 2L * String.valueOf(line.getFormattedMessage()).length() + (line.getThrowableProxy() == null ? 0 : EXCEPTION_BYTES);
    }

    /** Runs on the queue's thread. */
    private final class Writer extends UnsynchronizedAppenderBase<ILoggingEvent> {
        private final Appender<ILoggingEvent> output;
        private final Logger reporter;
        private long reported;
        private long reportedNanos = System.nanoTime();

        Writer(Appender<ILoggingEvent> output, Logger reporter) {
            this.output = output;
            this.reporter = reporter;
        }

        @Override
        protected void append(ILoggingEvent line) {
            try {
                output.doAppend(line);
            } finally {
                queuedBytes.addAndGet(-bytes(line));
            }
            long lines = dropped.get() - reported;
            if (lines > 0 && (queuedBytes.get() == 0 || System.nanoTime() - reportedNanos > REPORT_INTERVAL_NANOS)) {
                reported += lines;
                reportedNanos = System.nanoTime();
                String text = "Dropped " + lines + " log lines, because this output was too slow. Check its reader or its disk";
                output.doAppend(new LoggingEvent(Logger.FQCN, reporter, Level.WARN, text, null, null));
            }
        }

        @Override
        public void stop() {
            super.stop();
            output.stop();
        }
    }
}
