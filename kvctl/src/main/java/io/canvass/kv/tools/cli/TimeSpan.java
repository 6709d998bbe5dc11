package io.canvass.kv.tools.cli;

import java.time.Duration;

import io.canvass.kv.node.service.DurationText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as {@code 500ms}, {@code 30s} or {@code 12h}. */
public final class TimeSpan implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        return DurationText.parse(text).orElseThrow(() -> new TypeConversionException(
                "'" + text + "' is not a valid duration. Write a whole number with its unit: ms, s, m, h or d"));
    }
}
