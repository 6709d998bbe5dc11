package io.canvass.kv.http.problem;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.node.service.Repeat;
import tools.jackson.core.JsonGenerator;

/**
 * One error response: an occurrence of a {@link ProblemType}.
 *
 * @param reference the {@code type} member
 * @param detail explains what happened and what to do
 * @param outcome whether the write was applied; a response to a read has it only for an {@linkplain #isOverload overload}
 * @param headers additional response headers
 * @param members writes additional JSON members
 * @param limit the metric tag of the exceeded limit (a setting or the type's name), or empty
 */
public record Problem(
        String reference,
        int status,
        String title,
        String detail,
        ProblemType.Outcome outcome,
        boolean retryable,
        List<Header> headers,
        Members members,
        String limit) {

    public Problem {
        headers = List.copyOf(headers);
    }

    /** Creates a problem with the defaults of its type. */
    public static Problem of(ProblemType type, String detail) {
        return new Problem(
                type.reference(), type.status(), type.title(), detail, type.outcome(), type.retryable(), List.of(),
                json -> {}, type.isLimit() ? type.slug() : "");
    }

    /** Creates an {@code about:blank} problem for a status that has no type (RFC 9457, section 4.2.1). */
    static Problem ofStatus(int status, String reason, String detail) {
        ProblemType.Outcome outcome = status < 500 ? ProblemType.Outcome.NOT_APPLIED : ProblemType.Outcome.UNKNOWN;
        return new Problem("about:blank", status, reason, detail, outcome, false, List.of(), json -> {}, "");
    }

    public Problem withDetail(String other) {
        return new Problem(reference, status, title, other, outcome, retryable, headers, members, limit);
    }

    public Problem withHeader(String name, String value) {
        List<Header> more = new ArrayList<>(headers);
        more.add(new Header(name, value));
        return new Problem(reference, status, title, detail, outcome, retryable, more, members, limit);
    }

    /** Returns a copy that has these additional JSON members instead of the current ones. */
    public Problem withMembers(Members added) {
        return new Problem(reference, status, title, detail, outcome, retryable, headers, added, limit);
    }

    /**
     * Returns a copy that is counted in {@code kv.limit.refusals}.
     *
     * @param property the setting that defines the limit
     */
    public Problem ofLimit(String property) {
        return new Problem(reference, status, title, detail, outcome, retryable, headers, members, property);
    }

    /** Returns a copy that is {@code retryable} only if a retry is safe. */
    public Problem whenRepeated(Repeat repeat) {
        return new Problem(reference, status, title, detail, outcome, repeat == Repeat.SAFE, headers, members, limit);
    }

    /** Whether the node cannot afford the request now. */
    public boolean isOverload() {
        return status == ProblemType.TOO_MANY_WATCHES.status() || reference.equals(ProblemType.OVERLOADED.reference());
    }

    public ProblemException asException() {
        return new ProblemException(this);
    }

    public record Header(String name, String value) {}

    /** Writes additional members into the problem's JSON object. */
    @FunctionalInterface
    public interface Members {
        void write(JsonGenerator json);
    }
}
