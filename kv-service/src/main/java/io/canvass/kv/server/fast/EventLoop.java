package io.canvass.kv.server.fast;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

import io.canvass.kv.http.request.PendingReply;
import io.canvass.kv.http.request.ReadGroup;
import jakarta.servlet.ServletContext;

/**
 * One thread that serves lent connections. Each turn reads all waiting requests, starts them together, and sends the responses
 * that are ready. Other threads may call only {@link #borrow}, {@link #execute} and {@link #stop}.
 */
final class EventLoop implements Runnable {
    private static final long SWEEP_MILLIS = 100;

    private final PendingReply.Handler routes;
    private final ServletContext context;
    private final LongAdder requests;
    private final Selector selector;
    private final Queue<Runnable> arrivals = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private final Set<LentConnection> connections = new HashSet<>();
    private final List<LentConnection> readable = new ArrayList<>();
    private final List<LentConnection> received = new ArrayList<>();
    private ReadGroup reads = new ReadGroup();
    private long sweptNanos = System.nanoTime();
    private volatile boolean stopping;

    EventLoop(PendingReply.Handler routes, ServletContext context, LongAdder requests) {
        this.routes = routes;
        this.context = context;
        this.requests = requests;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @return false if the loop is stopping */
    synchronized boolean borrow(LentSocket socket, LentSocket.Input input) {
        if (stopping) {
            return false;
        }
        arrivals.add(() -> register(socket, input));
        wake();
        return true;
    }

    void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    /** Completes when every started request is answered and every connection is back with Tomcat. */
    synchronized CompletableFuture<?> stop() {
        stopping = true;
        execute(() -> {});
        return stopped;
    }

    private void wake() {
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    @Override
    public void run() {
        try (selector) {
            while (!(stopping && arrivals.isEmpty() && connections.isEmpty())) {
                turn();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            // After an unexpected failure, this leaves new requests to Tomcat.
            stopping = true;
            stopped.complete(true);
        }
    }

    private void turn() throws IOException {
        select();
        // Register first: a returning connection's cancelled key is removed only by a select.
        drain(arrivals);
        readable.forEach(connection -> connection.run(connection::readable));
        readable.clear();
        if (!received.isEmpty()) {
            requests.add(received.size());
            received.forEach(connection -> connection.run(() -> connection.begin(routes)));
            received.clear();
            reads = new ReadGroup();
        }
        drain(tasks);
        sweep();
    }

    private void select() throws IOException {
        asleep.set(true);
        if (tasks.isEmpty() && arrivals.isEmpty() && received.isEmpty()) {
            selector.select(this::selected, connections.isEmpty() ? 0 : SWEEP_MILLIS);
        } else {
            asleep.set(false);
            selector.selectNow(this::selected);
        }
        asleep.set(false);
    }

    private void selected(SelectionKey key) {
        readable.add((LentConnection) key.attachment());
    }

    private static void drain(Queue<Runnable> queue) {
        for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
            task.run();
        }
    }

    private void register(LentSocket socket, LentSocket.Input input) {
        SelectionKey key;
        try {
            key = socket.channel().register(selector, SelectionKey.OP_READ);
        } catch (IOException | RuntimeException _) {
            // Tomcat has closed the connection meanwhile.
            socket.close();
            return;
        }
        LentConnection connection = new LentConnection(this, socket, key);
        key.attach(connection);
        connections.add(connection);
        connection.run(() -> connection.received(input));
    }

    /** Takes the socket's request. It starts once all sockets of this turn are read. */
    LoopRequest enqueue(LentConnection connection, LentSocket socket) throws IOException {
        LoopRequest request = socket.take(context);
        reads.add(request);
        received.add(connection);
        return request;
    }

    void remove(LentConnection connection) {
        connections.remove(connection);
    }

    private void sweep() {
        long now = System.nanoTime();
        if (stopping || now - sweptNanos >= TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS)) {
            sweptNanos = now;
            List.copyOf(connections).forEach(connection -> connection.giveBackIfIdle(now, stopping));
        }
    }
}
