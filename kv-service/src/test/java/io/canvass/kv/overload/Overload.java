package io.canvass.kv.overload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import javax.net.ssl.TrustManager;

import io.canvass.kv.api.Wire;
import io.canvass.kv.overload.Attempt.Kind;
import io.canvass.kv.overload.Link.Protocol;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;

import static org.awaitility.Awaitility.await;

/**
 * Offers a cluster twice as many clients as each budget allows, over TLS. The seed fixes each client's requests and pauses,
 * but not how they interleave.
 */
public final class Overload {
    public static final String WRITTEN = Attempts.WRITTEN;
    public static final int QUEUES = Attempts.QUEUES;
    public static final int WATCHED_PREFIXES = Attempts.WATCHED_PREFIXES;

    private static final int EXCESS = 2;
    private static final int UNREAD_WATCHES = 32;
    /** Waiting clients pause for up to this long before each attempt. */
    private static final long ARRIVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** The other clients of one budget and node send at the same moment, so that they exceed their budget. */
    private static final long WAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The clients join over this time, or a third of the run. Nodes that have just started need the cores for their compilers. */
    private static final long RISE_NANOS = TimeUnit.SECONDS.toNanos(45);

    private static final long LONGEST_EXTENSION_NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("canvass.overload.extension", 240));

    private static final int KEPT_BYTES = 64 << 10;
    /** Beyond this queue for a connection, waiting clients try again later. */
    private static final int MOST_OPENING = 32;

    /** The ports of one node. */
    public record Node(int httpPort, int etcdPort) {}

    private final Random seeds;
    private final Attempts attempts;
    private final Outcomes outcomes = new Outcomes();
    private final TrustManager trust;
    private final Map<String, Link> links = new HashMap<>();
    private final EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final List<Client> clients = new ArrayList<>();
    // Only the loop's thread uses the fields below.
    private final Set<Call> open = new HashSet<>();
    private long originNanos;
    private boolean extended;
    private boolean over;

    /**
     * @param nodes the first one also gets all waiting and idle clients
     * @param http a client of the first node
     * @param capacity returns a node's limit, by the label of {@code kv_capacity}
     */
    public Overload(List<Node> nodes, Wire http, String token, TrustManager trust, ToLongFunction<String> capacity, long seed)
            throws IOException {
        seeds = new Random(seed);
        attempts = new Attempts(http, token);
        this.trust = trust;
        Node first = nodes.getFirst();
        long connections = EXCESS * capacity.applyAsLong("connections");
        add(Kind.SILENT, first.httpPort(), Protocol.TCP, connections * 15 / 16);
        add(Kind.HALF_SENT, first.httpPort(), Protocol.HTTP1, connections / 16);
        share(first, UNREAD_WATCHES, Kind.UNREAD_WATCH);
        share(first, EXCESS * capacity.applyAsLong("watches"), Kind.WATCH, Kind.LONG_POLL, Kind.ETCD_WATCH);
        share(first, EXCESS * capacity.applyAsLong("waiters"), Kind.LOCK_WAIT, Kind.ELECTION_WAIT);
        long bodies = Math.ceilDiv(EXCESS * capacity.applyAsLong("body_bytes"), Attempts.LARGE_BYTES);
        long results = Math.ceilDiv(EXCESS * capacity.applyAsLong("result_bytes"), Attempts.LARGE_BYTES);
        for (Node node : nodes) {
            share(node, bodies, Kind.LARGE_VALUE, Kind.LARGE_TRANSACTION, Kind.BATCH, Kind.ETCD_LARGE_VALUE);
            share(node, results, Kind.LARGE_READ, Kind.ETCD_LARGE_READ);
            share(node, Math.ceilDiv(results, Attempts.READS_PER_RESULT), Kind.LARGE_RESULT);
            share(node, EXCESS * capacity.applyAsLong("active_requests"), Kind.SMALL_TRANSACTION, Kind.ETCD_SMALL_VALUE);
        }
    }

    /** Divides the clients of one budget among these kinds and their protocols. They send in the same wave. */
    private void share(Node node, long count, Kind... kinds) throws IOException {
        int from = clients.size();
        for (Kind kind : kinds) {
            if (kind.isEtcd()) {
                add(kind, node.etcdPort(), Protocol.GRPC, Math.ceilDiv(count, kinds.length));
            } else {
                add(kind, node.httpPort(), Protocol.HTTP1, Math.ceilDiv(count, 2 * kinds.length));
                add(kind, node.httpPort(), Protocol.HTTP2, Math.ceilDiv(count, 2 * kinds.length));
            }
        }
        long waveNanos = seeds.nextLong(WAVE_NANOS);
        clients.subList(from, clients.size()).forEach(client -> client.waveNanos = waveNanos);
    }

    private void add(Kind kind, int port, Protocol protocol, long count) throws IOException {
        // Behind the many watches, lock waiters would get too few connections to reach their limit.
        boolean ownPool = protocol == Protocol.HTTP1 && (kind == Kind.LOCK_WAIT || kind == Kind.ELECTION_WAIT);
        String name = List.of(protocol, port, kind.waits(), kind.isIdle(), ownPool).toString();
        Link link = links.get(name);
        if (link == null) {
            link = new Link(loop, port, protocol, trust);
            links.put(name, link);
        }
        for (long i = 0; i < count; i++) {
            clients.add(new Client(kind, link, new Random(seeds.nextLong())));
        }
    }

    /**
     * Runs the clients for this long, and on a slow machine until the outcomes are enough. Then disconnects those that wait, and
     * lets the others finish.
     */
    public Outcomes run(Duration time, Predicate<Outcomes> enough) throws InterruptedException {
        try {
            loop.execute(() -> {
                originNanos = System.nanoTime();
                clients.forEach(client -> client.join(Math.max(RISE_NANOS, time.toNanos() / 3)));
            });
            Thread.sleep(time);
            loop.execute(() -> extended = true);
            awaitOnLoop(() -> enough.test(outcomes) || now() > time.toNanos() + LONGEST_EXTENSION_NANOS);
            loop.execute(() -> {
                over = true;
                List.copyOf(open).stream().filter(call -> call.client.kind.waits()).forEach(Call::close);
            });
            awaitOnLoop(open::isEmpty);
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.MINUTES).awaitUninterruptibly(2, TimeUnit.MINUTES);
        }
        return outcomes;
    }

    private void awaitOnLoop(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(6)).until(() -> loop.submit(condition).get());
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    private final class Client {
        private final Kind kind;
        private final Link link;
        private final Random random;
        private long waveNanos;

        Client(Kind kind, Link link, Random random) {
            this.kind = kind;
            this.link = link;
            this.random = random;
        }

        void begin() {
            // A slow node that is busy with other clients refuses the waiting ones before they reach their own limits.
            boolean done = kind.isIdle() || (!kind.waits() && outcomes.wasServedOnEachProtocol(kind));
            if (over || (extended && done)) {
                return;
            }
            if (kind.waits() && link.opening >= MOST_OPENING) {
                again();
                return;
            }
            new Call(this, attempts.next(kind, random)).connect();
        }

        void join(long riseNanos) {
            var _ = loop.schedule(kind.waits() ? this::begin : this::again, random.nextLong(riseNanos), TimeUnit.NANOSECONDS);
        }

        void again() {
            long pause = kind.waits() ? random.nextLong(ARRIVAL_NANOS) : WAVE_NANOS - Math.floorMod(now() - waveNanos, WAVE_NANOS);
            var _ = loop.schedule(this::begin, pause, TimeUnit.NANOSECONDS);
        }
    }

    /** One attempt in progress. */
    private final class Call {
        private final Client client;
        private final Attempt attempt;
        private final Response response;
        private final Future<Channel> channel;
        private Future<?> patience;
        private boolean http2;
        private boolean reusable;

        Call(Client client, Attempt attempt) {
            this.client = client;
            this.attempt = attempt;
            response = new Response(client.kind.waits() ? KEPT_BYTES / 32 : KEPT_BYTES, this::end);
            channel = client.link.open();
            patience = loop.schedule(this::leave, attempt.patience().toNanos(), TimeUnit.NANOSECONDS);
        }

        void connect() {
            client.link.opening++;
            open.add(this);
            var _ = channel.addListener(_ -> {
                client.link.opening--;
                if (channel.isSuccess() && channel.getNow().isActive() && open.contains(this)) {
                    send(channel.getNow());
                } else if (close()) {
                    outcomes.recordUnsent(client.kind);
                    client.again();
                }
            });
        }

        private void send(Channel out) {
            out.config().setAutoRead(client.kind != Kind.UNREAD_WATCH);
            if (client.kind == Kind.HALF_SENT) {
                var _ = out.writeAndFlush(Unpooled.copiedBuffer("GET /v1/kv/polled HTTP/1.1\r\nHo", StandardCharsets.US_ASCII));
            }
            http2 = out.parent() != null;
            if (!Link.isReused(out)) {
                out.pipeline().addLast(http2 ? new Http2StreamFrameToHttpObjectCodec(false) : new HttpClientCodec());
            }
            out.pipeline().addLast(response);
            if (!client.kind.isIdle()) {
                var _ = out.writeAndFlush(attempt.request()).addListener(response::sent);
            }
        }

        /** A watch stays only briefly, so it gets more time if its response has not begun. */
        private void leave() {
            if ((client.kind == Kind.WATCH || client.kind == Kind.ETCD_WATCH) && response.status == 0) {
                patience = loop.schedule(() -> end(Response.GAVE_UP), Attempts.ANSWER.toNanos(), TimeUnit.NANOSECONDS);
            } else {
                end(Response.GAVE_UP);
            }
        }

        private void end(String why) {
            reusable = !http2 && why.equals(Response.COMPLETE) && response.leavesConnectionUsable();
            boolean stale = why.equals(Response.CLOSED) && response.status == 0 && Link.isReused(channel.getNow());
            if (close()) {
                outcomes.record(attempt, http2 ? Protocol.HTTP2 : Protocol.HTTP1, response, stale ? Response.CLOSED_WHILE_IDLE : why);
                client.again();
            }
        }

        /** Returns false if it was closed before. */
        private boolean close() {
            boolean wasOpen = open.remove(this);
            // Ended calls would fill the heap, and its collections would count as slow responses.
            patience.cancel(false);
            if (wasOpen && reusable) {
                channel.getNow().pipeline().remove(response);
                loop.execute(() -> client.link.reuse(channel.getNow()));
            } else if (channel.isSuccess() && channel.getNow().isOpen()) {
                // Later, so that a stream whose last frame is being read is not reset.
                loop.execute(() -> {
                    var _ = channel.getNow().close();
                });
            }
            return wasOpen;
        }
    }
}
