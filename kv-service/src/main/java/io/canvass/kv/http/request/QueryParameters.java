package io.canvass.kv.http.request;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import org.jspecify.annotations.Nullable;

/**
 * A strictly parsed query string. Unknown and duplicate names are rejected, so a typo such as {@code cosistency=local} is
 * reported. A {@code +} is a space, and {@code %2B} is a plus. Do not use {@code getParameter}: it would consume a value that
 * was sent with a form's content type.
 */
public final class QueryParameters {
    /** Up to 18 ASCII digits, which always fit in a long. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
    private static final long MAX_NUMBER = 999_999_999_999_999_999L;
    private static final QueryParameters NONE = new QueryParameters(Map.of());

    private final Map<String, String> values;

    private QueryParameters(Map<String, String> values) {
        this.values = values;
    }

    /**
     * @param raw the undecoded query string, or null if there is none
     * @param known the allowed parameter names
     * @throws ProblemException 400 {@code invalid-request}
     */
    public static QueryParameters parse(@Nullable String raw, List<String> known) {
        if (raw == null || raw.isEmpty()) {
            return NONE;
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (String piece : raw.split("&", -1)) {
            int equals = piece.indexOf('=');
            String name = decode(equals < 0 ? piece : piece.substring(0, equals));
            if (!known.contains(name)) {
                throw invalid("The query parameter '" + Excerpt.of(name) + "' is not known here. Known: "
                        + (known.isEmpty() ? "none" : String.join(", ", known)) + ".");
            }
            if (equals < 0) {
                throw invalid("The query parameter '" + name + "' has no value. Write " + name + "=….");
            }
            if (values.put(name, decode(piece.substring(equals + 1))) != null) {
                throw invalid("The query parameter '" + name + "' is given more than once.");
            }
        }
        return new QueryParameters(values);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** Returns the decoded value, if present. */
    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Parses a boolean. The default is false. */
    public boolean flag(String name) {
        return switch (values.getOrDefault(name, "false")) {
            case "true" -> true;
            case "false" -> false;
            case String other -> throw invalid("The query parameter '" + name + "' is '" + Excerpt.of(other)
                    + "'. It must be true or false.");
        };
    }

    /** Parses an integer from 1 to {@code max}. The default is {@code otherwise}. */
    public long count(String name, long otherwise, long max) {
        String text = values.get(name);
        if (text == null) {
            return otherwise;
        }
        long number = NUMBER.matcher(text).matches() ? Long.parseLong(text) : -1;
        if (number < 1 || number > max) {
            throw invalid("The query parameter '" + name + "' is '" + Excerpt.of(text) + "'. It must be a whole number from 1 to "
                    + max + ".");
        }
        return number;
    }

    /** Parses an optional integer that is at least {@code least} and has at most 18 digits. */
    public OptionalLong number(String name, long least) {
        String text = values.get(name);
        if (text == null) {
            return OptionalLong.empty();
        }
        long number = NUMBER.matcher(text).matches() ? Long.parseLong(text) : -1;
        if (number < least) {
            throw invalid("The query parameter '" + name + "' is '" + Excerpt.of(text)
                    + "'. It must be a whole number from " + least + " to " + MAX_NUMBER + ".");
        }
        return OptionalLong.of(number);
    }

    /** @throws ProblemException 400 {@code invalid-request}, with the given reason, if any of these parameters is present */
    public void requireAbsent(String why, String... names) {
        for (String name : names) {
            if (values.containsKey(name)) {
                throw invalid("The query parameter '" + name + "' cannot be given here: " + why + ".");
            }
        }
    }

    /** Returns the query string with one parameter added or replaced. */
    public String with(String name, String value) {
        Map<String, String> changed = new LinkedHashMap<>(values);
        changed.remove(name);
        changed.put(name, value);
        StringBuilder query = new StringBuilder();
        changed.forEach((key, text) -> query.append(query.isEmpty() ? "" : "&")
                .append(PercentDecoding.encode(key))
                .append('=')
                .append(PercentDecoding.encode(text)));
        return query.toString();
    }

    private static String decode(String raw) {
        byte[] bytes;
        try {
            bytes = PercentDecoding.decodeQuery(raw);
        } catch (IllegalArgumentException e) {
            throw invalid("The query string is not percent-encoded correctly: " + e.getMessage() + ".");
        }
        return PercentDecoding.utf8(bytes).orElseThrow(() -> invalid("The query string is not UTF-8."));
    }

    /**
     * Builds a 400 {@code invalid-request}.
     *
     * @param what a sentence that describes the error; "Nothing was done." is appended
     */
    public static ProblemException invalid(String what) {
        return Problem.of(ProblemType.INVALID_REQUEST, what + " Nothing was done.").asException();
    }
}
