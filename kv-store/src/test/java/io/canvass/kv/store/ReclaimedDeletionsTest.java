package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

import static io.canvass.kv.store.TestLog.delete;
import static io.canvass.kv.store.TestLog.put;
import static org.assertj.core.api.Assertions.assertThat;

/** Removing history takes several writes. A deleted key must not reappear between them, even after a crash. */
class ReclaimedDeletionsTest extends StoreTest {
    private static final int KEYS = 1500;

    @Test
    void aDeletedKeyStaysDeletedAfterEachWrite() throws RocksDBException {
        List<Command> commands = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            commands.add(put("k" + key, "1"));
            // Give some keys an odd number of rows, so that a write ends in the middle of a key.
            if (key % 3 == 0) {
                commands.add(put("k" + key, "2"));
            }
            commands.add(delete("k" + key));
        }
        TestLog.applyAll(store, commands);
        long revision = store.revision();
        store.close();
        List<Boolean> keysAfterWrites = new ArrayList<>();
        try (RocksDbOptions rocksOptions = new RocksDbOptions(TestLog.SMALL);
                Database database = Database.open(
                        new StateDirectories(directory.resolve("store"), StateDirectories.Trace.NONE).active().orElseThrow(), rocksOptions)) {
            StoreState compacted = new StoreState(0, 0, revision, revision, 0, 0);
            boolean more = true;
            while (more) {
                more = Reclaimer.step(database, compacted, List.of(), Integer.MAX_VALUE, removals -> {
                    database.write(removals);
                    keysAfterWrites.add(hasKeyAt(database, revision));
                });
            }
        }
        assertThat(keysAfterWrites).hasSizeGreaterThan(3).containsOnly(false);
    }

    private static boolean hasKeyAt(Database database, long revision) {
        try (KeyWalk past = new KeyWalk.Past(database, database.latest(), KeySpan.ALL, revision, RangeQuery.Order.ASCENDING)) {
            past.start(KeySpan.ALL);
            return past.isValid();
        }
    }
}
