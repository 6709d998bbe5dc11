package io.canvass.kv.overload;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import io.canvass.kv.api.Wire;
import io.canvass.kv.overload.Attempt.Kind;

/**
 * Offers a cluster twice as many clients of each kind as its limits allow. The seed fixes each client's requests and pauses,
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
    /** The other clients of one kind and node send at the same moment, so that they exceed their budget. */
    private static final long WAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long LONGEST_EXTENSION_NANOS = TimeUnit.MINUTES.toNanos(4);

    private static final int KEPT_BYTES = 64 << 10;
    /** The generator has a limit on open files too. */
    private static final int MOST_CONNECTING = 512;
    /** Idle clients are the most, and would keep the others from reaching their limits. */
    private static final int MOST_CONNECTING_FOR_IDLE = MOST_CONNECTING / 4;

    private record Timer(long atNanos, long serial, Runnable task) {}

    private final Random seeds;
    private final Attempts attempts;
    private final Outcomes outcomes = new Outcomes();
    private final TreeSet<Timer> timers = new TreeSet<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::serial));
    private final ByteBuffer input = ByteBuffer.allocateDirect(256 << 10);
    private final Selector selector = Selector.open();
    private final long originNanos = System.nanoTime();
    private long timersSet;
    private boolean extended;
    private boolean over;
    private int connecting;
    private int unanswered;

    /**
     * @param ports the nodes' ports; the first node also gets all waiting and idle clients
     * @param capacity returns a node's limit, by the label of {@code kv_capacity}
     */
    public Overload(List<Integer> ports, ToLongFunction<String> capacity, long seed) throws IOException {
        seeds = new Random(seed);
        int first = ports.getFirst();
        attempts = new Attempts(new Wire(first));
        long watches = EXCESS * capacity.applyAsLong("watches");
        long waiters = EXCESS * capacity.applyAsLong("waiters");
        add(Kind.UNREAD_WATCH, first, UNREAD_WATCHES);
        add(Kind.WATCH, first, watches / 2);
        add(Kind.LONG_POLL, first, watches / 2);
        add(Kind.LOCK_WAIT, first, waiters / 2);
        add(Kind.ELECTION_WAIT, first, waiters / 2);
        add(Kind.IDLE, first, EXCESS * capacity.applyAsLong("connections"));
        long bodies = Math.ceilDiv(EXCESS * capacity.applyAsLong("body_bytes"), Attempts.LARGE_BYTES);
        long results = Math.ceilDiv(EXCESS * capacity.applyAsLong("result_bytes"), Attempts.LARGE_BYTES);
        for (int port : ports) {
            add(Kind.LARGE_VALUE, port, bodies);
            add(Kind.LARGE_TRANSACTION, port, bodies);
            add(Kind.BATCH, port, bodies);
            add(Kind.LARGE_READ, port, results);
            add(Kind.LARGE_RESULT, port, Math.ceilDiv(results, Attempts.READS_PER_RESULT));
            add(Kind.SMALL_TRANSACTION, port, EXCESS * capacity.applyAsLong("active_requests"));
        }
    }

    private void add(Kind kind, int port, long count) {
        long waveNanos = seeds.nextLong(WAVE_NANOS);
        for (long i = 0; i < count; i++) {
            Client client = new Client(kind, port, new Random(seeds.nextLong()), waveNanos);
            long spread = kind == Kind.UNREAD_WATCH ? 1 : ARRIVAL_NANOS;
            schedule(kind.waits() ? seeds.nextLong(spread) : waveNanos, client::begin);
        }
    }

    /**
     * Runs the clients for this long, and on a slow machine until the outcomes are enough. Then disconnects those that wait, and
     * lets the others finish.
     */
    public Outcomes run(Duration time, Predicate<Outcomes> enough) throws IOException {
        long endNanos = now() + time.toNanos();
        try (selector) {
            while (now() < endNanos) {
                turn();
            }
            extended = true;
            while (!enough.test(outcomes) && now() < endNanos + LONGEST_EXTENSION_NANOS) {
                turn();
            }
            over = true;
            for (SelectionKey key : new ArrayList<>(selector.keys())) {
                ((Call) key.attachment()).leaveIfWaiting();
            }
            while (unanswered > 0) {
                turn();
            }
        }
        return outcomes;
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    private Timer schedule(long atNanos, Runnable task) {
        Timer timer = new Timer(atNanos, timersSet++, task);
        timers.add(timer);
        return timer;
    }

    private void turn() throws IOException {
        selector.select(key -> ((Call) key.attachment()).ready(key), 5);
        long now = now();
        while (!timers.isEmpty() && timers.first().atNanos() <= now) {
            timers.removeFirst().task().run();
        }
    }

    private final class Client {
        private final Kind kind;
        private final int port;
        private final Random random;
        private final long waveNanos;

        Client(Kind kind, int port, Random random, long waveNanos) {
            this.kind = kind;
            this.port = port;
            this.random = random;
            this.waveNanos = waveNanos;
        }

        void begin() {
            // A slow node that is busy with idle clients refuses the others before they reach their own limits.
            if (over || (extended && kind == Kind.IDLE)) {
                return;
            }
            if (kind.waits() && connecting >= (kind == Kind.IDLE ? MOST_CONNECTING_FOR_IDLE : MOST_CONNECTING)) {
                again();
                return;
            }
            new Call(this, attempts.next(kind, port, random)).connect();
        }

        void again() {
            long now = now();
            long at = kind.waits() ? now + random.nextLong(ARRIVAL_NANOS) : now + WAVE_NANOS - Math.floorMod(now - waveNanos, WAVE_NANOS);
            schedule(at, this::begin);
        }
    }

    /** One attempt in progress. */
    private final class Call {
        private final Client client;
        private final Attempt attempt;
        private final ByteBuffer[] request;
        private final ByteArrayOutputStream start = new ByteArrayOutputStream(0);
        private final SocketChannel channel;
        private Timer patience;
        private boolean connected;
        private boolean ended;

        Call(Client client, Attempt attempt) {
            this.client = client;
            this.attempt = attempt;
            this.request = attempt.request().toArray(ByteBuffer[]::new);
            try {
                channel = SocketChannel.open();
            } catch (IOException e) {
                throw new AssertionError("The test needs a limit of 16384 open files", e);
            }
            patience = schedule(now() + attempt.patience().toNanos(), this::leave);
        }

        void connect() {
            connecting++;
            unanswered++;
            try {
                channel.configureBlocking(false);
                SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT, this);
                channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), attempt.port()));
                ready(key);
            } catch (IOException e) {
                end(e.toString());
            }
        }

        void ready(SelectionKey key) {
            try {
                if (ended || !channel.finishConnect()) {
                    return;
                }
                connecting -= connected ? 0 : 1;
                connected = true;
                if (isSending()) {
                    channel.write(request);
                }
                boolean reads = attempt.kind() != Kind.UNREAD_WATCH;
                key.interestOps((isSending() ? SelectionKey.OP_WRITE : 0) | (reads ? SelectionKey.OP_READ : 0));
                if (reads && key.isReadable()) {
                    read();
                }
            } catch (IOException e) {
                end(e.toString());
            }
        }

        private boolean isSending() {
            return request.length > 0 && request[request.length - 1].hasRemaining();
        }

        private void read() throws IOException {
            int read = channel.read(input.clear());
            if (read < 0) {
                end("");
                return;
            }
            byte[] kept = new byte[Math.min(read, (attempt.kind().waits() ? KEPT_BYTES / 32 : KEPT_BYTES) - start.size())];
            input.get(0, kept);
            start.writeBytes(kept);
        }

        /** A watch stays only briefly, so it gets more time if its response has not begun. */
        private void leave() {
            if (attempt.kind() == Kind.WATCH && start.size() == 0) {
                patience = schedule(now() + Attempts.ANSWER.toNanos(), () -> end(Outcomes.GAVE_UP));
            } else {
                end(Outcomes.GAVE_UP);
            }
        }

        void leaveIfWaiting() {
            if (attempt.kind().waits()) {
                close();
            }
        }

        private void end(String why) {
            if (close()) {
                outcomes.record(attempt, start.toByteArray(), why);
                client.again();
            }
        }

        /** Returns false if it was closed before. */
        private boolean close() {
            if (ended) {
                return false;
            }
            ended = true;
            // Ended calls would fill the heap, and its collections would count as slow responses.
            timers.remove(patience);
            unanswered--;
            connecting -= connected ? 0 : 1;
            try {
                channel.close();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return true;
        }
    }
}
