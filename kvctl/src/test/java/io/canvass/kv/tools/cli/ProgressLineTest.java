package io.canvass.kv.tools.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ProgressLineTest {
    private final StringWriter err = new StringWriter();
    private long nowMillis = 7000;
    private boolean terminal = true;
    private int questions;

    private ProgressLine line(int steps) {
        return new ProgressLine(new PrintWriter(err), () -> {
            questions++;
            return terminal;
        }, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis), steps);
    }

    /** The terminal's line, on which each carriage return begins to overwrite. */
    private String shown() {
        StringBuilder line = new StringBuilder();
        for (String part : err.toString().split("\r", -1)) {
            line.replace(0, part.length(), part);
        }
        return line.toString().stripTrailing();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            500  | 1000 | Downloading: 50%, 0:10 left
            100  | 1000 | Downloading: 10%, 1:30 left
            1    | 1000 | Downloading: 0%, 2:46:30 left
            0    | 1000 | Downloading: 0%
            1000 | 1000 | Downloading: 100%
            1200 | 1000 | Downloading: 100%
            1200 | 0    | Downloading: 1200
            """)
    void theTimeLeftFollowsFromTheSpeedSoFar(long done, long total, String expected) {
        ProgressLine line = line(1);
        line.report("Downloading", 0, total);
        nowMillis += 10_000;
        line.report("Downloading", done, total);
        assertThat(shown()).isEqualTo(expected);
    }

    @Test
    void eachStepHasItsOwnEstimateAndTheLineIsErasedAtTheEnd() {
        try (ProgressLine line = line(2)) {
            line.report("Unpacking", 0, 100);
            nowMillis += 60_000;
            line.report("Unpacking", 50, 100);
            assertThat(shown()).isEqualTo("Unpacking (step 1 of 2): 50%, 1:00 left");
            nowMillis += 60_000;
            line.report("Checking", 1, 5);
            assertThat(shown()).isEqualTo("Checking (step 2 of 2): 20%");
            nowMillis += 2000;
            line.report("Checking", 3, 5);
            line.report("Checking", 4, 5);
            assertThat(shown()).as("not redrawn at once").isEqualTo("Checking (step 2 of 2): 60%, 0:02 left");
        }
        assertThat(shown()).isEmpty();
    }

    @Test
    void aShortCommandPrintsNothingAndDoesNotLookForATerminal() {
        try (ProgressLine line = line(1)) {
            nowMillis += 999;
            line.report("Downloading", 1, 2);
        }
        assertThat(err.toString()).isEmpty();
        assertThat(questions).isZero();
    }

    @Test
    void aLogFileGetsNothing() {
        terminal = false;
        try (ProgressLine line = line(1)) {
            for (int done = 0; done < 5; done++) {
                nowMillis += 2000;
                line.report("Downloading", done, 5);
            }
        }
        assertThat(err.toString()).isEmpty();
        assertThat(questions).isOne();
    }
}
