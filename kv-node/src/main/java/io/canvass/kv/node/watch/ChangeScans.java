package io.canvass.kv.node.watch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

import io.canvass.kv.store.ChangeScan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;

/**
 * The recently used {@link ChangeScan}s of this node. Watchers of the same keys share them, so a large range is read
 * once however many clients resume. Watchers keep no scan between two pages, so this class limits their memory.
 * Thread-safe.
 */
final class ChangeScans {
    static final long MAX_BYTES = 4L << 20;

    /** Estimated heap overhead per scan, in bytes. */
    private static final int OVERHEAD_BYTES = 400;
    /** A scan of the last few revisions must not replace a long one that other watchers still need. */
    private static final int SCANS_PER_RANGE = 8;

    private final KvQueries queries;

    // Guarded by this.
    private final SequencedMap<Range, List<Kept>> recent = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private long uses;

    private record Range(KeySpan span, Set<Watcher.Kind> kinds) {
        Range(Watcher watcher) {
            this(watcher.options().span(), watcher.options().kinds());
        }
    }

    private static final class Kept {
        private final ChangeScan scan;
        private long lastUse;
        private long bytes;

        Kept(ChangeScan scan, long lastUse) {
            this.scan = scan;
            this.lastUse = lastUse;
        }
    }

    ChangeScans(KvQueries queries) {
        this.queries = queries;
    }

    /** A scan that includes the watcher's next revision; if possible, one that is done. */
    synchronized Optional<ChangeScan> find(Watcher watcher) {
        return kept(watcher).map(kept -> kept.scan);
    }

    private Optional<Kept> kept(Watcher watcher) {
        Optional<Kept> found = recent.getOrDefault(new Range(watcher), List.of()).stream()
                .filter(kept -> kept.scan.includes(watcher.next()))
                .max(Comparator.comparing(kept -> kept.scan.isDone()));
        found.ifPresent(kept -> kept.lastUse = ++uses);
        return found;
    }

    /**
     * Reads a slice of the watcher's scan, and returns its cost. See {@link ChangeScan#advance}. The store must have
     * reached the watcher's next revision.
     */
    long advance(Watcher watcher, long budget) {
        Kept kept = findOrBegin(watcher);
        try {
            return kept.scan.advance(budget);
        } finally {
            resize(new Range(watcher), kept, kept.scan.bytes());
        }
    }

    private synchronized Kept findOrBegin(Watcher watcher) {
        return kept(watcher).orElseGet(() -> begin(new Range(watcher), watcher.next()));
    }

    /** Looks twice as far back as needed, so that watchers whose positions differ a little share the scan. */
    private Kept begin(Range range, long next) {
        long revision = queries.revision();
        boolean puts = range.kinds().contains(Watcher.Kind.PUT);
        boolean deletions = range.kinds().contains(Watcher.Kind.DELETE);
        FeedSelection wanted = new FeedSelection(revision, _ -> puts, _ -> deletions);
        List<Kept> scans = recent.computeIfAbsent(range, _ -> new ArrayList<>(1));
        if (scans.size() == SCANS_PER_RANGE) {
            Kept unused = Collections.min(scans, Comparator.comparingLong(kept -> kept.lastUse));
            scans.remove(unused);
            bytes -= unused.bytes;
        }
        scans.add(new Kept(queries.scanChanges(range.span(), next - Math.max(0, revision - next), wanted), ++uses));
        return scans.getLast();
    }

    private synchronized void resize(Range range, Kept kept, long foundBytes) {
        if (!recent.getOrDefault(range, List.of()).contains(kept)) {
            return;
        }
        // The scan's position is about as long as the range's start.
        long size = OVERHEAD_BYTES + foundBytes + 2L * range.span().start().size()
                + range.span().end().map(Bytes::size).orElse(0);
        bytes += size - kept.bytes;
        kept.bytes = size;
        while (bytes > MAX_BYTES) {
            bytes -= recent.pollFirstEntry().getValue().stream().mapToLong(oldest -> oldest.bytes).sum();
        }
    }

    /** For tests. */
    synchronized long bytes() {
        return bytes;
    }
}
