package io.canvass.client;

import java.time.Duration;

/** Durations as the API writes them: up to nine digits and a unit. */
final class Durations {
    private static final long MAX_NUMBER = 999_999_999;

    private Durations() {}

    /** A duration of more than nine digits in milliseconds, about 11 days, is rounded up to seconds. */
    static String text(Duration duration) {
        return duration.compareTo(Duration.ofMillis(MAX_NUMBER)) <= 0
                ? duration.toMillis() + "ms"
                : (duration.getSeconds() + (duration.getNano() > 0 ? 1 : 0)) + "s";
    }

    /** @throws IllegalArgumentException if the text is not a duration */
    static Duration parse(String text) {
        String unit = text.replaceFirst("^[0-9]+", "");
        long number = Long.parseLong(text.substring(0, text.length() - unit.length()));
        return switch (unit) {
            case "ms" -> Duration.ofMillis(number);
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            default -> throw new IllegalArgumentException("Expected a duration, but got " + text);
        };
    }
}
