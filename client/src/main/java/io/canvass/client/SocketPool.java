package io.canvass.client;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

import org.jspecify.annotations.Nullable;

/**
 * The connections of {@link DirectSockets}. A handshake costs a node far more than a request, so slowness closes none
 * of them. A request takes the first that becomes free, and one whose call has ended serves a later call. Thread-safe.
 */
final class SocketPool {
    /** The most responses that no call awaits, and for each route the most such handshakes. */
    static final int MAX_ABANDONED = 16;
    /** Enough for an instance's report and the renewals of two leases. Many registered keys need more connections. */
    static final int MAX_IN_TURN = 3;

    /** A connection is closed after one to two of these without a request. */
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(15);
    /** A route's last connection stays longer, for renewals of a long TTL. A node closes it after a minute. */
    private static final long LAST_IDLE_NANOS = TimeUnit.SECONDS.toNanos(40);

    private final Calls calls;
    // Guarded by this.
    /** The most recently used first. */
    private final Map<Target, Deque<DirectSocket>> idle = new HashMap<>();
    private final Map<DirectSocket, Target> connecting = new LinkedHashMap<>();
    private final List<Job> waiting = new ArrayList<>();
    private final Map<DirectSocket, Job> busy = new HashMap<>();
    /** Since when no call has awaited each connection's response. */
    private final Map<DirectSocket, Long> abandoned = new LinkedHashMap<>();
    /** The requests that take turns on one connection. */
    private final List<Job> inTurn = new ArrayList<>();
    private boolean sweepScheduled;
    private boolean closed;

    record Target(URI route, SSLContext tls) {}

    /**
     * @param response once it is cancelled, the request is not sent
     * @param background see {@link Request#background}
     */
    record Job(
            Target target, ByteBuffer request, Arrival arrival, CompletableFuture<Reply> response,
            boolean background) {}

    SocketPool(Calls calls) {
        this.calls = calls;
    }

    /** @param fresh whether the route's earlier handshakes may never end */
    void sendOnWorker(Job job, boolean fresh) {
        calls.execute(() -> {
            DirectSocket socket = take(job.target());
            if (socket == null) {
                connect(job, fresh);
            } else {
                exchange(socket, job, true);
            }
        });
    }

    /** Waits for the end of the earlier requests that were sent in this way, so that it needs no second connection. */
    void sendInTurn(Job job) {
        var unused = queueForTurn(job).whenComplete((reply, failure) -> sendOnWorker(job, false));
    }

    private synchronized CompletableFuture<?> queueForTurn(Job job) {
        inTurn.removeIf(other -> other.response().isDone() || !other.target().equals(job.target()));
        if (inTurn.size() >= MAX_IN_TURN) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<?>[] earlier = inTurn.stream().map(Job::response).toArray(CompletableFuture<?>[]::new);
        inTurn.add(job);
        return CompletableFuture.allOf(earlier);
    }

    /** A caller never connects, because neither a timeout nor an interrupt can end the lookup of a name. */
    void sendOnCaller(Job job) {
        DirectSocket socket = take(job.target());
        if (socket == null) {
            sendOnWorker(job, false);
        } else {
            exchange(socket, job, false);
        }
    }

    private void connect(Job job, boolean fresh) {
        Target target = job.target();
        DirectSocket socket = null;
        try {
            socket = enqueue(job, fresh);
            if (socket == null) {
                return;
            }
            socket.connect(target.route(), target.tls());
        } catch (IOException | RuntimeException | Error e) {
            Job failed = socket == null ? job : endHandshake(socket, target);
            if (socket != null) {
                socket.close();
            }
            if (failed != null) {
                failed.response().completeExceptionally(e);
            }
            return;
        }
        Job next = endHandshake(socket, target);
        if (next != null) {
            exchange(socket, next, true);
        } else if (target.route().getScheme().equals("https")) {
            // Only a response reads the handshake's last message, which would make the connection look broken.
            ByteBuffer probe = DirectSockets.probe(target.route());
            abandon(socket);
            exchange(socket, new Job(target, probe, Arrival.ofProbe(), new CompletableFuture<>(), false), true);
        } else {
            offer(socket, target);
        }
    }

    /** Returns the socket to connect, unless the job has ended or enough handshakes are in progress. */
    private synchronized @Nullable DirectSocket enqueue(Job job, boolean fresh) throws IOException {
        if (closed || job.response().isDone()) {
            return null;
        }
        waiting.removeIf(other -> other.response().isDone());
        waiting.add(job);
        List<DirectSocket> begun =
                connecting.keySet().stream().filter(one -> job.target().equals(connecting.get(one))).toList();
        long spare = begun.size() - waiting.stream().filter(other -> other.target().equals(job.target())).count();
        if (!fresh && (spare >= 0 || (spare >= -MAX_IN_TURN && job.background() && owesResponse(job.target())))) {
            return null;
        }
        if (spare >= MAX_ABANDONED) {
            close(begun.get(0));
        }
        DirectSocket socket = new DirectSocket();
        connecting.put(socket, job.target());
        return socket;
    }

    /** Whether the node has yet to answer a request whose call has ended. It would not answer a new one sooner. */
    private boolean owesResponse(Target target) {
        return abandoned.keySet().stream().map(busy::get).anyMatch(job -> job != null && job.target().equals(target));
    }

