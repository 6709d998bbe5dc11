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
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Reads a request body within its size limit and its {@link BodyTime}. Reads throw a {@link ProblemException}: 413 if the
 * body is too large, 408 if it is too slow, and 400 if it ends early. Not thread-safe.
 */
public final class RequestBody extends InputStream {
    public static final String VALUE_LIMIT_PROPERTY = "kv.value.max-size";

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
    private final InputStream in;
    private long waitedNanos;
    private long count;

    private RequestBody(HttpServletRequest request, Kind kind, long maxBytes, LongSupplier nanoTime) throws IOException {
        this.kind = kind;
        this.maxBytes = maxBytes;
        this.declaredBytes = request.getContentLengthLong();
        this.timeout = BodyTime.of(request);
        this.nanoTime = nanoTime;
        this.in = request.getInputStream();
        if (declaredBytes > maxBytes) {
            throw tooLarge(declaredBytes);
        }
    }

    /** Opens a body of at most {@code maxBytes}. */
    public static RequestBody bounded(HttpServletRequest request, long maxBytes) throws IOException {
        return new RequestBody(request, Kind.DOCUMENT, maxBytes, System::nanoTime);
    }

    /** Opens a body of any length. The timeout applies to each line; see {@link #lineArrived}. */
    public static RequestBody ofLines(HttpServletRequest request) throws IOException {
        return new RequestBody(request, Kind.LINES, Long.MAX_VALUE, System::nanoTime);
    }

    /** Reads the body as a value, byte for byte. Any media type is accepted, except that a multipart form gets 415. */
    public static Bytes value(HttpServletRequest request, int maxBytes) throws IOException {
        return value(request, maxBytes, System::nanoTime);
    }

    static Bytes value(HttpServletRequest request, int maxBytes, LongSupplier nanoTime) throws IOException {
        byte[] value = new RequestBody(request, Kind.VALUE, maxBytes, nanoTime).readAllBytes();
        UploadChecks.requireNoForm(request, value);
        return Bytes.wrap(value);
    }

    /** Restarts the timeout. */
    public void lineArrived() {
        waitedNanos = 0;
    }

    /** The buffer grows as data arrives, so a client cannot reserve memory just by declaring a large body. */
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
        if (count < declaredBytes) {
            throw incomplete();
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
        long startNanos = nanoTime.getAsLong();
        try {
            n = in.read(target, offset, length);
        } catch (IOException e) {
            boolean stalled = e instanceof SocketTimeoutException || e.getCause() instanceof SocketTimeoutException;
            throw stalled ? BodyTime.paused(consequence()) : incomplete();
        }
        count += Math.max(n, 0);
        if (count > maxBytes) {
            throw tooLarge(-1);
        }
        waitedNanos += nanoTime.getAsLong() - startNanos;
        if (waitedNanos > timeout.toNanos()) {
            throw BodyTime.exceeded(kind == Kind.LINES ? "A line" : "The body", timeout, consequence());
        }
        return n;
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    private String consequence() {
        return kind == Kind.LINES ? "This line and the following lines were not processed." : "Nothing was done.";
    }

    private ProblemException incomplete() {
        return Problem.of(ProblemType.INVALID_REQUEST,
                "The body ended or was malformed after " + count + " bytes, so it is incomplete. " + consequence()).asException();
    }

    private ProblemException tooLarge(long actual) {
        if (kind == Kind.VALUE) {
            return valueTooLarge("The value", maxBytes, actual);
        }
        return sizeProblem(ProblemType.BODY_TOO_LARGE, "The body", maxBytes, actual, "Nothing was done. Send a smaller body.")
                .asException();
    }

    /**
     * Builds a 413 {@code value-too-large}.
     *
     * @param subject names the value in the message
     * @param actual the value's size, or -1 if it is unknown
     */
    public static ProblemException valueTooLarge(String subject, long limit, long actual) {
        Problem problem = sizeProblem(ProblemType.VALUE_TOO_LARGE, subject, limit, actual,
                "Nothing was written. Store less, or raise " + VALUE_LIMIT_PROPERTY + " on every node.");
        return problem.ofLimit(VALUE_LIMIT_PROPERTY)
                .withMembers(json -> {
                    problem.members().write(json);
                    json.writeStringProperty("property", VALUE_LIMIT_PROPERTY);
                })
                .asException();
    }

    private static Problem sizeProblem(ProblemType type, String subject, long limit, long actual, String advice) {
        String size = actual < 0
                ? " is longer than the limit of " + limit + " bytes. "
                : " is " + actual + " bytes long, but at most " + limit + " are allowed. ";
        return Problem.of(type, subject + size + advice).withMembers(json -> {
            json.writeNumberProperty("limit", limit);
            if (actual >= 0) {
                json.writeNumberProperty("actual", actual);
            }
        });
    }
}
