package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

import org.springframework.boot.convert.DurationStyle;

/** Reads and writes durations for people. */
public final class DurationText {
    /** Limits the number of digits, so that the value cannot overflow in any unit. */
    private static final Pattern FORMAT = Pattern.compile("[0-9]{1,9}(ms|s|m|h|d)");

    private DurationText() {}

    /** Empty unless the text is a whole number with its unit. A number without a unit is ambiguous. */
    public static Optional<Duration> parse(String text) {
        return FORMAT.matcher(text).matches() ? Optional.of(DurationStyle.SIMPLE.parse(text)) : Optional.empty();
    }

    /** Uses the largest unit that divides the duration evenly. */
    public static String format(Duration duration) {
        long millis = duration.toMillis();
        if (millis == 0) {
            return "0s";
        }
        if (millis % 1000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1000;
        if (seconds % 60 != 0) {
            return seconds + "s";
        }
        long minutes = seconds / 60;
        if (minutes % 60 != 0) {
            return minutes + "m";
        }
        long hours = minutes / 60;
        return hours % 24 != 0 ? hours + "h" : hours / 24 + "d";
    }
}
