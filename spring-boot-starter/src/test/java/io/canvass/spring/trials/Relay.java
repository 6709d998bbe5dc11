package io.canvass.spring.trials;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** One URL on loopback in front of several nodes, like a load balancer that gives each connection to the next node. Thread-safe. */
public final class Relay implements AutoCloseable {
    private final ServerSocket server;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        return thread;
    });
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private volatile List<Integer> targets;
    private volatile boolean refusing;
    private volatile boolean silencing;
    private volatile long delayMillis;
    private volatile Consumer<String> tap = sent -> {};

    private Relay(String... urls) throws IOException {
        server = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
        targets = ports(urls);
    }

    public static Relay to(String... urls) {
        try {
            Relay relay = new Relay(urls);
            relay.threads.execute(relay::accept);
            return relay;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Integer> ports(String... urls) {
        return Stream.of(urls).map(url -> URI.create(url).getPort()).toList();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** The number of connections so far. */
    public int accepted() {
        return accepted.get();
    }

    /** Shows the listener whatever clients send, as it arrives, even on a silent connection. */
    public Relay tap(Consumer<String> listener) {
        tap = listener;
        return this;
    }

    /** Closes the open connections. New ones work. */
    public Relay drop() {
        links.forEach(Link::close);
        return this;
    }

    /** Closes the open connections, and each new one until {@link #heal}. */
    public Relay refuse() {
        refusing = true;
        return drop();
    }

    /** The open connections never pass on anything again, not even their end. New ones work. */
    public Relay silence() {
        links.forEach(link -> link.silent = true);
        return this;
    }

    /** Like {@link #silence}, also for each new connection until {@link #heal}. */
    public Relay silenceAll() {
        silencing = true;
        return silence();
    }

    /** The open connections pass on requests, but never again a response. New ones work. */
    public Relay loseResponses() {
        links.forEach(link -> link.deaf = true);
        return this;
    }

    /** Until {@link #heal}, everything is passed on this much later, even if its sender has left by then. */
    public Relay delay(Duration time) {
        delayMillis = time.toMillis();
        return this;
    }

    /** Closes the open connections, and gives new ones to these nodes. */
    public Relay redirect(String... urls) {
        targets = ports(urls);
        return drop();
    }

    /** New connections work again. Silent connections stay silent. */
    public Relay heal() {
        refusing = false;
        silencing = false;
        delayMillis = 0;
        return this;
    }

    /** Injects one random fault, which may last until {@link #heal}, and returns its name. */
    public String disturb(Random random) {
        List<String> faults = List.of("drop", "refuse", "silence", "silenceAll", "loseResponses", "delay");
        String fault = faults.get(random.nextInt(faults.size()));
        switch (fault) {
            case "drop" -> drop();
            case "refuse" -> refuse();
            case "silence" -> silence();
            case "silenceAll" -> silenceAll();
            case "loseResponses" -> loseResponses();
            default -> delay(Duration.ofMillis(random.nextInt(20, 1500)));
        }
        return fault;
    }

    private void accept() {
        try {
            while (true) {
                Link link = new Link(server.accept());
                int turn = accepted.getAndIncrement();
                // Added first, so that a fault that begins now cannot miss it.
                links.add(link);
                threads.execute(() -> link.open(turn));
            }
        } catch (IOException | RejectedExecutionException e) {
            drop();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        drop();
    }

    /** A client's connection, and the one to its node. */
    private final class Link {
        private final Socket client;
        private final Socket node = new Socket();
        private volatile boolean silent;
        private volatile boolean deaf;

        Link(Socket client) {
            this.client = client;
        }

        void open(int turn) {
            if (silencing) {
                silent = true;
            }
            try {
                if (!refusing) {
                    List<Integer> ports = targets;
                    client.setTcpNoDelay(true);
                    node.setTcpNoDelay(true);
                    node.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(turn % ports.size())));
                    threads.execute(this::passResponses);
                    passRequests();
                }
            } catch (IOException | InterruptedException | RejectedExecutionException e) {
                // The connection has ended.
            }
            closeQuietly(client);
            // A node does not notice the end of a silent connection. It closes the connection when that has been idle.
            if (!silent || !node.isConnected()) {
                close();
            }
        }

        private void passRequests() throws IOException, InterruptedException {
            byte[] buffer = new byte[16_384];
            for (int length; (length = client.getInputStream().read(buffer)) >= 0; ) {
                tap.accept(new String(buffer, 0, length, ISO_8859_1));
                Thread.sleep(delayMillis);
                if (!silent) {
                    node.getOutputStream().write(buffer, 0, length);
                }
            }
        }

        private void passResponses() {
            byte[] buffer = new byte[16_384];
            try {
                for (int length; (length = node.getInputStream().read(buffer)) >= 0; ) {
                    Thread.sleep(delayMillis);
                    if (!silent && !deaf) {
                        client.getOutputStream().write(buffer, 0, length);
                    } else if (client.isClosed()) {
                        break;
                    }
                }
            } catch (IOException | InterruptedException e) {
                // The connection has ended.
            }
            if (client.isClosed() || !(silent || deaf)) {
                close();
            }
        }

        void close() {
            closeQuietly(client);
            closeQuietly(node);
            links.remove(this);
        }

        private static void closeQuietly(Socket socket) {
            try {
                socket.close();
            } catch (IOException e) {
                // It is closed.
            }
        }
    }
}
