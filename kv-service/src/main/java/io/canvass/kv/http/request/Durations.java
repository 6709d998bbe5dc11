package io.canvass.kv.http.request;

import java.time.Duration;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.node.service.DurationText;

/** Reads the API's durations, within their bounds. */
public final class Durations {
    static final String FORM = "a whole number with its unit: ms, s, m, h or d, such as 500ms or 30s";

    private Durations() {}

    /**
     * @param what names the value in the error message, such as "The query parameter 'ttl'"
     * @throws ProblemException 400 {@code invalid-request} if the value is malformed or out of range
     */
    public static Duration parse(String what, String text, Duration least, Duration most) {
        return DurationText.parse(text)
                .filter(duration -> duration.compareTo(least) >= 0 && duration.compareTo(most) <= 0)
                .orElseThrow(() -> QueryParameters.invalid(what + " is '" + Excerpt.of(text) + "'. It must be " + FORM
                        + ", from " + DurationText.format(least) + " to " + DurationText.format(most) + "."));
    }
}
