package io.canvass.kv.e2e.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.Shell;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs kvctl in a separate process. */
public final class Kvctl {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private Kvctl() {}

    /** Runs a command, asserts that it succeeds, and returns its output. */
    public static String run(Path folder, Object... arguments) {
        Shell.Result result = result(folder, arguments);
        assertThat(result.exitValue()).as("%s", result).isZero();
        return result.out();
    }

    public static Shell.Result result(Path folder, Object... arguments) {
        List<String> command = new ArrayList<>(List.of(Repository.java()));
        command.addAll(Repository.application());
        command.add("kvctl");
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        return Shell.run(folder, LIMIT, command);
    }
}
