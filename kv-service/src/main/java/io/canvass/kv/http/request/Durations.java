package io.canvass.kv.http.request;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.service.DurationText;

/**
 * Parses and formats the API's durations: an integer followed by {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}. A
 * number without a unit is ambiguous and is rejected.
 */
public final class Durations {
    static final String FORM = "a whole number with its unit: ms, s, m, h or d, such as 500ms or 30s";

    /** Limits the number of digits, so that the value cannot overflow in any unit. */
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,9})(ms|s|m|h|d)");

    private Durations() {}

    /** Returns empty if the text is malformed. */
    static Optional<Duration> parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(matcher.group(1));
        return Optional.of(switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        });
    }

    /**
     * @param what names the value in the error message, such as "The query parameter 'ttl'"
     * @throws ProblemException 400 {@code invalid-request} if the value is malformed or out of range
     */
    public static Duration parse(String what, String text, Duration least, Duration most) {
        return parse(text)
                .filter(duration -> duration.compareTo(least) >= 0 && duration.compareTo(most) <= 0)
                .orElseThrow(() -> QueryParameters.invalid(what + " is '" + Excerpt.of(text) + "'. It must be " + FORM
                        + ", from " + DurationText.format(least) + " to " + DurationText.format(most) + "."));
    }
}
