package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.canvass.kv.tools.keys.NativeCommand;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Asks Git which files it can restore, and which it ignores. */
final class GitIndex {
    private static final int MAX_OUTPUT_BYTES = 64 << 20;
    private static final int TIMEOUT_SECONDS = 30;
    /** Only a pattern for every name matches this one. */
    private static final String UNLIKELY_NAME = "q7zj4xk";

    private GitIndex() {}

    /**
     * Empty outside a checkout, and if Git fails. H is a tracked file. It has another tag, or a second line, if it is
     * modified or Git does not look at it.
     */
    static Set<String> unmodified(Path folder) {
        Set<String> tracked = new HashSet<>();
        Set<String> others = new HashSet<>();
        try {
            run(new ProcessBuilder("git", "ls-files", "-z", "-v", "--cached", "--modified").directory(folder.toFile()))
                    .forEach(line -> (line.startsWith("H ") ? tracked : others).add(line.substring(2)));
        } catch (IOException _) {
            return Set.of();
        }
        tracked.removeAll(others);
        return tracked;
    }

    /** The tracked files, and the others that no rule ignores. The subfolder may be empty. */
    static Stream<String> notIgnored(Path folder, String subfolder) throws IOException {
        return run(in(folder, "-C", subfolder, "ls-files", "-z", "--cached", "--others", "--exclude-standard"));
    }

    /** Whether a new file in the folder is ignored, whatever its name. */
    static boolean ignoresAnyName(Path folder) throws IOException {
        return run(in(folder, "check-ignore", UNLIKELY_NAME)).findAny().isPresent();
    }

    /** Finds the checkout by the folder alone. With a hook's GIT_DIR, Git would miss the rules above the folder. */
    private static ProcessBuilder in(Path folder, String... arguments) {
        ProcessBuilder git = new ProcessBuilder(
                NativeCommand.of(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList()));
        List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_CEILING_DIRECTORIES")
                .forEach(git.environment()::remove);
        git.environment().put("GIT_DISCOVERY_ACROSS_FILESYSTEM", "true");
        return git.directory(folder.toFile());
    }

    private static Stream<String> run(ProcessBuilder command) throws IOException {
        Process git = command.start();
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(git::destroyForcibly);
        try (InputStream errors = git.getErrorStream()) {
            byte[] output;
            try (InputStream in = git.getInputStream()) {
                output = in.readNBytes(MAX_OUTPUT_BYTES);
            }
            String error = new String(errors.readNBytes(MAX_OUTPUT_BYTES), UTF_8).strip().replaceAll("\\s+", " ");
            int status = git.onExit().join().exitValue();
            // The status 1 without a message says that nothing matches.
            if (output.length == MAX_OUTPUT_BYTES || (status != 0 && (status != 1 || !error.isEmpty()))) {
                throw new IOException(error.isEmpty() ? "it was ended, or listed too many files" : error);
            }
            return Stream.of(new String(output, UTF_8).split("\0", 0)).filter(line -> !line.isEmpty());
        }
    }
}
