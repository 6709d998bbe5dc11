package io.canvass.test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;

/** The process of a node, and its temporary folder. */
final class NodeProcess implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile(" is up: .*HTTP on port ([0-9]+),");
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final long POLL_MILLIS = 10;
    private static final String METRICS = "org.springframework.boot.micrometer.metrics.autoconfigure.";
    private static final List<String> DEFAULTS = List.of(
            "server.address=127.0.0.1",
            "server.port=0",
            "kv.peer.host=127.0.0.1",
            "kv.peer.port=0",
            "kv.data-dir=data",
            "kv.shutdown.lame-duck=0s",
            // These take a while to set up, and say nothing about the store.
            "spring.autoconfigure.exclude=" + String.join(",",
                    METRICS + "jvm.JvmMetricsAutoConfiguration",
                    METRICS + "system.SystemMetricsAutoConfiguration",
                    METRICS + "logging.logback.LogbackMetricsAutoConfiguration",
                    METRICS + "ssl.SslMetricsAutoConfiguration",
                    METRICS + "task.TaskExecutorMetricsAutoConfiguration",
                    "org.springframework.boot.actuate.autoconfigure.endpoint.jackson.Jackson2EndpointAutoConfiguration",
                    "org.springframework.boot.tomcat.autoconfigure.metrics.TomcatMetricsAutoConfiguration"));

    private final Process process;
    private final Path folder;
    private String url = "";

    private NodeProcess(Process process, Path folder) {
        this.process = process;
        this.folder = folder;
    }

    /** @param java the command up to the main class */
    static NodeProcess start(List<String> java, String... settings) throws IOException, InterruptedException {
        Collection<String> arguments = arguments(settings);
        Path folder = Files.createTempDirectory("canvass-test-");
        List<String> command = new ArrayList<>(java);
        // Native libraries are unpacked there, and a killed process does not delete them.
        command.addAll(List.of("-Djava.io.tmpdir=" + folder, NodeMain.class.getName(), folder.toString()));
        command.addAll(arguments);
        NodeProcess node = new NodeProcess(
                builder(command).directory(folder.toFile()).redirectOutput(folder.resolve("log").toFile()).start(), folder);
        try {
            // A JVM's first HTTP client is slow to create. Do that while the node starts. This opens no connection.
            CanvassClient.of("http://127.0.0.1").close();
            node.url = "http://127.0.0.1:" + node.awaitPort();
            return node;
        } catch (IOException | InterruptedException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Creates a process builder without the environment variables of the application under test. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("(KV|SERVER|SPRING|MANAGEMENT|LOGGING)_.*|.*JAVA.*_OPTIONS|PORTFILE"));
        return builder;
    }

    /** Returns one argument per setting name, because Spring Boot would combine duplicates into a list. */
    static Collection<String> arguments(String... settings) {
        Map<String, String> byName = new LinkedHashMap<>();
        for (String setting : Stream.concat(DEFAULTS.stream(), Stream.of(settings)).toList()) {
            if (setting.indexOf('=') < 1 || setting.startsWith("-")) {
                throw new IllegalArgumentException("\"" + setting + "\" is not a setting. Write it as kv.value.max-size=4KB");
            }
            byName.put(setting.substring(0, setting.indexOf('=')), "--" + setting);
        }
        return byName.values();
    }

    private String awaitPort() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) && deadline - System.nanoTime() > 0) {
            Matcher up = PORT.matcher(log());
            if (up.find()) {
                return up.group(1);
            }
        }
        throw new IllegalStateException("Canvass did not start. Its log:\n" + log());
    }

    private String log() throws IOException {
        return new String(Files.readAllBytes(folder.resolve("log")), StandardCharsets.UTF_8);
    }

    String url() {
        return url;
    }

    long pid() {
        return process.pid();
    }

    /** Lets the JVM exit normally, which is when it writes an AOT cache. Returns whether it did so in time. */
    boolean exit() throws IOException, InterruptedException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        NodeMain.delete(folder.toFile());
    }
}
