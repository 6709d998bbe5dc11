package io.canvass.kv.http.request;

import java.io.IOException;
import java.util.function.LongSupplier;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;

/** Reads a value: the body, byte for byte, whatever its media type. Only a form with a file inside of it is refused. */
public final class ValueBody {
    /** The setting that {@link ApiLimits#maxValueBytes()} comes from, as errors name it. */
    public static final String LIMIT_PROPERTY = "kv.value.max-size";

    private ValueBody() {}

    /**
     * @throws ProblemException 413 {@code value-too-large}, before anything is read where the length is announced;
     *     400 if the body ends early, 408 if it stalls or trickles; 415 if it is a form that holds a file
     */
    public static Bytes read(HttpServletRequest request, int maxBytes) throws IOException {
        return read(request, maxBytes, System::nanoTime);
    }

    /** @param clock a monotonic one, in nanoseconds */
    static Bytes read(HttpServletRequest request, int maxBytes, LongSupplier clock) throws IOException {
        byte[] value = RequestBody.read(request, maxBytes, actual -> tooLarge(maxBytes, actual), clock);
        SentFiles.requireNoForm(request, value);
        return Bytes.wrap(value);
    }

    private static ProblemException tooLarge(int limit, long actual) {
        return tooLarge("The value", limit, actual);
    }

    /** @param subject of the sentence: what is too large */
    public static ProblemException tooLarge(String subject, int limit, long actual) {
        String length = actual < 0 ? "longer than " + limit + " bytes" : actual + " bytes long";
        return Problem.of(ProblemType.VALUE_TOO_LARGE, subject + " is " + length + ", but at most " + limit
                        + " are allowed. Nothing was written. Store less, or raise " + LIMIT_PROPERTY
                        + " on every node.")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", limit);
                    if (actual >= 0) {
                        json.writeNumberProperty("actual", actual);
                    }
                    json.writeStringProperty("property", LIMIT_PROPERTY);
                })
                .ofLimit(LIMIT_PROPERTY)
                .asException();
    }
}
