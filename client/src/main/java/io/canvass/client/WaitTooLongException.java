package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node has refused the parameter {@code wait}, and has named its limit. */
final class WaitTooLongException extends CanvassException {
    private static final long serialVersionUID = 1L;

    /** A node of protocol 14 names its limit only in the text. */
    private static final Pattern LIMIT_IN_TEXT = Pattern.compile("parameter 'wait'.* to ([0-9]{1,9})(ms|s|m|h)\\.");

    private static final Map<String, TimeUnit> UNITS =
            Map.of("ms", TimeUnit.MILLISECONDS, "s", TimeUnit.SECONDS, "m", TimeUnit.MINUTES, "h", TimeUnit.HOURS);

    private final Duration limit;

    WaitTooLongException(String type, String message, Duration limit) {
        super(type, message, Outcome.NOT_APPLIED, null);
        this.limit = limit;
    }

    /** Empty if the problem is about something else. */
    static Optional<Duration> limitIn(JsonObject problem) {
        return problem.optionalNumber("maxWaitMs").or(() -> millisIn(problem.text("detail")))
                .filter(millis -> millis > 0)
                .map(Duration::ofMillis);
    }

    private static Optional<Long> millisIn(String detail) {
        Matcher limit = LIMIT_IN_TEXT.matcher(detail);
        if (!limit.find()) {
            return Optional.empty();
        }
        TimeUnit unit = UNITS.getOrDefault(limit.group(2), TimeUnit.SECONDS);
        return Optional.of(unit.toMillis(Long.parseLong(limit.group(1))));
    }

    Duration limit() {
        return limit;
    }
}
