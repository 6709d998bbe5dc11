package io.canvass.kv.tools.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs a command, and can end it with all processes that it has started. A process whose parent has exited is no longer a
 * descendant. On Linux it is found by an environment variable that it has inherited. Thread-safe.
 */
public final class ProcessTree {
    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final Duration SIGNAL_DELAY = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(20);
    /** A process that is ended by a signal has this exit status plus the signal's number. */
    private static final int SIGNALLED = 128;
    private static final int MAX_SIGNAL = 64;

    private final ProcessBuilder builder;
    /**
     * The name of the environment variable that marks the processes. It is unique, so that a nested run does not
     * overwrite it.
     */
    private final String marker = "CANVASS_LOCK_" + UUID.randomUUID().toString().replace("-", "");
    // Guarded by this.
    private Optional<Process> root = Optional.empty();
    private boolean terminated;

    public ProcessTree(ProcessBuilder builder) {
        this.builder = builder;
        builder.environment().put(marker, "1");
        // The launchers replace LC_ALL for the JVM. An empty value counts as unset.
        Optional.ofNullable(System.getProperty("canvass.caller.lc-all"))
                .ifPresent(locale -> builder.environment().compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale));
    }

    /**
     * Runs the command. If it exits by itself, processes that it has left in the background keep running.
     *
     * @return the exit status, or empty after {@link #terminate}, when all processes have ended
     */
    public Optional<Integer> run() throws IOException, InterruptedException {
        try (Watchdog watchdog = new Watchdog(marker)) {
            Optional<Process> started = start();
            if (started.isEmpty()) {
                return Optional.empty();
            }
            watchdog.guard(started.get().pid());
            int status = started.get().waitFor();
            if (status > SIGNALLED && status <= SIGNALLED + MAX_SIGNAL) {
                endAll();
            } else {
                // A signal to the process group can end the command before this JVM has noticed its own signal.
                awaitExit(find(List.of()), System.nanoTime() + SIGNAL_DELAY.toNanos());
            }
            return wasTerminated() ? Optional.empty() : Optional.of(status);
        }
    }

    private synchronized Optional<Process> start() throws IOException {
        if (!terminated) {
            root = Optional.of(builder.start());
        }
        return root;
    }

    /** Sends SIGTERM to all processes, and SIGKILL to those that outlast the grace period. A later {@link #run} does nothing. */
    public synchronized void terminate() {
        terminated = true;
        endAll();
    }

    /** Blocks while {@link #terminate} is in progress. */
    private synchronized boolean wasTerminated() {
        return terminated;
    }

    private synchronized void endAll() {
        List<ProcessHandle> remaining = end(root.map(Process::toHandle).stream().toList(), ProcessHandle::destroy);
        end(remaining, ProcessHandle::destroyForcibly);
    }

    /**
     * Processes that start in the meantime, such as those of a signal handler, get the signal when the earlier ones have ended.
     *
     * @return the processes that outlast the grace period
     */
    private List<ProcessHandle> end(List<ProcessHandle> known, Consumer<ProcessHandle> signal) {
        long deadlineNanos = System.nanoTime() + GRACE.toNanos();
        List<ProcessHandle> processes = find(known);
        while (!processes.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            processes.forEach(signal);
            awaitExit(processes, deadlineNanos);
            processes = find(processes);
        }
        return processes;
    }

    private List<ProcessHandle> find(List<ProcessHandle> known) {
        Instant since = startOf(ProcessHandle.current());
        Stream<ProcessHandle> marked = ProcessHandle.allProcesses()
                .filter(process -> !startOf(process).isBefore(since) && read(process, "environ").contains(marker));
        Set<ProcessHandle> found = new LinkedHashSet<>();
        // Each call of descendants() reads the whole process table, so it is made only for a process not found yet.
        for (ProcessHandle process : Stream.concat(known.stream(), marked).toList()) {
            if (isRunning(process) && found.add(process)) {
                process.descendants().filter(ProcessTree::isRunning).forEach(found::add);
            }
        }
        return List.copyOf(found);
    }

    private static Instant startOf(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.EPOCH);
    }

    private static void awaitExit(List<ProcessHandle> processes, long deadlineNanos) {
        while (processes.stream().anyMatch(ProcessTree::isRunning) && deadlineNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** In a container without an init process, an orphan that has exited remains as a zombie. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !read(process, "status").contains("\nState:\tZ");
    }

    /** Empty if the process has ended or belongs to another user, or if this is not Linux. */
    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
