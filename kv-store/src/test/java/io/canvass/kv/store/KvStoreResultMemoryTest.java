package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Entry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Small entries with large results take a limited amount of memory. */
@Tag("full")
class KvStoreResultMemoryTest extends StoreTest {
    private static final int VALUE_BYTES = 1 << 20;
    private static final int READS = 7;

    private static Command reads() {
        Operation get = Operation.newBuilder().setGet(Get.newBuilder().setKey(string("large"))).build();
        return Command.newBuilder().setTxn(Txn.newBuilder().addAllThen(Collections.nCopies(READS, get))).build();
    }

    private List<Entry> filled(int transactions, Command command) {
        apply(TestLog.put(string("large"), ByteString.copyFrom(new byte[VALUE_BYTES])));
        return TestLog.entries(2, Collections.nCopies(transactions, command));
    }

    @Test
    void resultsThatNobodyAwaitsAreNotBuilt() {
        List<Entry> entries = filled(200, reads());

        List<Result> results = store.apply(entries, _ -> false);

        assertThat(results).hasSize(entries.size()).containsOnly(Result.getDefaultInstance());
    }

    @Test
    void awaitedResultsComeInPartsOfLimitedSize() {
        List<Entry> entries = filled(5, reads());
        List<Integer> parts = new ArrayList<>();
        int from = 0;
        while (from < entries.size()) {
            List<Result> results = store.apply(entries.subList(from, entries.size()), _ -> true);
            assertThat(results).allSatisfy(result -> assertThat(result.getTxn().getResults(READS - 1).getGot().getEntry().getValue())
                    .hasSize(VALUE_BYTES));
            parts.add(results.size());
            from += results.size();
        }
        assertThat(parts).containsExactly(2, 2, 1);
    }

    /** The result of a command with an idempotency key is built and stored even if no caller is waiting for it. */
    @Test
    void storedResultsComeInPartsToo() {
        List<Entry> entries = new ArrayList<>();
        filled(0, reads());
        for (int i = 0; i < 4; i++) {
            entries.add(TestLog.entry(i + 2L, TestLog.once("key-" + i, "digest", reads())));
        }

        assertThat(store.apply(entries, _ -> false)).hasSize(2);
        store.apply(entries.subList(2, 4), _ -> false);

        Result again = apply(TestLog.once("key-3", "digest", reads()));
        assertThat(again.getReplayed()).isTrue();
        assertThat(again.getTxn().getResults(0).getGot().getEntry().getValue()).hasSize(VALUE_BYTES);
    }
}
