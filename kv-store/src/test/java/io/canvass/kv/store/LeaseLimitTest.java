package io.canvass.kv.store;

import java.util.List;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

import static org.assertj.core.api.Assertions.assertThat;

class LeaseLimitTest extends StoreTest {
    /** Changes only the count, because a million grants would take too long. */
    private void countLeasesAs(long leases) throws RocksDBException {
        apply(TestLog.grant(1000));
        store.close();
        try (RocksDbOptions options = new RocksDbOptions(TestLog.SMALL);
                Database database = Database.open(directory.resolve("store/state-1"), options);
                ReadOptions latest = new ReadOptions();
                WriteBatch batch = new WriteBatch()) {
            SystemState system = database.systemState(latest).orElseThrow();
            system.leases = leases;
            batch.put(database.meta(), KeyLayout.SYSTEM_KEY, system.encode());
            database.write(batch);
            database.flush();
        }
        open();
    }

    private static Command reserved(Command command) {
        return command.toBuilder().setUsesLeaseReserve(true).build();
    }

    @ParameterizedTest
    @CsvSource({"999999, true, true", "1000000, false, true", "1099998, false, true", "1100000, false, false"})
    void onlyAMarkedEntryMayUseTheReserve(long leases, boolean plain, boolean marked) throws RocksDBException {
        countLeasesAs(leases);

        assertThat(apply(TestLog.grant(1000)).hasLease()).isEqualTo(plain);
        assertThat(TestLog.applyAll(store, List.of(reserved(TestLog.putWithTtl("key", "v", 1000)),
                        reserved(TestLog.acquire("lock", "owner", 1000, false)), TestLog.grant(1000))))
                .map(result -> result.getRefused().getReason() != Refused.Reason.TOO_MANY_LEASES)
                .containsExactly(marked, marked, false);
    }
}
