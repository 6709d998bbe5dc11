package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.KvQueries.Change;
import io.canvass.kv.store.KvQueries.RevisionChanges;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;

/** The change feed of one small batch, kept so that watchers need not read it back from the database. */
final class BatchChanges {
    private static final int MAX_CHANGES = 32;
    private static final int MAX_BYTES = 64 << 10;

    private final List<Row> rows = new ArrayList<>();
    private long bytes;
    private boolean whole = true;

    private record Row(long revision, byte kind, Bytes key, Bytes record) {
        Change decode() {
            if (kind == KeyLayout.LOCK) {
                return Histories.lock(key.array());
            }
            KvQueries.Version version = Reads.decode(key, revision, record.array());
            return version.value()
                    .<Change>map(value -> new Change.Put(value, Optional.empty(), version.authorship()))
                    .orElseGet(() -> new Change.Delete(key, Optional.empty(), version.authorship()));
        }
    }

    /** @param record the row of {@code versions}; empty for a lock */
    void add(long revision, byte kind, byte[] key, byte[] record) {
        bytes += key.length + record.length;
        whole &= rows.size() < MAX_CHANGES && bytes <= MAX_BYTES;
        if (whole) {
            rows.add(new Row(revision, kind, Bytes.wrap(key), Bytes.wrap(record)));
        }
    }

    /** Whether it has all that the feed has between these states. Commands that skip revisions also compact. */
    boolean covers(StoreState before, StoreState after) {
        return whole && !rows.isEmpty() && before.compactRevision() == after.compactRevision()
                && !before.migrating() && !after.migrating();
    }

    /** Without previous values. */
    List<RevisionChanges> revisions() {
        List<RevisionChanges> revisions = new ArrayList<>();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            changes.add(rows.get(i).decode());
            if (i + 1 == rows.size() || rows.get(i + 1).revision() != rows.get(i).revision()) {
                revisions.add(new RevisionChanges(rows.get(i).revision(), changes, true));
                changes.clear();
            }
        }
        return revisions;
    }
}
