package io.canvass.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The body of a watch's response. It closes itself if a read gets nothing for too long. A slow listener does not count. */
final class WatchStream extends FilterInputStream {
    static final Duration PROGRESS = Duration.ofSeconds(2);
    private static final long SILENCE_NANOS = PROGRESS.multipliedBy(5).dividedBy(2).toNanos();

    private final Future<?> check;
    private volatile boolean reading;
    private volatile long readingSinceNanos;
    private volatile boolean silent;

    WatchStream(InputStream body, ScheduledExecutorService timer) {
        super(body);
        check = timer.scheduleWithFixedDelay(this::endSilence, SILENCE_NANOS / 5, SILENCE_NANOS / 5, TimeUnit.NANOSECONDS);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        readingSinceNanos = System.nanoTime();
        reading = true;
        try {
            return super.read(buffer, offset, length);
        } catch (IOException e) {
            throw silent ? new IOException("The connection was silent for " + TimeUnit.NANOSECONDS.toSeconds(SILENCE_NANOS) + " s", e) : e;
        } finally {
            reading = false;
        }
    }

    private void endSilence() {
        if (reading && System.nanoTime() - readingSinceNanos > SILENCE_NANOS) {
            silent = true;
            close();
        }
    }

    @Override
    public void close() {
        check.cancel(false);
        try {
            super.close();
        } catch (IOException e) {
            // The reading thread handles a broken stream.
        }
    }
}
