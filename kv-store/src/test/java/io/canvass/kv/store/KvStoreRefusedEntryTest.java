package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.MockedStatic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mockStatic;

/** Replicas keep running and stay equal when an entry triggers a bug. */
class KvStoreRefusedEntryTest {
    private static final int FAULTY_INDEX = 4;

    @TempDir
    private Path folder;

    @Test
    void allReplicasSkipTheEntryAndContinue() {
        try (KvStore whole = opened("whole");
                KvStore single = opened("single");
                MockedStatic<HashChain> _ = failingDeletes()) {
            List<Result> together = whole.apply(log());
            List<Result> oneByOne = new ArrayList<>();
            log().forEach(entry -> oneByOne.addAll(single.apply(List.of(entry))));

            assertThat(together).isEqualTo(oneByOne);
            assertThat(together.get(2)).isEqualTo(KvStore.OUTCOME_UNKNOWN);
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
    void aRestartDoesNotRetryTheEntry() {
        KvStore store = opened("store");
        try (MockedStatic<HashChain> _ = failingDeletes()) {
            store.apply(log().subList(0, 3));
        }
        store.closeWithoutFlush();
        try (KvStore again = KvStore.open(folder.resolve("store"))) {
            assertThat(again.appliedIndex()).isEqualTo(FAULTY_INDEX);
        }
    }

    @Test
    void aReplicaThatAppliesTheEntryHasAnotherHash() {
        try (KvStore refusing = opened("refusing");
                KvStore applying = KvStore.open(folder.resolve("applying"))) {
            applying.apply(List.of(session()));
            assertThat(applying.stateHash()).isEqualTo(refusing.stateHash());
            try (MockedStatic<HashChain> _ = failingDeletes()) {
                refusing.apply(log());
            }
            applying.apply(log());
            assertThat(applying.stateHash()).isNotEqualTo(refusing.stateHash());
        }
    }

    @Test
    void aBugInBuildingTheResultDoesNotMakeTheLeaderSkipTheEntry() {
        List<Entry> log = List.of(TestLog.entry(2, TestLog.returningPrevious(TestLog.put("session", "off"))));
        try (KvStore leader = opened("leader");
                KvStore follower = opened("follower")) {
            List<Result> results;
            try (MockedStatic<Reads> bug = mockStatic(Reads.class)) {
                bug.when(() -> Reads.existing(any(), any(), any(), any())).thenThrow(new IllegalStateException("injected"));
                results = leader.apply(log, _ -> true);
                follower.apply(log, _ -> false);
            }
            assertThat(leader.state()).isEqualTo(follower.state());
            assertThat(leader.get(Bytes.ofUtf8("session")).value().orElseThrow().value().toUtf8()).isEqualTo("off");
            assertThat(results).containsExactly(KvStore.OUTCOME_UNKNOWN);
            assertThat(leader.alarms()).isEmpty();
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

    private KvStore opened(String name) {
        KvStore store = KvStore.open(folder.resolve(name));
        store.apply(List.of(session()));
        return store;
    }

    /** Injects a bug into every delete on this thread. */
    private static MockedStatic<HashChain> failingDeletes() {
        MockedStatic<HashChain> bug = mockStatic(HashChain.class, CALLS_REAL_METHODS);
        bug.when(() -> HashChain.delete(anyLong(), any(), anyLong())).thenThrow(new IllegalStateException("injected"));
        return bug;
    }
}
