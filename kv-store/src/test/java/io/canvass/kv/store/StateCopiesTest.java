package io.canvass.kv.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.RaiseRevision;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

import static io.canvass.kv.store.TestLog.SMALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class StateCopiesTest {
    @TempDir
    Path directory;

    private Path copyOf(KvStore store) {
        Path copy = directory.resolve("copy");
        store.checkpoint(copy);
        return copy;
    }

    private Path copyOfAFewKeys() {
        try (KvStore store = KvStore.open(directory.resolve("store"), SMALL)) {
            TestLog.applyAll(store, List.of(
                    TestLog.put("a", "1"), TestLog.put("b", "2"), TestLog.put("a", "3"), TestLog.delete("b")));
            return copyOf(store);
        }
    }

    @Test
    void aCopyReportsItsPositionAndPassesVerification() {
        Path copy = copyOfAFewKeys();
        StoreState state = StateCopies.state(copy);
        assertThat(state.revision()).isEqualTo(4);
        assertThat(state.keyCount()).isEqualTo(1);
        assertThat(StateCopies.check(copy)).isEqualTo(state);
        assertThat(StateCopies.look(directory.resolve("store"))).isEqualTo(state);
    }

    @Test
    void aCopyBecomesTheStateOfANewNode() {
        Path copy = copyOfAFewKeys();
        StoreState state = StateCopies.check(copy);
        Path adopted = directory.resolve("adopted");
        StateCopies.adopt(copy, adopted);
        assertThat(copy).doesNotExist();
        try (KvStore store = KvStore.open(adopted, SMALL)) {
            assertThat(store.state()).isEqualTo(state);
            assertThat(store.get(Bytes.ofUtf8("a")).value().orElseThrow().value().toUtf8()).isEqualTo("3");
        }
        assertThatThrownBy(() -> StateCopies.adopt(adopted.resolve("state-1"), adopted))
                .hasMessageContaining("exists already");
    }

    /** Each copy has valid checksums, but contains a row that the store would never write. */
    @ParameterizedTest
    @ValueSource(strings = {"a key without its value", "a key of the future", "a key too few", "half a row", "a"
            + " change of the future", "a last key without its value", "a first key without its value", "a deleted key",
        "another version", "another creation", "half an old row", "half a last row", "an old row of the future"})
    void inconsistentRowsAreDetected(String damage) throws Exception {
        Path copy = copyOfAFewKeys();
        try (RocksDbOptions rocksOptions = new RocksDbOptions(SMALL);
                Database database = Database.open(copy, rocksOptions);
                WriteBatch batch = new WriteBatch()) {
            put(batch, database, damage);
            database.write(batch);
            database.flush();
        }
        assertThatThrownBy(() -> StateCopies.check(copy))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("damaged");
    }

    private static void put(WriteBatch batch, Database database, String damage) throws RocksDBException {
        byte[] a = {'a'};
        byte[] b = {'b'};
        switch (damage) {
            case "a key without its value" -> batch.put(database.index(), a, new KeyState(1, 2, 2, 0).encode());
            case "a key of the future" -> batch.put(database.index(), a, new KeyState(1, 9, 2, 0).encode());
            case "a key too few" -> batch.delete(database.index(), a);
            case "half a row" ->
                batch.put(database.versions(), KeyLayout.versionKey(a, 3), new byte[] {KeyLayout.PUT, 0});
            case "a change of the future" ->
                batch.put(database.changes(), KeyLayout.number(5), KeyLayout.change(KeyLayout.PUT, a));
            case "a last key without its value" -> replaceKey(batch, database, new byte[] {'z'}, 3);
            case "a first key without its value" -> replaceKey(batch, database, new byte[] {'A'}, 3);
            case "a deleted key" -> replaceKey(batch, database, b, 4);
            case "another version" -> batch.put(database.index(), a, new KeyState(1, 3, 1, 0).encode());
            case "another creation" -> batch.put(database.index(), a, new KeyState(2, 3, 2, 0).encode());
            case "half an old row" -> batch.put(database.versions(), KeyLayout.versionKey(a, 1), new byte[0]);
            case "half a last row" ->
                batch.put(database.versions(), KeyLayout.versionKey(b, 2), new byte[] {KeyLayout.PUT, 0});
            case "an old row of the future" ->
                batch.put(database.versions(), KeyLayout.versionKey(b, 5), new byte[] {KeyLayout.DELETE});
            default -> throw new IllegalArgumentException(damage);
        }
    }

    /** Keeps the number of keys right. */
    private static void replaceKey(WriteBatch batch, Database database, byte[] key, long revision)
            throws RocksDBException {
        batch.delete(database.index(), new byte[] {'a'});
        batch.put(database.index(), key, new KeyState(1, revision, 2, 0).encode());
    }

    @Test
    void keysThatBeginWithEachOtherPassWithAnyHistory() {
        List<String> keys = List.of("a", "a\0", "a\0\0", "a\0\1", "a\1", "aa", "\0", "\u00ff", "b".repeat(5000));
        Random random = new Random(1);
        try (KvStore store = KvStore.open(directory.resolve("store"), SMALL)) {
            for (int i = 0; i < 300; i++) {
                String key = keys.get(random.nextInt(keys.size()));
                String value = "v".repeat(random.nextInt(3) * random.nextInt(500));
                TestLog.apply(store, random.nextInt(4) == 0 ? TestLog.delete(key) : TestLog.put(key, value));
            }
            List<Long> checked = new ArrayList<>();
            assertThat(StateCopies.check(copyOf(store), checked::add)).isEqualTo(store.state());
            assertThat(checked).as("also for the history").hasSizeGreaterThan(300).isSorted()
                    .containsAll(LongStream.rangeClosed(1, store.keyCount()).boxed().toList())
                    .endsWith(store.keyCount());
        }
    }

    @Test
    void anUnrelatedDirectoryOrAnOpenStoreIsRefused() throws Exception {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        assertThatThrownBy(() -> StateCopies.check(empty)).isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> StateCopies.look(directory.resolve("absent"))).hasMessageContaining("no state store");
        assertThat(directory.resolve("absent")).doesNotExist();
        try (KvStore store = KvStore.open(directory.resolve("store"), SMALL)) {
            assertThat(store.revision()).isZero();
            assertThatThrownBy(() -> StateCopies.look(directory.resolve("store"))).hasMessageContaining("in use");
        }
    }

    @Test
    void aRevisionBumpChangesOnlyTheRevision() {
        try (KvStore store = KvStore.open(directory.resolve("store"), SMALL)) {
            TestLog.applyAll(store, List.of(TestLog.put("a", "1"), TestLog.put("b", "2")));
            long hash = store.stateHash();
            Result raised = TestLog.apply(store, raise(1000));
            assertThat(raised.getRevision()).isEqualTo(1002);
            assertThat(store.state().revision()).isEqualTo(1002);
            assertThat(store.state().compactRevision()).isEqualTo(1002);
            assertThat(store.keyCount()).isEqualTo(2);
            assertThat(store.stateHash()).isNotEqualTo(hash);
            assertThat(store.get(Bytes.ofUtf8("a")).value().orElseThrow().modRevision()).isEqualTo(1);
            assertThat(TestLog.apply(store, TestLog.put("a", "2")).getWritten().getEntry().getModRevision())
                    .isEqualTo(1003);
            assertThat(StateCopies.check(copyOf(store)).revision()).isEqualTo(1003);
        }
    }

    @Test
    void aRevisionBumpOutOfRangeIsRefused() {
        for (long by : new long[] {0, -1, Commands.MAX_REVISION_RAISE + 1}) {
            assertThatThrownBy(() -> Commands.parse(Bytes.wrap(raise(by).toByteArray())))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> Commands.raiseRevision(by, 0)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(Commands.parse(Commands.raiseRevision(7, 0)).getRaiseRevision().getBy()).isEqualTo(7);
    }

    private static Command raise(long by) {
        return Command.newBuilder().setRaiseRevision(RaiseRevision.newBuilder().setBy(by)).build();
    }
}
