package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.canvass.raft.simulation.ClusterRun;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection that carries one node's calls to another. It keeps their order, holds messages back while they cannot
 * pass, and breaks if that lasts.
 */
final class Connection {
    private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
    private static final long CONNECT_NANOS = Duration.ofSeconds(2).toNanos();
    /** gRPC calls a stream ready while it has buffered less than this. */
    private static final long READY_BYTES = 32 << 10;

    final NodeProcess dialler;
    final Direction requests;
    final Direction responses;
    final Set<SimulatedCall<?, ?>> calls = new LinkedHashSet<>();
    private final NodeCluster cluster;
    private final ClusterRun run;
    private final int to;
    private @Nullable NodeProcess acceptor;
    private boolean broken;

    private record Message(long bytes, long sentNanos, Runnable arrival) {}

    Connection(NodeCluster cluster, NodeProcess dialler, int to) {
        this.cluster = cluster;
        this.run = cluster.run;
        this.dialler = dialler;
        this.to = to;
        requests = new Direction(() -> acceptor().orElseThrow());
        responses = new Direction(() -> dialler);
        dial(run.now());
    }

    private void dial(long begunNanos) {
        run.in(delay() + delay(), () -> {
            ClusterRun.Way way = run.way(dialler.number(), to, 0);
            if (way == ClusterRun.Way.OPEN && !broken) {
                acceptor = cluster.process(to).orElseThrow();
                List.copyOf(calls).forEach(SimulatedCall::connected);
            } else if (way == ClusterRun.Way.SILENT && run.now() - begunNanos < CONNECT_NANOS) {
                run.in(RETRY_NANOS, () -> dial(begunNanos));
            } else {
                reset();
            }
        });
    }

    private long delay() {
        return run.drawDelay(dialler.number(), to);
    }

    private boolean drawBreak() {
        return run.drawBreak(dialler.number(), to);
    }

    Optional<NodeProcess> acceptor() {
        return Optional.ofNullable(acceptor);
    }

    boolean isBroken() {
        return broken;
    }

    /** Requests that are on their way still arrive, possibly long after their caller has given them up. */
    void reset() {
        if (!broken) {
            broken = true;
            List.copyOf(calls).forEach(SimulatedCall::broken);
        }
    }

    /** A process has ended. Its machine resets the connection, unless it is gone too. */
    void ended(NodeProcess process) {
        if (process.equals(dialler) || process.equals(acceptor)) {
            run.in(delay(), () -> {
                if (process.equals(dialler) || run.way(dialler.number(), to, 0) != ClusterRun.Way.SILENT) {
                    reset();
                }
            });
        }
    }

    final class Direction {
        private final Supplier<NodeProcess> receiver;
        private final Deque<Message> unsent = new ArrayDeque<>();
        private long lastArrivalNanos;

        Direction(Supplier<NodeProcess> receiver) {
            this.receiver = receiver;
        }

        void send(long bytes, Runnable arrival) {
            unsent.add(new Message(bytes, run.now(), arrival));
            if (unsent.size() == 1) {
                flush();
            }
        }

        /** Runs the task on the receiver's event loop, after all that is on its way. */
        void afterAll(Runnable arrival) {
            afterAll(0, arrival);
        }

        private void afterAll(long queuedNanos, Runnable arrival) {
            lastArrivalNanos = Math.max(lastArrivalNanos, run.now() + queuedNanos + delay());
            run.in(lastArrivalNanos - run.now(), () -> receiver.get().loop.execute(arrival));
        }

        boolean isReady() {
            return acceptor != null && unsent.stream().mapToLong(Message::bytes).sum() < READY_BYTES;
        }

        private void flush() {
            while (!broken && !unsent.isEmpty()) {
                ClusterRun.Way way = run.way(dialler.number(), to, unsent.element().bytes());
                if (way == ClusterRun.Way.OPEN && !acceptor().orElseThrow().hasEnded() && !drawBreak()) {
                    Message message = unsent.remove();
                    long queuedNanos = receiver.get().equals(dialler)
                            ? run.enqueue(to, dialler.number(), message.bytes())
                            : run.enqueue(dialler.number(), to, message.bytes());
                    afterAll(queuedNanos, message.arrival());
                    if (drawBreak()) {
                        run.in(delay(), Connection.this::reset);
                    }
                } else if (way == ClusterRun.Way.SILENT
                        && run.now() - unsent.element().sentNanos() < ClusterRun.DEAD_LINK_NANOS) {
                    run.in(RETRY_NANOS, () -> {
                        flush();
                        List.copyOf(calls).forEach(SimulatedCall::mayBeReady);
                    });
                    return;
                } else {
                    run.in(delay(), Connection.this::reset);
                    return;
                }
            }
        }
    }
}
