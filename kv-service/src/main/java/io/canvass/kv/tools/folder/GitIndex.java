package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Asks Git which files it can restore, and which it ignores. There are none outside a checkout. */
final class GitIndex {
    private static final int MAX_OUTPUT_BYTES = 64 << 20;
    private static final int TIMEOUT_SECONDS = 30;

    private GitIndex() {}

    /** H is a tracked file. It has another tag, or a second line, if it is modified or Git does not look at it. */
    static Set<String> unmodified(Path folder) {
        Set<String> tracked = new HashSet<>();
        Set<String> others = new HashSet<>();
        list(folder, "-v --cached --modified")
                .forEach(line -> (line.startsWith("H ") ? tracked : others).add(line.substring(2)));
        tracked.removeAll(others);
        return tracked;
    }

    static Stream<String> ignored(Path folder) {
        return list(folder, "--others --ignored --exclude-standard");
    }

    private static Stream<String> list(Path folder, String options) {
        try {
            Process git = new ProcessBuilder(("git ls-files -z " + options).split(" ", -1))
                    .directory(folder.toFile())
                    .redirectError(Redirect.DISCARD)
                    .start();
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(git::destroyForcibly);
            byte[] output;
            try (InputStream in = git.getInputStream()) {
                output = in.readNBytes(MAX_OUTPUT_BYTES);
            }
            return git.onExit().join().exitValue() == 0 && output.length > 0 && output.length < MAX_OUTPUT_BYTES
                    ? Stream.of(new String(output, StandardCharsets.UTF_8).split("\0", 0))
                    : Stream.empty();
        } catch (IOException _) {
            return Stream.empty();
        }
    }
}
