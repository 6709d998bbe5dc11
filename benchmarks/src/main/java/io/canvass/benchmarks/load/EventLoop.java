package io.canvass.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;

/**
 * Runs many connections on one thread, each in a closed loop. A connection backs off after a failed request,
 * so that a server that rejects every request is not flooded.
 */
final class EventLoop implements Callable<Tally> {
    private static final long BACKOFF_NANOS = 20_000_000;
    private static final long SWEEP_NANOS = 100_000_000;
    private static final int SCRATCH_BYTES = 64 * 1024;

    private final LoadOptions options;
    private final Schedule schedule;
    private final List<Connection> connections;
    private final IntSupplier keys;
    private final Tally tally = new Tally();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(SCRATCH_BYTES);
    /** Ordered by end time, because all backoffs have the same length. */
    private final ArrayDeque<Backoff> backoffs = new ArrayDeque<>();

    private final Selector selector;
    private final long timeoutNanos;
    private int active;

    /** @param keys supplies the next key, or a negative number after the last one */
    EventLoop(LoadOptions options, Schedule schedule, List<Connection> connections, IntSupplier keys)
            throws IOException {
        this.options = options;
        this.schedule = schedule;
        this.connections = List.copyOf(connections);
        this.keys = keys;
        this.selector = Selector.open();
        this.timeoutNanos = options.timeoutSeconds() * 1_000_000_000L;
    }

    /** Runs until the schedule ends and every request has completed or timed out. */
    @Override
    public Tally call() throws IOException {
        active = connections.size();
        long now = System.nanoTime();
        for (Connection connection : connections) {
            proceed(connection, now);
        }
        long nextSweep = now + SWEEP_NANOS;
        while (active > 0) {
            selector.select(this::ready, waitMillis(now, nextSweep));
            now = System.nanoTime();
            endBackoffs(now);
            if (now - nextSweep >= 0) {
                sweep(now);
                nextSweep = now + SWEEP_NANOS;
            }
        }
        selector.close();
        return tally;
    }

    private long waitMillis(long now, long nextSweep) {
        Backoff first = backoffs.peekFirst();
        long until = first == null ? nextSweep : Math.min(nextSweep, first.endNanos());
        return Math.max(1, (until - now) / 1_000_000);
    }

    private void ready(SelectionKey selection) {
        Connection connection = (Connection) selection.attachment();
        try {
            if (selection.isConnectable()) {
                connection.finishConnect();
                proceed(connection, System.nanoTime());
                return;
            }
            if (selection.isReadable() && connection.read(scratch)) {
                complete(connection);
                return;
            }
            if (selection.isValid() && selection.isWritable()) {
                connection.write();
            }
        } catch (MalformedResponseException e) {
            lost(connection, "not an HTTP response");
        } catch (IOException e) {
            lost(connection, connection.isConnecting() ? "cannot connect" : "connection lost");
        }
    }

    private void complete(Connection connection) {
        long now = System.nanoTime();
        ResponseParser response = connection.response();
        int status = response.status();
        boolean success = status >= 200 && status < 300;
        // etcd returns 200 for a missing key, which must not count as a fast read.
        boolean whole = switch (options.op()) {
            case GET -> response.bodyBytes() >= options.payloadBytes();
            case PAGE -> response.marks() == LoadOptions.PAGE_KEYS && response.bodyBytes() >= (long) LoadOptions.PAGE_KEYS * options.payloadBytes();
            default -> true;
        };
        // A batch returns 200 even if some writes fail, so check the status of each line.
        boolean allDone = options.batch() == 1 || response.marks() == options.batch();
        connection.finishRequest();
        if (success && whole && allDone) {
            tally.answered(schedule, connection.sinceNanos(), now);
            connection.forgetKey();
            proceed(connection, now);
        } else {
            failed(connection, !success ? "status " + status : whole ? "batch partly failed" : "value missing or short", now);
        }
    }

    private void lost(Connection connection, String why) {
        connection.close();
        failed(connection, why, System.nanoTime());
    }

    private void failed(Connection connection, String why, long now) {
        if (schedule.isMeasured(connection.sinceNanos()) || schedule.isMeasured(now)) {
            tally.failed(why);
        }
        if (options.op() != LoadOptions.Op.FILL) {
            connection.forgetKey();
        }
        backoffs.addLast(new Backoff(connection, now + BACKOFF_NANOS));
    }

    private void endBackoffs(long now) {
        Backoff first = backoffs.peekFirst();
        while (first != null && now - first.endNanos() >= 0) {
            backoffs.removeFirst();
            proceed(first.connection(), now);
            first = backoffs.peekFirst();
        }
    }

    /** Takes the next step on an idle connection: connect, send, or end. */
    private void proceed(Connection connection, long now) {
        if (schedule.isOver(now)) {
            end(connection);
            return;
        }
        try {
            int key = connection.key() == Connection.NO_KEY ? keys.getAsInt() : connection.key();
            if (key < 0) {
                end(connection);
            } else if (connection.isOpen()) {
                connection.send(key, keys, now);
            } else {
                connection.connect(selector, key, now);
            }
        } catch (IOException e) {
            lost(connection, connection.isConnecting() ? "cannot connect" : "connection lost");
        }
    }

    private void end(Connection connection) {
        connection.close();
        active--;
    }

    private void sweep(long now) {
        for (Connection connection : connections) {
            if (connection.isWaiting() && now - connection.sinceNanos() > timeoutNanos) {
                lost(connection, "no answer in " + options.timeoutSeconds() + " s");
            }
        }
    }

    private record Backoff(Connection connection, long endNanos) {}

    /** The measured interval, in {@link System#nanoTime()}. The end is exclusive. */
    record Schedule(long fromNanos, long toNanos) {
        boolean isMeasured(long now) {
            return now - fromNanos >= 0 && now - toNanos < 0;
        }

        boolean isOver(long now) {
            return now - toNanos >= 0;
        }
    }
}
