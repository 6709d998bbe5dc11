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

/** Asks Git which files it can restore. */
final class GitIndex {
    private static final int MAX_OUTPUT_BYTES = 64 << 20;
    private static final int TIMEOUT_SECONDS = 30;

    private GitIndex() {}

    /** The names of the tracked files without local changes. Empty outside a checkout, and without Git. */
    static Set<String> unmodified(Path folder) throws InterruptedException {
        try {
            Process git = new ProcessBuilder("git", "ls-files", "-z", "-v", "--cached", "--modified")
                    .directory(folder.toFile())
                    .redirectError(Redirect.DISCARD)
                    .start();
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(git::destroyForcibly);
            byte[] output;
            try (InputStream in = git.getInputStream()) {
                output = in.readNBytes(MAX_OUTPUT_BYTES);
            }
            return git.waitFor() == 0 && output.length < MAX_OUTPUT_BYTES
                    ? parse(new String(output, StandardCharsets.UTF_8))
                    : Set.of();
        } catch (IOException _) {
            return Set.of();
        }
    }

    /** H is a tracked file. It has another tag, or a second line, if it is modified or Git does not look at it. */
    private static Set<String> parse(String output) {
        Set<String> tracked = new HashSet<>();
        Set<String> others = new HashSet<>();
        for (String line : output.split("\0", -1)) {
            if (line.length() > 2) {
                (line.startsWith("H ") ? tracked : others).add(line.substring(2));
            }
        }
        tracked.removeAll(others);
        return tracked;
    }
}
