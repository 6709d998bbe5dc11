package io.canvass.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node in a separate process, started from the kv-service jar. */
final class Node implements AutoCloseable {
    private static final Path JAR = Path.of("../../kv-service/target/canvass-kv-service.jar");
    private static final Pattern PORT = Pattern.compile(" is up: .*HTTP on port ([0-9]+),");
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration STOP_LIMIT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Process process;
    private final int port;

    private Node(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /** Returns when the node is up. */
    static Node start(Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", JAR.toAbsolutePath().toString(),
                        "--server.address=127.0.0.1", "--server.port=0", "--kv.peer.host=127.0.0.1", "--kv.peer.port=0",
                        "--kv.shutdown.lame-duck=0s", "--kv.data-dir=" + folder.resolve("data")))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (process.isAlive() && System.nanoTime() < deadline) {
            Matcher up = PORT.matcher(Files.readString(log));
            if (up.find()) {
                return new Node(process, Integer.parseInt(up.group(1)));
            }
            Thread.sleep(PAUSE);
        }
        process.destroyForcibly();
        throw new IOException("The node did not start: " + Files.readString(log));
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
