package io.canvass.kv.store;

import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigratedLease;
import io.canvass.proto.kv.v1.MigrationPage;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/** Reads what a {@link Migration} has loaded, so that it can be compared with the source. */
final class MigrationReads {
    private static final int PAGE_ITEMS = 5000;
    private static final int PAGE_BYTES = 1 << 20;

    private MigrationReads() {}

    static MigrationState state(Database database, ReadOptions options) {
        return Migration.decode(database.get(database.system(), options, SystemLayout.migration()));
    }

    static MigrationPage page(Database database, ReadView view, KvQueries.Migrated what, Bytes after) {
        MigrationPage.Builder page = MigrationPage.newBuilder().setState(state(database, view.options()));
        page.getTargetBuilder()
                .setRevision(view.state().revision())
                .setKeys(view.state().keyCount())
                .setLeases(database.systemState(view.options()).map(system -> system.leases).orElse(0L));
        switch (view.state().migrating() ? what : KvQueries.Migrated.NOTHING) {
            case NOTHING -> {}
            case KEYS -> keys(database, view, after, page);
            case LEASES -> leases(view, after, page);
        }
        return page.build();
    }

    private static void keys(Database database, ReadView view, Bytes after, MigrationPage.Builder page) {
        long bytes = 0;
        try (Cursor index = view.keys(KeySpan.from(Bytes.wrap(KeySpan.after(after.array()))))) {
            for (index.first(); index.isValid() && page.getKeyCount() < PAGE_ITEMS && bytes < PAGE_BYTES; index.next()) {
                StoredValue entry = Reads.existing(database, view.options(), Bytes.wrap(index.key()), KeyState.decode(index.value()));
                bytes += (long) entry.key().size() + entry.value().size();
                page.addKey(MigratedKey.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(entry.key().array()))
                        .setValue(UnsafeByteOperations.unsafeWrap(entry.value().array()))
                        .setCreateRevision(entry.createRevision())
                        .setModRevision(entry.modRevision())
                        .setVersion(entry.version())
                        .setLease(entry.lease()));
            }
        }
    }

    private static void leases(ReadView view, Bytes after, MigrationPage.Builder page) {
        byte[] first = new byte[1 + after.size() + 1];
        first[0] = SystemLayout.LEASE;
        System.arraycopy(after.array(), 0, first, 1, after.size());
        try (Cursor rows = view.rows(SystemLayout.all(SystemLayout.LEASE).startingAt(first))) {
            for (rows.first(); rows.isValid() && page.getLeaseCount() < PAGE_ITEMS; rows.next()) {
                page.addLease(MigratedLease.newBuilder()
                        .setId(SystemLayout.lastNumber(rows.key()))
                        .setTtlMillis(LeaseRecord.decode(rows.value()).ttlMillis()));
            }
        }
    }
}
