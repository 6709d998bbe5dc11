package io.canvass.kv.tools.cli;

import java.time.Duration;

import org.springframework.boot.convert.DurationStyle;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 500ms}, {@code 30s} or {@code 12h}. */
public final class TimeSpan implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        if (!text.matches("[0-9]{1,9}(ms|s|m|h|d)")) {
            throw new TypeConversionException("'" + text + "' is not a valid duration. Write a whole number with its unit:"
                    + " ms, s, m, h or d");
        }
        return DurationStyle.SIMPLE.parse(text);
    }
}
