package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.Shell;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A node in its own JVM. {@link #close} always ends the process. */
public final class LocalNode implements AutoCloseable {
    /** Generous, because two cores may have to start three JVMs under load. */
    public static final Duration START_LIMIT = Duration.ofMinutes(4);

    private static final Duration END_LIMIT = Duration.ofMinutes(2);
    /** Longer than kv.request.timeout, so that a busy machine fails no request. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int SHOWN_LINES = 80;

    private final NodeSettings settings;
    private final Path folder;
    private final Map<String, String> environment;
    private Access access = Access.OPEN;
    private Http http = new Http(PATIENCE);
    private Http probes = new Http(PROBE_LIMIT);
    private List<String> application;
    private List<String> launcher = List.of();
    private int etcdPort;
    private @Nullable Process process;

    /** @param folder the working directory, which also holds the log */
    public LocalNode(NodeSettings settings, Path folder) {
        this(settings, folder, Repository.application(), Map.of());
    }

    /**
     * @param application the command from {@link Repository}
     * @param environment extra environment variables
     */
    LocalNode(NodeSettings settings, Path folder, List<String> application, Map<String, String> environment) {
        this.settings = settings;
        this.folder = folder;
        this.application = List.copyOf(application);
        this.environment = Map.copyOf(environment);
    }

    public String id() {
        return settings.id();
    }

    public NodeSettings settings() {
        return settings;
    }

    public String url() {
        return settings.url();
    }

    /** Applies from the next start. The hard limit is lowered too, because the JVM raises the soft limit to it. */
    public void limitOpenFiles(int limit) {
        launcher = List.of("sh", "-c", "ulimit -n " + limit + " && exec \"$@\"", "sh");
    }

    /** Applies from the next start. */
    void inOwnSession() {
        launcher = List.of("setsid");
    }

    /** Applies from the next start. */
    public void serveEtcdOn(int port) {
        etcdPort = port;
    }

    public int etcdPort() {
        return etcdPort;
    }

    /** Starts the process without waiting for readiness. */
    public void start() {
        assertThat(isRunning()).as("%s is already running", id()).isFalse();
        try {
            Files.createDirectories(folder);
            ProcessBuilder builder = new ProcessBuilder(commandLine())
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
            builder.environment().putAll(environment);
            if (etcdPort != 0) {
                builder.environment().put("KV_ETCD_PORT", Integer.toString(etcdPort));
            }
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start " + id(), e);
        }
    }

    /** Stops the node gracefully if it is running, starts it with another release, and waits until it is ready. */
    public void becomes(List<String> release) {
        if (isRunning()) {
            stop();
        }
        application = List.copyOf(release);
        start();
        awaitReady();
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        running().destroyForcibly();
        awaitEnd();
    }

    /** Sends SIGTERM and waits for the process to exit. */
    public void stop() {
        running().destroy();
        awaitEnd();
    }

    /** Sends SIGTERM without waiting. */
    public void beginStop() {
        running().destroy();
    }

    /** SIGSTOP: the process hangs, its connections stay open. */
    public void pause() {
        signal("STOP");
    }

    /** SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    public int awaitExit() {
        awaitEnd();
        return running().exitValue();
    }

    /** Waits until the node is ready. Fails immediately if it exits. */
    public LocalNode awaitReady() {
        try {
            NodeStarts.await(() -> await("readiness of " + id()).atMost(START_LIMIT).pollInterval(POLL).until(() -> {
                assertThat(isRunning()).as("%s exited during startup:%n%s", id(), logTail()).isTrue();
                return isReady();
            }));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(id() + " is not ready: " + health().text() + "\n" + logTail(), e);
        }
        return this;
    }

    /** The resident set size that Linux reports. */
    public long residentBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(running().pid()), "status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) << 10)
                .findFirst()
                .orElseThrow();
    }

    public boolean isReady() {
        return probes.get(url() + "/readyz").status() == 200;
    }

    /** The number of read and write system calls that the process has made. Linux only. */
    public long readAndWriteCalls() throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(running().pid()), "io")).stream()
                .filter(line -> line.startsWith("sysc"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .sum();
    }

    /** How often the living threads have blocked. Preemptions are left out, because they depend on the machine's load. Linux only. */
    public long voluntarySwitches() throws IOException {
        long switches = 0;
        try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(running().pid()), "task"))) {
            for (Path thread : threads) {
                try {
                    switches += Files.readAllLines(thread.resolve("status")).stream()
                            .filter(line -> line.startsWith("voluntary_ctxt_switches:"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                            .sum();
                } catch (IOException _) {
                    // The thread has just ended.
                }
            }
        }
        return switches;
    }

    /** The nice values of the threads with this name. Linux only. */
    public List<Integer> niceValues(String threadName) {
        return Shell.run(folder, END_LIMIT, List.of("ps", "-L", "-o", "ni=,comm=", "-p", Long.toString(running().pid()))).out().lines()
                .map(line -> line.strip().split(" +", 2))
                .filter(columns -> columns[1].equals(threadName))
                .map(columns -> Integer.valueOf(columns[0]))
                .toList();
    }

    public boolean isLive() {
        return probes.get(url() + "/livez").status() == 200;
    }

    public Health health() {
        return Health.of(http.get(url() + Health.PATH));
    }

    /** An index of the node's log from its health report, such as {@code lastIndex}. */
    public long logIndex(String name) {
        return http.get(url() + Health.PATH).json().path("details").path("log").required(name).asLong();
    }

    public void revokeLeases() {
        await("no leases").atMost(END_LIMIT).pollDelay(Duration.ZERO).until(() -> {
            Http.Reply listed = http.get(url() + "/v1/leases");
            if (!listed.isSuccess()) {
                return false;
            }
            JsonNode leases = listed.json().required("items");
            leases.forEach(lease -> http.delete(url() + "/v1/leases/" + lease.path("id").asString()));
            return leases.isEmpty();
        });
    }

    public void asksWith(Access other) {
        http.close();
        probes.close();
        access = other;
        http = new Http(PATIENCE, access);
        probes = new Http(PROBE_LIMIT, access);
    }

    public Access access() {
        return access;
    }

    public Http http() {
        return http;
    }

    public String log() {
        try {
            return Files.exists(logFile()) ? Files.readString(logFile(), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String logTail() {
        List<String> lines = log().lines().toList();
        return "---- the end of the log of " + id() + " ----\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
    }

    @Override
    public String toString() {
        return id();
    }

    @Override
    public void close() {
        if (isRunning()) {
            kill();
        }
        http.close();
        probes.close();
    }

    private Process running() {
        if (process == null) {
            throw new IllegalStateException(id() + " was never started");
        }
        return process;
    }

    private void awaitEnd() {
        try {
            assertThat(running().waitFor(END_LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("%s has not ended within %s%n%s", id(), END_LIMIT, logTail())
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted", e);
        }
    }

    private void signal(String name) {
        List<String> command = List.of("bash", "-c", "kill -" + name + " " + running().pid());
        assertThat(Shell.run(folder, END_LIMIT, command).exitValue())
                .as("SIG%s to %s", name, id())
                .isZero();
    }

    private List<String> commandLine() {
        List<String> command = new ArrayList<>(launcher);
        command.add(Repository.java());
        command.addAll(application);
        command.addAll(settings.arguments());
        return command;
    }

    private Path logFile() {
        return folder.resolve("log");
    }
}
