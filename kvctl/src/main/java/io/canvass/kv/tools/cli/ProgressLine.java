package io.canvass.kv.tools.cli;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.canvass.kv.node.support.tasks.Progress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Shows the progress of a command on the standard error, if that is a terminal and the command takes over a second.
 * Close it before anything else is printed, which erases the line. Not thread-safe.
 */
public final class ProgressLine implements Progress, AutoCloseable {
    private static final long DELAY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long INTERVAL_NANOS = Duration.ofMillis(250).toNanos();

    private final PrintWriter err;
    private final BooleanSupplier isTerminal;
    private final LongSupplier clock;
    private final int steps;
    private Optional<Boolean> visible = Optional.empty();
    private long dueNanos;
    private String step = "";
    private int stepNumber;
    private TimeLeft left = new TimeLeft(0, 0);
    private int width;

    ProgressLine(PrintWriter err, BooleanSupplier isTerminal, LongSupplier clock, int steps) {
        this.err = err;
        this.isTerminal = isTerminal;
        this.clock = clock;
        this.steps = steps;
        dueNanos = clock.getAsLong() + DELAY_NANOS;
    }

    /** @param steps the number of steps that the command will report */
    public static ProgressLine of(@Nullable CommandSpec spec, int steps) {
        PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
        return new ProgressLine(err, () -> Output.isTerminal(err), System::nanoTime, steps);
    }

    /** Whether a report would be shown now. */
    public boolean isDue() {
        if (clock.getAsLong() - dueNanos < 0) {
            return false;
        }
        visible = visible.or(() -> Optional.of(isTerminal.getAsBoolean()));
        return visible.orElseThrow();
    }

    @Override
    public void report(String name, long done, long total) {
        if (!name.equals(step)) {
            step = name;
            stepNumber++;
            left = new TimeLeft(clock.getAsLong(), done);
        }
        if (isDue()) {
            long nowNanos = clock.getAsLong();
            dueNanos = nowNanos + INTERVAL_NANOS;
            String amount = total > 0 ? Math.min(100, (long) (100.0 * done / total)) + "%" : Long.toString(done);
            draw(step + (steps > 1 ? " (step " + stepNumber + " of " + steps + ")" : "") + ": " + amount
                    + left.clause(nowNanos, done, total));
        }
    }

    /** Uses no escape sequences, so that it works on any terminal. */
    private void draw(String line) {
        err.print(line + " ".repeat(Math.max(0, width - line.length())) + "\r");
        err.flush();
        width = line.length();
    }

    @Override
    public void close() {
        if (width > 0) {
            draw("");
        }
    }
}
