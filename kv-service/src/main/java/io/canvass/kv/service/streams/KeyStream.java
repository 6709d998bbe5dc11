package io.canvass.kv.service.streams;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.Refusal;
import io.canvass.kv.service.Waiting;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.kv.watch.Watch;
import io.canvass.kv.watch.WatchEnd;
import io.canvass.kv.watch.WatchResult;

/** Sends the existing keys of a range if the client asked for them, and then its changes. Not thread-safe. */
final class KeyStream implements Waiting {
    /** After this many polls or bytes, a stream lets other streams take their turn. */
    private static final int STEP_POLLS = 256;
    private static final long STEP_BYTES = 64L << 10;

    private final Watch watch;
    private final GuardedQueries queries;
    private final StreamEvents.OfKeys out;
    private final StreamMonitor monitor;

    /** The first page of existing keys, until it is sent. */
    private Optional<KvQueries.RangePage> first;
    /** The query for the next page of existing keys. Empty once all are sent. */
    private Optional<RangeQuery> unsent;
    /** All changes up to this revision have been sent. */
    private long sent;

    /** The existing keys: the query for them, and its first page. */
    record Existing(RangeQuery query, KvQueries.RangePage first) {}

    KeyStream(
            Watch watch, long from, Optional<Existing> existing, GuardedQueries queries, StreamEvents.OfKeys out,
            StreamMonitor monitor) {
        this.watch = watch;
        this.sent = from - 1;
        this.first = existing.map(Existing::first);
        this.unsent = existing.map(keys -> keys.query().at(keys.first().revision()));
        this.queries = queries;
        this.out = out;
        this.monitor = monitor;
    }

    @Override
    public Optional<CompletableFuture<?>> advance() throws IOException {
        try {
            return unsent.isPresent() ? sendExisting() : follow();
        } catch (RevisionCompactedException e) {
            return end(new WatchEnd.Compacted(e.compactRevision()));
        } catch (Refusal | BusyStoreException e) {
            return monitor.retry(e);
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
        long bytes = 0;
        // A page of history is counted as this step's memory, so the step sends all of it.
        for (int polls = 0; (polls < STEP_POLLS && bytes < STEP_BYTES) || watch.hasReadAhead(); polls++) {
            WatchResult result = watch.poll();
            if (monitor.isRevoked()) {
                return Optional.empty();
            }
            switch (result) {
                case WatchResult.Changed(KvQueries.RevisionChanges revision) -> {
                    out.change(revision);
                    bytes += Watch.bytesOf(revision);
                    sent = revision.complete() ? revision.revision() : sent;
                }
                case WatchResult.Ended(WatchEnd end) -> {
                    return end(end);
                }
                case WatchResult.Quiet _ -> sent = Math.max(sent, watch.through());
            }
            if (monitor.mustEnd()) {
                return Optional.empty();
            }
            monitor.sendProgressIfDue(sent);
            if (result instanceof WatchResult.Quiet) {
                return watch.hasNext() ? monitor.pause() : monitor.sleep();
            }
        }
        return monitor.pause();
    }

    private Optional<CompletableFuture<?>> end(WatchEnd end) throws IOException {
        switch (end) {
            case WatchEnd.Compacted(long compactRevision) -> out.compacted(compactRevision);
            case WatchEnd.Lagging _ -> out.lagging(sent);
            case WatchEnd.Goodbye(WatchEnd.Reason reason) -> monitor.goodbye(reason);
        }
        out.flush();
        return Optional.empty();
    }
}
