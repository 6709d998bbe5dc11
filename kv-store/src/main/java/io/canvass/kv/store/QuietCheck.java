package io.canvass.kv.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.FeedSelection;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.raft.core.Bytes;
import org.rocksdb.RocksDBException;

/**
 * Proves that a watcher misses nothing although its first revision was compacted automatically. Every compacted change leaves a
 * trace: the last one of its key is still in {@code versions}, or is a deletion that {@link DeletionSummary} knows. The check reads the
 * watched range in slices, and costs no more than the list that the client would need otherwise. Not thread-safe.
 *
 * <p>Changes of the first revision itself are rebuilt, in the order of their keys and without previous values. A Go client that has
 * had no event resumes at the revision at which it began, not after it.
 */
public final class QuietCheck {
    private static final int SLICE_ROWS = 4096;
    private static final long SLICE_BYTES = 4L << 20;

    // The limits of a rebuilt revision.
    private static final int MAX_KEY_BYTES = 64 << 10;
    private static final int MAX_BYTES = 2 << 20;

    private final KvStore store;
    private final KeySpan span;
    private final long from;
    private final FeedSelection wanted;
    /** The kind of each change of the first revision. */
    private final SortedMap<byte[], Byte> firstChanges = new TreeMap<>(Arrays::compareUnsigned);
    private int keyBytes;
    private byte[] position;
    /** The first change after the compact revision. */
    private long next;
    private boolean hasEarlierPut;
    private boolean hasIgnoredPut;

    QuietCheck(KvStore store, KeySpan span, long from, FeedSelection wanted) {
        this.store = store;
        this.span = span;
        this.from = from;
        this.wanted = wanted;
        this.position = KeyLayout.versionsStart(span.start().array());
        this.next = store.revision() + 1;
    }

    /** Records which revisions were compacted only automatically. */
    static void beforeAutomaticCompaction(ApplyBatch batch, long to) throws RocksDBException {
        long first = firstProvable(batch.row(SystemLayout.automaticCompaction()), batch.compactRevision());
        batch.putRow(SystemLayout.automaticCompaction(), ByteBuffer.allocate(2 * Long.BYTES).putLong(first).putLong(to).array());
    }

    /** Anything else that moves the compact revision, such as a client or a restore, outdates the row. */
    private static long firstProvable(Optional<byte[]> row, long compactRevision) {
        return row.map(ByteBuffer::wrap)
                .filter(bounds -> bounds.getLong(Long.BYTES) == compactRevision)
                .map(ByteBuffer::getLong)
                .orElse(compactRevision + 1);
    }

    /**
     * Reads one slice.
     *
     * @return the page of the feed that passes the compacted revisions; until it is known, an empty one that ends where it began
     * @throws RevisionCompactedException if a change may be lost, or a client has compacted the revision
     */
    public FeedPage advance() {
        return store.readEvenIfMigrating((database, view) -> {
            Optional<byte[]> row = database.get(database.system(), view.options(), SystemLayout.automaticCompaction());
            long compactRevision = view.state().compactRevision();
            // A compaction between two slices may have deleted rows below a change that the first has passed.
            require(!view.state().migrating() && from >= firstProvable(row, compactRevision) && next > compactRevision, view);
            return scan(database, view) ? finish(database, view) : new FeedPage(List.of(), FeedPosition.at(from), from - 1);
        });
    }

    private boolean scan(Database database, ReadView view) {
        byte[] kind = new byte[1];
        long bytes = 0;
        int count = 0;
        try (Cursor rows = database.cursor(database.versions(), view.options(), KeyLayout.versionsOf(span))) {
            for (rows.seek(position); rows.isValid(); rows.next()) {
                if (count++ == SLICE_ROWS || bytes >= SLICE_BYTES) {
                    position = rows.key();
                    return false;
                }
                bytes += rows.key().length + rows.value(kind);
                visit(KeyLayout.keyOf(rows.key()), KeyLayout.revisionOf(rows.key()), KeyLayout.kindOf(kind[0]), view);
            }
        }
        return true;
    }

    private void visit(byte[] key, long revision, byte kind, ReadView view) {
        if (revision > view.state().compactRevision()) {
            next = Math.min(next, revision);
        } else if (revision > from) {
            // An unwanted deletion may hide a wanted put.
            require(kind == KeyLayout.PUT && !wanted.puts().test(Bytes.wrap(key)), view);
            hasIgnoredPut = true;
        } else {
            hasEarlierPut |= kind == KeyLayout.PUT;
            if (revision == from) {
                keep(key, kind, view);
            }
        }
    }

    private void keep(byte[] key, byte kind, ReadView view) {
        if ((kind == KeyLayout.PUT ? wanted.puts() : wanted.deletions()).test(Bytes.wrap(key)) && firstChanges.put(key, kind) == null) {
            keyBytes += key.length;
            require(keyBytes <= MAX_KEY_BYTES, view);
        }
    }

    private FeedPage finish(Database database, ReadView view) {
        // Reclaiming a later deletion would have removed that put first.
        if (!span.isOnly() || !hasEarlierPut || hasIgnoredPut) {
            Optional<List<byte[]>> deleted = DeletionSummary.onlyAt(database, view.options(), span, from);
            require(deleted.isPresent(), view);
            deleted.orElseThrow().forEach(key -> keep(key, KeyLayout.DELETE, view));
        }
        List<Change> changes = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<byte[], Byte> change : firstChanges.entrySet()) {
            Bytes key = Bytes.wrap(change.getKey());
            changes.add(change.getValue() == KeyLayout.PUT
                    ? new Change.Put(Reads.version(database, view.options(), key, from), Optional.empty())
                    : new Change.Delete(key, Optional.empty()));
            bytes += changes.getLast().bytes(Previous.WITHOUT);
            require(bytes <= MAX_BYTES || changes.size() == 1, view);
        }
        return new FeedPage(changes.isEmpty() ? List.of() : List.of(new RevisionChanges(from, changes, true)), FeedPosition.at(next), next - 1);
    }

    private void require(boolean holds, ReadView view) {
        if (!holds) {
            throw new RevisionCompactedException(from, view.state().compactRevision());
        }
    }
}
