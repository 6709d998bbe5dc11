package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Sends SIGTERM to a {@link ProcessTree} if this JVM is killed or crashes. It is a shell that waits for the end of a pipe
 * from the JVM. On a system without a shell, it does nothing.
 */
final class Watchdog implements AutoCloseable {
    private static final String SHELL = "/bin/sh";
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            read -r command
            read -r nothing
            kill $({ echo "$command"; grep -ls "$0" /proc/[0-9]*/environ | cut -d/ -f3; } | sort -u)
            """;

    private final Optional<Process> shell;

    /** @param marker text in the environment of the tree's processes, and of no others */
    Watchdog(String marker) throws IOException {
        shell = Files.isExecutable(Path.of(SHELL))
                ? Optional.of(new ProcessBuilder(SHELL, "-c", SCRIPT, marker)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start())
                : Optional.empty();
    }

    /** Names the command's own process, which may clear its environment. */
    void guard(long pid) {
        shell.ifPresent(process -> {
            try {
                process.getOutputStream().write((pid + "\n").getBytes(StandardCharsets.US_ASCII));
                process.getOutputStream().flush();
            } catch (IOException _) {
                // The watchdog was killed. The command is already running, and must not lose its lock for that.
            }
        });
    }

    @Override
    public void close() {
        shell.ifPresent(Process::destroyForcibly);
    }
}
