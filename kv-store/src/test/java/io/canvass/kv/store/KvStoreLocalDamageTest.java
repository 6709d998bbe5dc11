package io.canvass.kv.store;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.LockName;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockSpace;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A replica whose rows are wrong despite valid checksums halts. The others may be intact, so it must not skip the entry. */
class KvStoreLocalDamageTest extends StoreTest {
    private static final long LEASE = 1;
    private static final long HOLDER = 2;
    private static final long WAITER = 3;
    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
    private static final LockName LOCK = new LockName((byte) LockSpace.LOCK.getNumber(), KEY);

    interface Damage {
        void inflict(Database database, WriteBatch writes) throws RocksDBException;
    }

    static List<Arguments> cases() {
        Damage noValue = (database, writes) -> writes.delete(database.versions(), KeyLayout.versionKey(KEY, 1));
        return List.of(
                of("a value that the command needs", noValue, TestLog.add("k", 1)),
                of("a value that only the result needs", noValue, TestLog.returningPrevious(TestLog.put("k", "2"))),
                of("a short index row", (database, writes) -> writes.put(database.index(), KEY, KEY), TestLog.delete("k")),
                of("a lease", without(SystemLayout.lease(LEASE)), TestLog.delete("k")),
                of("an attachment", without(SystemLayout.attachment(LEASE, SystemLayout.ATTACHED_KEY, KEY)), TestLog.revoke(LEASE)),
                of("the next ticket", without(SystemLayout.ticket(LOCK, WAITER)), TestLog.release("k", HOLDER)),
                of("a lock that is released", without(SystemLayout.lock(LOCK)), TestLog.release("k", HOLDER)),
                of("a lock that is renewed", without(SystemLayout.lock(LOCK)), TestLog.acquire("k", "holder", 1000, true)),
                of("a short ticket", (database, writes) -> writes.put(database.system(), SystemLayout.ticket(LOCK, HOLDER), KEY),
                        TestLog.release("k", HOLDER)));
    }

    private static Arguments of(String name, Damage damage, Command command) {
        return Arguments.of(Named.of(name, damage), command);
    }

    private static Damage without(byte[] row) {
        return (database, writes) -> writes.delete(database.system(), row);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("cases")
    void theReplicaHaltsBeforeTheEntry(Damage damage, Command command) throws RocksDBException {
        apply(TestLog.putWithTtl("k", "1", 1000));
        apply(TestLog.acquire("k", "holder", 1000, true));
        apply(TestLog.acquire("k", "waiter", 1000, true));
        inflict(damage);
        StoreState before = store.state();

        assertThatThrownBy(() -> apply(command)).isInstanceOf(DamagedStateException.class);

        assertThat(store.state()).isEqualTo(before);
        assertThat(store.damage()).isPresent();
        assertThatThrownBy(() -> value("other")).isInstanceOf(DamagedStateException.class);
    }

    private void inflict(Damage damage) throws RocksDBException {
        close();
        StateDirectories directories = new StateDirectories(directory.resolve("store"), StateDirectories.Trace.NONE);
        try (RocksDbOptions options = new RocksDbOptions(TestLog.SMALL);
                Database database = Database.open(directories.active().orElseThrow(), options);
                WriteBatch writes = new WriteBatch()) {
            damage.inflict(database, writes);
            database.write(writes);
            database.flush();
        }
        open();
    }
}
