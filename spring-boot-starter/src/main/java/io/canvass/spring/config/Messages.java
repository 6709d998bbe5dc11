package io.canvass.spring.config;

import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Puts text from the store into messages. */
final class Messages {
    private static final int MAX_CHARS = 1000;
    private static final int MAX_CAUSES = 100;
    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]+");

    private Messages() {}

    /** A key or a value must not forge lines of the log, or fill it. */
    static String oneLine(String text) {
        return CONTROLS.matcher(text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text).replaceAll(" ");
    }

    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
