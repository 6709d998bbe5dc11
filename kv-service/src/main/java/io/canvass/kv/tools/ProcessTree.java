package io.canvass.kv.tools;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process and its descendants. A process whose parent has already exited is no longer a descendant. Thread-safe. */
final class ProcessTree {
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Process root;
    // Guarded by this.
    private boolean terminated;

    ProcessTree(Process root) {
        this.root = root;
    }

    /** Sends SIGTERM to all processes, and SIGKILL to those that outlast the grace period. */
    synchronized void terminate() {
        terminated = true;
        // List the processes before sending the first signal, because children cannot be found once their parent has exited.
        List<ProcessHandle> processes = withDescendants(List.of(root.toHandle()));
        processes.forEach(ProcessHandle::destroy);
        awaitExit(processes);
        List<ProcessHandle> remaining = withDescendants(processes);
        remaining.forEach(ProcessHandle::destroyForcibly);
        awaitExit(remaining);
    }

    /** Whether {@link #terminate} was called. Blocks while that call is in progress. */
    synchronized boolean wasTerminated() {
        return terminated;
    }

    private static List<ProcessHandle> withDescendants(List<ProcessHandle> processes) {
        return processes.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .toList();
    }

    private static void awaitExit(List<ProcessHandle> processes) {
        CompletableFuture.allOf(processes.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
                .thenApply(_ -> true)
                .completeOnTimeout(false, GRACE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
