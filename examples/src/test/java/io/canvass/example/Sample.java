package io.canvass.example;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** One line of {@link Probe} output. The log path identifies the process. */
record Sample(Path log, long value, long before, long after) {
    static List<Sample> read(Path log, String kind) {
        try {
            return Pattern.compile("PROBE " + kind + " (\\d+) (\\d+) (\\d+);")
                    .matcher(Files.readString(log, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(line -> new Sample(log, Long.parseLong(line.group(1)), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
