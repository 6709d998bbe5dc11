package io.canvass.raft.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The link over which one host or region sends. As with TCP, its connections take turns to keep the router's
 * queue full, a single packet waits only for that queue, and a loss delays the rest of its connection.
 */
final class Uplink {
    /** @param loss the fraction of the packets that is lost */
    record Shape(long bytesPerSecond, long queueNanos, double loss) {}

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long RETRANSMIT_NANOS = SECOND_NANOS / 5;
    private static final int PACKET_BYTES = 1500;
    /** Larger turns than packets save events. */
    private static final int TURNS_PER_SECOND = 200;

    private static final class Sending {
        long leftBytes;
        final Runnable passed;

        Sending(long bytes, Runnable passed) {
            this.leftBytes = bytes;
            this.passed = passed;
        }
    }

    private static final class Flow {
        final Deque<Sending> waiting = new ArrayDeque<>();
        long passedNanos;
        int shares = 1;
    }

    private final EventQueue agenda;
    private final RandomGenerator random;
    private final Map<Object, Flow> flows = new HashMap<>();
    private final Deque<Flow> turns = new ArrayDeque<>();
    private Shape shape;
    private long busyUntilNanos;
    private boolean scheduled;

    Uplink(EventQueue agenda, RandomGenerator random, Shape shape) {
        this.agenda = agenda;
        this.random = random;
        this.shape = shape;
    }

    void reshape(Shape other) {
        shape = other;
    }

    /** Other programs on the host upload over this many connections, without end. */
    void congest(int connections) {
        for (int i = 0; i < connections; i++) {
            send(new Flow(), new Sending(Long.MAX_VALUE, () -> {}));
        }
    }

    /** This connection sends as much as several others, as one does whose window has grown first. */
    void favour(Object connection, int shares) {
        flows.computeIfAbsent(connection, _ -> new Flow()).shares = shares;
    }

    /** The bytes that a connection which fills this link keeps in its socket's buffer. */
    long bufferedBytes() {
        return Math.min(4 << 20, 2 * shape.bytesPerSecond() * shape.queueNanos() / SECOND_NANOS);
    }

    void send(Object connection, long bytes, Runnable passed) {
        send(flows.computeIfAbsent(connection, _ -> new Flow()), new Sending(bytes, passed));
    }

    private void send(Flow flow, Sending sending) {
        flow.waiting.addLast(sending);
        if (flow.waiting.size() == 1) {
            // If larger messages skipped the turns, they could keep the queue too full for any turn.
            if (sending.leftBytes <= PACKET_BYTES) {
                takeTurn(flow);
            } else {
                turns.addLast(flow);
            }
            fill();
        }
    }

    private void fill() {
        while (!turns.isEmpty() && busyUntilNanos - agenda.now() <= shape.queueNanos()) {
            takeTurn(turns.removeFirst());
        }
        if (!turns.isEmpty() && !scheduled) {
            scheduled = true;
            agenda.at(busyUntilNanos - shape.queueNanos(), () -> {
                scheduled = false;
                fill();
            });
        }
    }

    private void takeTurn(Flow flow) {
        long turnBytes = flow.shares * Math.max(PACKET_BYTES, shape.bytesPerSecond() / TURNS_PER_SECOND);
        long allowedBytes = turnBytes;
        while (allowedBytes > 0 && !flow.waiting.isEmpty()) {
            Sending first = flow.waiting.getFirst();
            long bytes = Math.min(allowedBytes, first.leftBytes);
            allowedBytes -= bytes;
            first.leftBytes -= bytes;
            busyUntilNanos = Math.max(busyUntilNanos, agenda.now())
                    + (long) (bytes * SECOND_NANOS / (shape.bytesPerSecond() * (1 - shape.loss())));
            if (first.leftBytes == 0) {
                flow.passedNanos = Math.max(flow.passedNanos + 1, busyUntilNanos + retransmitNanos());
                agenda.at(flow.passedNanos, flow.waiting.removeFirst().passed);
            }
        }
        // A connection stands still if a packet and its retransmission are both lost.
        double goesOn = Math.pow(1 - shape.loss() * shape.loss(), (double) turnBytes / PACKET_BYTES);
        if (!flow.waiting.isEmpty() && random.nextDouble() < goesOn) {
            turns.addLast(flow);
        } else if (!flow.waiting.isEmpty()) {
            agenda.in(RETRANSMIT_NANOS, () -> {
                turns.addLast(flow);
                fill();
            });
        }
    }

    /** Later packets reveal a loss within a message. The loss of its last packet takes a timeout, which doubles. */
    private long retransmitNanos() {
        long nanos = 0;
        for (long wait = RETRANSMIT_NANOS; random.nextDouble() < shape.loss(); wait *= 2) {
            nanos += wait + busyUntilNanos - agenda.now();
        }
        return nanos;
    }
}
