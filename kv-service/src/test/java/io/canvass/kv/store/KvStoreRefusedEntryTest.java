package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.kv.replica.AlarmTexts;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

import static org.assertj.core.api.Assertions.assertThat;

/** Replicas keep running when inconsistent rows make an entry fail on all of them. */
class KvStoreRefusedEntryTest {
    private static final int FAULTY_INDEX = 4;

    @TempDir
    private Path folder;

    @Test
    void allReplicasSkipTheEntryAndContinue() throws RocksDBException {
        try (KvStore whole = faulty("whole");
                KvStore single = faulty("single")) {
            List<Result> together = whole.apply(log());
            List<Result> oneByOne = new ArrayList<>();
            log().forEach(entry -> oneByOne.addAll(single.apply(List.of(entry))));

            assertThat(together).isEqualTo(oneByOne);
            Result refused = together.get(2);
            assertThat(refused.getRefused().getReason()).isEqualTo(Refused.Reason.INVALID);
            assertThat(refused.getRefused().getDetail()).contains("log index " + FAULTY_INDEX);
            assertThat(refused.getRevision()).isEqualTo(together.get(1).getRevision());
            assertThat(whole.state()).isEqualTo(single.state());
            assertThat(whole.get(Bytes.ofUtf8("half")).value()).isEmpty();
            assertThat(whole.get(Bytes.ofUtf8("behind")).value()).isPresent();
            assertThat(whole.damage()).isEmpty();
            assertThat(AlarmTexts.of(whole.alarms())).singleElement().asString()
                    .startsWith("ENTRY_REFUSED: 1 log entries").contains("first index " + FAULTY_INDEX);
        }
        assertThat(StoreFiles.rows(folder.resolve("whole"))).isEqualTo(StoreFiles.rows(folder.resolve("single")));
    }

    @Test
    void aRestartDoesNotRetryTheEntry() throws RocksDBException {
        KvStore store = faulty("store");
        store.apply(log().subList(0, 3));
        store.closeWithoutFlush();
        try (KvStore again = KvStore.open(folder.resolve("store"))) {
            assertThat(again.appliedIndex()).isEqualTo(FAULTY_INDEX);
        }
    }

    @Test
    void aReplicaThatAppliesTheEntryHasAnotherHash() throws RocksDBException {
        try (KvStore refusing = faulty("refusing");
                KvStore applying = KvStore.open(folder.resolve("applying"))) {
            applying.apply(List.of(session()));
            assertThat(applying.stateHash()).isEqualTo(refusing.stateHash());
            refusing.apply(log());
            applying.apply(log());
            assertThat(applying.stateHash()).isNotEqualTo(refusing.stateHash());
        }
    }

    private static Entry session() {
        return TestLog.entry(1, TestLog.putWithTtl("session", "on", 30_000));
    }

    /** The third entry puts a key before it fails. */
    private static List<Entry> log() {
        Operation put = Operation.newBuilder().setPut(TestLog.put("half", "applied").getPut()).build();
        Operation delete = Operation.newBuilder()
                .setDelete(Delete.newBuilder().setKey(ByteString.copyFromUtf8("session")))
                .build();
        Command fails = Command.newBuilder().setTxn(Txn.newBuilder().addThen(put).addThen(delete)).build();
        return TestLog.entries(2, List.of(TestLog.put("a", "1"), TestLog.put("b", "2"), fails, TestLog.put("behind", "3")));
    }

    /** A store with a key whose lease has no row. */
    private KvStore faulty(String name) throws RocksDBException {
        Path directory = folder.resolve(name);
        long lease;
        try (KvStore store = KvStore.open(directory)) {
            store.apply(List.of(session()));
            lease = store.get(Bytes.ofUtf8("session")).value().orElseThrow().lease();
        }
        try (RocksDbOptions rocksOptions = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.open(
                        new StateDirectories(directory, StateDirectories.Trace.NONE).active().orElseThrow(), rocksOptions);
                WriteBatch writes = new WriteBatch()) {
            writes.delete(database.system(), SystemLayout.lease(lease));
            database.write(writes);
            database.flush();
        }
        return KvStore.open(directory);
    }
}
