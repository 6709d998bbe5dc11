package io.canvass.spring.trials;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An application in a JVM of its own, with the tests' class path. It ends when the test's JVM ends. */
public final class Child implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Process process;
    private final Path log;

    private Child(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /** Returns without waiting for the application. Its output goes to a new file in the folder. */
    public static Child start(Path folder, Class<?> main, String... arguments) throws IOException {
        Path log = Files.createTempFile(folder, main.getSimpleName(), ".log");
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java", "-Xmx128m", "-Xms64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), Child.class.getName(), main.getName()));
        command.addAll(List.of(arguments));
        return new Child(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }

    /** @param args the application's main class, then its arguments */
    public static void main(String[] args) throws ReflectiveOperationException {
        ProcessHandle.current().parent().ifPresent(parent -> {
            var unused = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
        var main = Class.forName(args[0]).getMethod("main", String[].class);
        main.setAccessible(true);
        main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
    }

    /** The complete lines of the output so far. */
    public List<String> lines() throws IOException {
        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        return output.substring(0, output.lastIndexOf('\n') + 1).lines().toList();
    }

    /** Waits for a line that contains the text. */
    public Child awaitLine(String text) throws IOException {
        await(text + " in " + log).atMost(LIMIT).until(() -> !isAlive() || lines().stream().anyMatch(line -> line.contains(text)));
        assertThat(lines()).anyMatch(line -> line.contains(text));
        return this;
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns when the application runs again. */
    public void pause(Duration time) throws IOException, InterruptedException {
        pause(process.pid(), time);
    }

    static void pause(long pid, Duration time) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor()).isZero();
        try {
            Thread.sleep(time.toMillis());
        } finally {
            new ProcessBuilder("sh", "-c", "kill -CONT " + pid).start().onExit().join();
        }
    }

    /** Sends SIGTERM, and waits for the end. */
    public void stop() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("the end of %s", log).isTrue();
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
