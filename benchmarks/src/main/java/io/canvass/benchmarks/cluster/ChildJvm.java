package io.canvass.benchmarks.cluster;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A JVM with its own libraries, which reads commands from standard input and prints one reply for each. */
public final class ChildJvm {
    /** Separates replies from anything that a library prints. */
    public static final String REPLY = "reply: ";
    private static final int GRACE_SECONDS = 120;

    private final String name;
    private final Path log;
    private final Process process;

    /**
     * @param classPath entries relative to {@code root}
     * @param arguments JVM flags, the main class and its arguments
     */
    public ChildJvm(String name, Path root, List<String> classPath, Path directory, List<String> arguments) throws IOException {
        this.name = name;
        log = Files.createDirectories(directory).resolve("log");
        ProcessBuilder command = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:+ExitOnOutOfMemoryError", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "-cp", classPath.stream().map(entry -> root + "/" + entry).collect(Collectors.joining(File.pathSeparator)));
        command.command().addAll(arguments);
        process = command.directory(directory.toFile()).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void destroy() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Returns the reply to a command that should take about {@code seconds}. A JVM that does not reply is killed. */
    public String call(String command, int seconds) throws IOException, InterruptedException {
        Future<?> watchdog = CompletableFuture.runAsync(
                process::destroyForcibly, CompletableFuture.delayedExecutor((long) seconds + GRACE_SECONDS, TimeUnit.SECONDS));
        try {
            process.outputWriter().append(command).append('\n').flush();
            BufferedReader replies = process.inputReader();
            for (String line = replies.readLine(); line != null; line = replies.readLine()) {
                if (line.startsWith(REPLY)) {
                    return line.substring(REPLY.length());
                }
            }
            throw new EOFException();
        } catch (IOException e) {
            destroy();
            throw new IOException(name + " exited or stopped responding. See " + log, e);
        } finally {
            watchdog.cancel(false);
        }
    }
}
