package io.canvass.kv.http.admin;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot upload with a deadline. Unlike {@code RequestBody}, it limits the total time, including the time spent on
 * verification. Not thread-safe.
 */
final class UploadStream extends FilterInputStream {
    private final Duration limit;
    private final long startNanos = System.nanoTime();

    UploadStream(InputStream body, Duration limit) {
        super(body);
        this.limit = limit;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (System.nanoTime() - startNanos > limit.toNanos()) {
            throw new StalledException("The body did not arrive within " + limit.toSeconds() + " s", null);
        }
        try {
            return super.read(target, offset, length);
        } catch (IOException e) {
            if (e instanceof SocketTimeoutException || e.getCause() instanceof SocketTimeoutException) {
                throw new StalledException("The client stopped sending", e);
            }
            // Tomcat reports both an early end and a malformed chunk this way.
            throw new BrokenOffException(e);
        }
    }

    /** The upload stalled or missed its deadline. */
    static final class StalledException extends IOException {
        private static final long serialVersionUID = 1L;

        StalledException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The upload ended early or had malformed chunks. */
    static final class BrokenOffException extends IOException {
        private static final long serialVersionUID = 1L;

        BrokenOffException(Throwable cause) {
            super("The body ended early or was malformed", cause);
        }
    }
}
