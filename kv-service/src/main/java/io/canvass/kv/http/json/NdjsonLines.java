package io.canvass.kv.http.json;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.UploadChecks;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.store.model.ApplyLimits;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.MediaType;

/** Reads an {@code application/x-ndjson} body of any length, one line at a time. Not thread-safe. */
public final class NdjsonLines {
    public static final String MEDIA_TYPE = MediaType.APPLICATION_NDJSON_VALUE;

    private static final int BUFFER_BYTES = 16 * 1024;
    /** A JSON escape takes six bytes for one byte of data. The extra space is for names and brackets. */
    private static final int RAW_PER_BYTE = 6;

    private static final int RAW_OVERHEAD_BYTES = 4096;

    private final RequestBody in;
    private final long maxLineBytes;
    private final long maxKeptBytes;
    /** The Content-Length, or -1 if it is unknown. */
    private final long length;

    private final byte[] buffer = new byte[BUFFER_BYTES];
    private BeforeReading beforeReading = () -> {};
    private LongSupplier keptBytes = () -> 0;
    private BeforeReading finishKept = () -> {};
    private long taken;
    private int from;
    private int to;
    private long number;

    public interface BeforeReading {
        void run() throws IOException;
    }

    /** The line limit allows for the longest key and value, fully escaped. */
    public NdjsonLines(HttpServletRequest request, KvProperties settings) throws IOException {
        this.in = RequestBody.ofLines(request);
        // Earlier lines up to the size of a transaction, and the next line.
        this.maxKeptBytes = settings.request().maxSize().toBytes() + settings.value().maxBytes();
        this.length = request.getContentLengthLong();
        this.maxLineBytes = RAW_PER_BYTE * ((long) settings.value().maxBytes() + ApplyLimits.MAX_KEY_BYTES) + RAW_OVERHEAD_BYTES;
    }

    /** The number of the last line read, starting at 1 and including blank lines. */
    public long number() {
        return number;
    }

    /** Sets an action to run before each read from the network, unless the whole body has arrived. */
    public void beforeReading(BeforeReading action) {
        beforeReading = action;
    }

    /**
     * Describes the earlier lines that are still in memory.
     *
     * @param bytes their size, which must not exceed that of a transaction
     * @param finish completes and drops them if it can, when memory is short
     */
    public void keeping(LongSupplier bytes, BeforeReading finish) {
        keptBytes = bytes;
        finishKept = finish;
    }

    /**
     * Call this before acting on lines that count as the whole body when it ends.
     *
     * @throws ProblemException 411 if a body that its client cancels could look complete
     */
    public void requireKnownEnd() {
        in.requireKnownEnd();
    }

    /** Whether the next read would block. */
    public boolean waits() throws IOException {
        return from == to && in.available() == 0;
    }

    /**
     * The next line that is not blank; empty at the end.
     *
     * @throws ProblemException 413 {@code body-too-large} if it is too long; 400, 408 if the body ends early or stalls;
     *     503 if there is no memory for it
     */
    public Optional<byte[]> next() throws IOException {
        releaseIfSmall(0);
        while (true) {
            number++;
            ByteArrayOutputStream line = new ByteArrayOutputStream(256);
            boolean ended = readLine(line);
            byte[] text = line.toByteArray();
            if (!isBlank(text)) {
                in.lineArrived();
                return Optional.of(text);
            }
            if (ended) {
                return Optional.empty();
            }
        }
    }

    private static boolean isBlank(byte[] text) {
        for (byte one : text) {
            if (!Character.isWhitespace(one & 0xff)) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if the body ended with this line. */
    private boolean readLine(ByteArrayOutputStream line) throws IOException {
        while (true) {
            if (from == to) {
                if (taken != length) {
                    beforeReading.run();
                    releaseIfSmall(line.size());
                }
                int n = in.read(buffer, 0, buffer.length);
                if (n < 0) {
                    return true;
                }
                taken += n;
                from = 0;
                to = n;
            }
            int end = from;
            while (end < to && buffer[end] != '\n') {
                end++;
            }
            if (line.size() + (long) end - from > maxLineBytes) {
                throw tooLong();
            }
            hold(line.size() + end - from);
            line.write(buffer, from, end - from);
            boolean complete = end < to;
            from = complete ? end + 1 : end;
            if (complete) {
                return false;
            }
        }
    }

    private void releaseIfSmall(int lineBytes) {
        if (keptBytes.getAsLong() + lineBytes <= Admitted.SMALL_BYTES) {
            Admitted.current().ifPresent(Admitted::releaseBody);
        }
    }

    /** Reserves memory for the earlier lines and this one. */
    private void hold(int lineBytes) throws IOException {
        Optional<Admitted> request = needed(lineBytes) > Admitted.SMALL_BYTES ? Admitted.current() : Optional.empty();
        if (request.isEmpty() || request.get().tryHoldBody(needed(lineBytes))) {
            return;
        }
        finishKept.run();
        releaseIfSmall(lineBytes);
        try {
            request.get().holdBody(needed(lineBytes));
        } catch (Refusal e) {
            Problem problem = Refusals.expected(e);
            throw problem.withDetail("This line and the following lines were not processed. " + problem.detail()).asException();
        }
    }

    /** Rounds up to a power of two, so that a body needs few reservations. */
    private long needed(int lineBytes) {
        long bytes = keptBytes.getAsLong() + lineBytes;
        return Math.min(Long.highestOneBit(Math.max(1, 2 * bytes - 1)), maxKeptBytes);
    }

    private ProblemException tooLong() {
        return Problem.of(ProblemType.BODY_TOO_LARGE, "Line " + number + " is longer than " + maxLineBytes
                        + " bytes, including whitespace and escapes. This line and the following lines were not processed. "
                        + UploadChecks.KEEP_LINES)
                .withMembers(json -> json.writeNumberProperty("limit", maxLineBytes))
                .asException();
    }
}
