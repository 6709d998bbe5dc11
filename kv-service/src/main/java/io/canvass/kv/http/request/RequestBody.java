package io.canvass.kv.http.request;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.CommandLimits;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/**
 * Reads a request body within its size limit, its {@link BodyTime} and the memory budget. Reads throw an exception for 413
 * if the body is too large, 408 if it is too slow, 400 if it ends early, and 503 if there is no memory for it. Not thread-safe.
 */
public final class RequestBody extends InputStream {
    private static final int INITIAL_BYTES = 8 * 1024;

    private enum Kind {
        VALUE,
        DOCUMENT,
        LINES
    }

    private final Kind kind;
    private final long maxBytes;
    /** The Content-Length, or -1 if it is unknown. */
    private final long declaredBytes;
    private final Duration timeout;
    private final LongSupplier nanoTime;
    private final HttpServletRequest request;
    private final @Nullable ClientConnection connection;
    private final InputStream in;
    /** The most memory that the parsed body can need. */
    private final long keptBytes;
    private long waitedNanos;
    private long count;

    private RequestBody(HttpServletRequest request, Kind kind, long maxBytes, long keptBytes, LongSupplier nanoTime)
            throws IOException {
        this.request = request;
        this.connection = ClientConnection.of(request).orElse(null);
        this.kind = kind;
        this.maxBytes = maxBytes;
        this.declaredBytes = request.getContentLengthLong();
        this.timeout = BodyTime.of(request);
        this.nanoTime = nanoTime;
        this.in = request.getInputStream();
        if (declaredBytes > maxBytes) {
            throw tooLarge(declaredBytes);
        }
        this.keptBytes = declaredBytes < 0 ? keptBytes : Math.min(declaredBytes, keptBytes);
        if (declaredBytes >= 0) {
            holdMemory();
        }
    }

    /** Opens a body of at most {@code maxBytes}. If a part of it can be valid, use {@link #readOpaque}. */
    public static RequestBody bounded(HttpServletRequest request, long maxBytes) throws IOException {
        return parsed(request, maxBytes, maxBytes);
    }

    /** Like {@link #bounded}, for a body that is parsed as it arrives, and of which at most {@code keptBytes} are kept. */
    public static RequestBody parsed(HttpServletRequest request, long maxBytes, long keptBytes) throws IOException {
        return new RequestBody(request, Kind.DOCUMENT, maxBytes, keptBytes, System::nanoTime);
    }

    /**
     * Opens a body of any length. The timeout applies to each line; see {@link #lineArrived}. The caller reserves the memory.
     */
    public static RequestBody ofLines(HttpServletRequest request) throws IOException {
        return new RequestBody(request, Kind.LINES, Long.MAX_VALUE, 0, System::nanoTime);
    }

    /** Reads the body as a value, byte for byte. Any media type is accepted, except that a multipart form gets 415. */
    public static Bytes value(HttpServletRequest request, int maxBytes) throws IOException {
        return value(request, maxBytes, System::nanoTime);
    }

    static Bytes value(HttpServletRequest request, int maxBytes, LongSupplier nanoTime) throws IOException {
        byte[] value = new RequestBody(request, Kind.VALUE, maxBytes, maxBytes, nanoTime).readOpaque();
        UploadChecks.requireNoForm(request, value);
        return Bytes.wrap(value);
    }

    /** Reserves all the memory at once, so that two bodies never wait for each other's part. */
    private void holdMemory() {
        if (keptBytes > Admitted.SMALL_BYTES) {
            Admitted.current().ifPresent(admitted -> admitted.holdBody(keptBytes));
        }
    }

    /**
     * Reads a body whose format does not show its end. An empty one needs no length, because many clients send none
     * with it.
     *
     * @throws ProblemException 411, as {@link #requireKnownEnd} does
     */
    public byte[] readOpaque() {
        if (!isEndKnown() && read() >= 0) {
            throw lengthRequired();
        }
        return readAllBytes();
    }

