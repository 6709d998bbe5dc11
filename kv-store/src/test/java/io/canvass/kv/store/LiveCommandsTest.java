package io.canvass.kv.store;

import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that applying a command never throws, and that the store agrees with its model. {@code -Dlive.commands=N} sets the
 * number of commands, and {@code -Dlive.seed=S} the first seed.
 */
@Tag("full")
class LiveCommandsTest {
    private static final int COMMANDS_A_RUN = 100_000;
    private static final int QUICK = 4_000;

    @TempDir
    private Path folder;

    @Test
    void randomCommandsMatchTheModelOnAllReplicas() {
        long left = Long.getLong("live.commands", QUICK);
        long seed = Long.getLong("live.seed", 1);
        long startNanos = System.nanoTime();
        for (long done = 0; left > 0; seed++) {
            int commands = (int) Math.min(left, COMMANDS_A_RUN);
            long applied = new LiveRun(folder, seed, commands).run();
            assertThat(applied).isGreaterThanOrEqualTo(commands);
            done += commands;
            left -= commands;
            if (left > 0) {
                System.out.println("seed " + seed + ": " + done + " commands, " + (System.nanoTime() - startNanos) / 1_000_000_000
                        + " s, no exception, states equal");
            }
        }
    }
}
