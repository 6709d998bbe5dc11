package io.canvass.kv.node.service.streams;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.streams.StreamMonitor.Step;
import io.canvass.kv.node.watch.ChangeSignal;
import io.canvass.kv.node.watch.WatchFilter;
import io.canvass.kv.store.KvQueries;

/**
 * Sends the state of a lock or election, first immediately and then after each change. A slow client skips to the newest
 * state, so nothing is buffered for it. Not thread-safe.
 */
final class QueueStream implements StreamMonitor.Source {
    /** Maximum number of waiters listed in an event. */
    private static final int SHOWN = 100;

    private final WatchFilter.Queue queue;
    private final ChangeSignal signal;
    private final GuardedQueries queries;
    private final StreamEvents.OfQueue out;
    private final StreamMonitor monitor;

    private boolean changed = true;
    /**
     * The tokens and leases in the last event. The whole event can have 100 KiB, which an idle stream must not keep.
     */
    private ByteString shown = ByteString.EMPTY;
    private long shownRevision;

    QueueStream(
            WatchFilter.Queue queue, ChangeSignal signal, GuardedQueries queries, StreamEvents.OfQueue out, StreamMonitor monitor) {
        this.queue = queue;
        this.signal = signal;
        this.queries = queries;
        this.out = out;
        this.monitor = monitor;
    }

    @Override
    public StreamEvents out() {
        return out;
    }

    @Override
    public void sendProgress(boolean behind) throws IOException {
        out.progress(shownRevision, behind);
    }

    @Override
    public Step step() throws IOException {
        changed |= signal.poll();
        if (changed && monitor.isRevoked()) {
            return Step.END;
        }
        if (signal.end().isPresent()) {
            return monitor.goodbye(signal.end().get());
        }
        if (changed) {
            show(queries.lock(queue.space(), queue.name(), SHOWN));
            changed = false;
        }
        return Step.IDLE;
    }

    private void show(KvQueries.LockQueue now) throws IOException {
        ByteString numbers = numbersOf(now);
        if (!numbers.equals(shown)) {
            shown = numbers;
            shownRevision = now.revision();
            out.state(now);
        }
    }

    /** Ignores the revision. A token determines its owner, so tokens and leases describe the whole queue. */
    private static ByteString numbersOf(KvQueries.LockQueue state) {
        ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES * (3 + 2 * state.waiting().size())).putLong(state.waiters());
        Stream.concat(state.holder().stream(), state.waiting().stream())
                .forEach(ticket -> numbers.putLong(ticket.getToken()).putLong(ticket.getLease()));
        return ByteString.copyFrom(numbers.array());
    }
}