    /** @throws ProblemException 411 if a body that its client cancels could look complete */
    public void requireKnownEnd() {
        if (!isEndKnown()) {
            throw lengthRequired();
        }
    }

    private boolean isEndKnown() {
        return declaredBytes >= 0 || connection == null || connection.reportsCancelledBody();
    }

    private static ProblemException lengthRequired() {
        return Problem.of(ProblemType.LENGTH_REQUIRED, "Over HTTP/2, this body needs a Content-Length header."
                + " Nothing was done. Send the header, or use HTTP/1.1, also from a proxy to the node.").asException();
    }

    /** Restarts the timeout. */
    public void lineArrived() {
        waitedNanos = 0;
        Admitted.current().ifPresent(Admitted::madeProgress);
    }

    /** The buffer grows as data arrives, so that a body of unknown length uses only what it needs. */
    @Override
    public byte[] readAllBytes() {
        long expected = declaredBytes >= 0 ? declaredBytes - count : Math.incrementExact(maxBytes);
        byte[] buffer = new byte[(int) Math.min(expected, INITIAL_BYTES)];
        int used = 0;
        while (used < expected) {
            if (used == buffer.length) {
                buffer = Arrays.copyOf(buffer, (int) Math.min(expected, 2L * buffer.length));
            }
            int n = read(buffer, used, buffer.length - used);
            if (n < 0) {
                break;
            }
            used += n;
        }
        return used == buffer.length ? buffer : Arrays.copyOf(buffer, used);
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        int n;
        long startNanos = listenedNanos();
        try {
            n = connection == null ? in.read(target, offset, length) : connection.read(in, target, offset, length);
        } catch (IOException e) {
            boolean stalled = e instanceof SocketTimeoutException || e.getCause() instanceof SocketTimeoutException;
            RuntimeException failure = connection != null && connection.wasCutOff()
                    ? Admitted.current().orElseThrow().bodyTooSlow(consequence())
                    : stalled ? BodyTime.paused(consequence()) : incomplete();
            // Tomcat now sends an error page, even if the handler reports the failure in its own way.
            request.setAttribute(Problem.class.getName(), Refusals.expected(failure));
            throw failure;
        }
        if (n < 0 && count < declaredBytes) {
            throw incomplete();
        }
        count += Math.max(n, 0);
        if (count > maxBytes) {
            throw tooLarge(-1);
        }
        waitedNanos += listenedNanos() - startNanos;
        if (declaredBytes < 0 && count > Admitted.SMALL_BYTES) {
            holdMemory();
        }
        if (waitedNanos > timeout.toNanos()) {
            throw BodyTime.exceeded(kind == Kind.LINES ? "A line" : "The body", timeout, consequence());
        }
        return n;
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    private long listenedNanos() {
        long nowNanos = nanoTime.getAsLong();
        return connection == null ? nowNanos : connection.listenedNanos(nowNanos);
    }

    private String consequence() {
        return kind == Kind.LINES ? "This line and the following lines were not processed." : "Nothing was done.";
    }

    private ProblemException incomplete() {
        return Problem.of(ProblemType.INVALID_REQUEST,
                "The body ended or was malformed after " + count + " bytes, so it is incomplete. " + consequence()).asException();
    }

    private RuntimeException tooLarge(long actual) {
        if (kind == Kind.VALUE) {
            return CommandLimits.valueTooLarge("The value", maxBytes, actual);
        }
        String size = actual < 0
                ? "The body is longer than the limit of " + maxBytes + " bytes."
                : "The body is " + actual + " bytes long, but at most " + maxBytes + " are allowed.";
        return Problem.of(ProblemType.BODY_TOO_LARGE, size + " Nothing was done. Send a smaller body.")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", maxBytes);
                    if (actual >= 0) {
                        json.writeNumberProperty("actual", actual);
                    }
                })
                .asException();
    }
}
