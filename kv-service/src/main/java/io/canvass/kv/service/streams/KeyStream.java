package io.canvass.kv.service.streams;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.Waiting;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.watch.Delivery;
import io.canvass.kv.watch.WatchGroup;
import io.canvass.kv.watch.Watcher;

/** Sends the existing keys of a range if the client asked for them, and then its changes. Not thread-safe. */
final class KeyStream implements Waiting {
    /** After this many bytes, a stream lets other streams take their turn. */
    private static final long STEP_BYTES = 64L << 10;
    /**
     * A write that fails after this time was blocked, because the client did not read. A disconnect fails it at once.
     */
    private static final long BLOCKED_NANOS = Duration.ofSeconds(1).toNanos();

    private final WatchGroup group;
    private final Watcher watcher;
    private final GuardedQueries queries;
    private final StreamEvents.OfKeys out;
    private final StreamMonitor monitor;

    /** The first page of existing keys, until it is sent. */
    private Optional<KvQueries.RangePage> first;
    /** The query for the next page of existing keys. Empty once all are sent. */
    private Optional<RangeQuery> unsent;

    /** The existing keys: the query for them, and its first page. */
    record Existing(RangeQuery query, KvQueries.RangePage first) {}

    KeyStream(
            WatchGroup group, Watcher watcher, Optional<Existing> existing, GuardedQueries queries, StreamEvents.OfKeys out,
            StreamMonitor monitor) {
        this.group = group;
        this.watcher = watcher;
        this.first = existing.map(Existing::first);
        this.unsent = existing.map(keys -> keys.query().at(keys.first().revision()));
        this.queries = queries;
        this.out = out;
        this.monitor = monitor;
    }

    @Override
    public Optional<CompletableFuture<?>> advance() throws IOException {
        long beganNanos = monitor.host.nanoTime();
        try {
            return unsent.isPresent() ? sendExisting() : follow();
        } catch (RevisionCompactedException e) {
            out.compacted(e.compactRevision());
            out.flush();
            return Optional.empty();
        } catch (RuntimeException e) {
            return monitor.failed(e);
        } catch (IOException e) {
            if (monitor.host.nanoTime() - beganNanos >= BLOCKED_NANOS) {
                monitor.countLagging();
            }
            throw e;
        }
    }

    private Optional<CompletableFuture<?>> sendExisting() throws IOException {
        if (monitor.mustEnd()) {
            return Optional.empty();
        }
        RangeQuery query = unsent.orElseThrow();
        KvQueries.RangePage page = first.orElseGet(() -> queries.range(query));
        first = Optional.empty();
        for (StoredValue item : page.items()) {
            out.item(item);
        }
        unsent = page.more() ? Optional.of(query.after(page.last().orElseThrow())) : Optional.empty();
        if (unsent.isEmpty()) {
            out.synced(page.revision());
        }
        return monitor.pause();
    }

    private Optional<CompletableFuture<?>> follow() throws IOException {
        for (long bytes = 0; bytes < STEP_BYTES; ) {
            Delivery next = group.poll();
            if (monitor.isRevoked()) {
                return Optional.empty();
            }
            if (next instanceof Delivery.Events events) {
                for (KvQueries.RevisionChanges revision : events.revisions()) {
                    out.change(revision);
                    bytes += WatchGroup.heapOf(revision);
                }
            } else if (next instanceof Delivery.Compacted(Watcher _, long compactRevision)) {
                throw new RevisionCompactedException(group.through(watcher) + 1, compactRevision);
            } else if (next instanceof Delivery.End end) {
                return end(end);
            }
            if (monitor.mustEnd()) {
                return Optional.empty();
            }
            monitor.sendProgressIfDue(group.through(watcher));
            if (!(next instanceof Delivery.Events)) {
                return next instanceof Delivery.Idle ? monitor.sleep() : monitor.pause();
            }
        }
        return monitor.pause();
    }

    private Optional<CompletableFuture<?>> end(Delivery.End end) throws IOException {
        switch (end) {
            case COMPACTED -> out.compacted(queries.compactRevision());
            case REVOKED -> out.goodbye(StreamEvents.Goodbye.REVOKED);
            case SHUTDOWN, DAMAGED -> monitor.goodbye(end);
        }
        out.flush();
        return Optional.empty();
    }
}