    /** Returns the job that gets the result. */
    private synchronized @Nullable Job endHandshake(DirectSocket socket, Target target) {
        return connecting.remove(socket) == null ? null : nextWaiting(target);
    }

    private @Nullable Job nextWaiting(Target target) {
        waiting.removeIf(job -> job.response().isDone());
        for (int i = 0; i < waiting.size(); i++) {
            if (waiting.get(i).target().equals(target)) {
                return waiting.remove(i);
            }
        }
        return null;
    }

    /** @param onWorker false on the caller's thread, which only closing the connection can wake */
    private void exchange(DirectSocket socket, Job job, boolean onWorker) {
        if (job.response().isDone()) {
            offer(socket, job.target());
            return;
        }
        begin(socket, job, onWorker);
        try {
            Reply reply = socket.exchange(job.request().array(), job.arrival());
            end(socket, job.target());
            job.response().complete(reply);
        } catch (IOException | RuntimeException | Error e) {
            close(socket);
            // An interrupted caller cancels the call next. A failure would start another attempt first.
            if (onWorker || !Thread.currentThread().isInterrupted()) {
                job.response().completeExceptionally(e);
            }
        }
    }

    private synchronized void begin(DirectSocket socket, Job job, boolean onWorker) {
        busy.put(socket, job);
        if (closed) {
            close(socket);
        }
        var unused = job.response().whenComplete((reply, failure) -> {
            if (job.response().isCancelled()) {
                cancelled(socket, job, onWorker);
            }
        });
    }

    /** A late cancellation must not touch a connection that another call has taken. */
    private synchronized void cancelled(DirectSocket socket, Job job, boolean onWorker) {
        if (job.equals(busy.get(socket))) {
            job.arrival().abandon();
            if (onWorker && socket.awaitsReply()) {
                abandon(socket);
            } else {
                close(socket);
            }
        }
    }

    private synchronized void abandon(DirectSocket socket) {
        abandoned.put(socket, System.nanoTime());
        if (abandoned.size() > MAX_ABANDONED) {
            close(abandoned.keySet().iterator().next());
        }
        scheduleSweep();
    }

    private synchronized void end(DirectSocket socket, Target target) {
        if (socket.isReusable() && busy.remove(socket) != null) {
            abandoned.remove(socket);
            offer(socket, target);
        } else {
            close(socket);
        }
    }

    private synchronized void offer(DirectSocket socket, Target target) {
        Job next = nextWaiting(target);
        if (closed) {
            socket.close();
        } else if (next != null) {
            calls.execute(() -> exchange(socket, next, true));
        } else {
            idle.computeIfAbsent(target, key -> new ArrayDeque<>()).addFirst(socket);
            scheduleSweep();
        }
    }

    private @Nullable DirectSocket take(Target target) {
        for (DirectSocket socket = poll(target); socket != null; socket = poll(target)) {
            if (socket.isQuiet()) {
                return socket;
            }
            socket.close();
        }
        return null;
    }

    private synchronized @Nullable DirectSocket poll(Target target) {
        Deque<DirectSocket> sockets = idle.get(target);
        return sockets == null ? null : sockets.pollFirst();
    }

    private void scheduleSweep() {
        if (!sweepScheduled && !(idle.isEmpty() && abandoned.isEmpty())) {
            sweepScheduled = true;
            try {
                Future<?> unused = calls.timer().schedule(this::sweep, SWEEP_NANOS, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The client is closing, which closes the connections.
            }
        }
    }

    private synchronized void sweep() {
        idle.values().forEach(sockets -> closeIdle(sockets, SWEEP_NANOS, 1));
        idle.values().forEach(sockets -> closeIdle(sockets, LAST_IDLE_NANOS, 0));
        idle.values().removeIf(Deque::isEmpty);
        Map.copyOf(abandoned).forEach((socket, sinceNanos) -> {
            if (System.nanoTime() - sinceNanos >= Patience.LIMIT.toNanos()) {
                close(socket);
            }
        });
        sweepScheduled = false;
        scheduleSweep();
    }

    private static void closeIdle(Deque<DirectSocket> sockets, long idleNanos, int kept) {
        while (sockets.size() > kept && sockets.getLast().idleNanos() >= idleNanos) {
            sockets.removeLast().close();
        }
    }

    /** Closes the idle connections that have not answered since then. A firewall may have silenced them. */
    synchronized void distrust(Target target, long sinceNanos) {
        closeIdle(idle.getOrDefault(target, new ArrayDeque<>()), System.nanoTime() - sinceNanos, 0);
    }

    private synchronized void close(DirectSocket socket) {
        connecting.remove(socket);
        Job ended = busy.remove(socket);
        socket.close();
        // A request may have waited for this connection instead of a handshake.
        Job next = abandoned.remove(socket) == null || ended == null ? null : nextWaiting(ended.target());
        if (next != null) {
            sendOnWorker(next, false);
        }
    }

    synchronized void close() {
        closed = true;
        idle.values().forEach(sockets -> closeIdle(sockets, Long.MIN_VALUE, 0));
        connecting.keySet().forEach(DirectSocket::close);
        busy.keySet().forEach(DirectSocket::close);
    }
}
