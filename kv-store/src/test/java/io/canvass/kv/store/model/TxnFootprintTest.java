package io.canvass.kv.store.model;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.EtcdCommands;
import io.canvass.kv.store.StoreModel;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Txn;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the search for keys that are written twice with trying every choice of branches. */
class TxnFootprintTest {
    private static final List<ByteString> KEYS =
            Stream.of("a", "a\0", "ab", "b", "c", "d", "e", "f", "g").map(ByteString::copyFromUtf8).toList();

    @Test
    void aTransactionIsRefusedExactlyIfSomeChoiceOfBranchesWritesAKeyTwice() {
        EtcdCommands commands = new EtcdCommands(new SplittableRandom(1), KEYS, 1, List.of());
        int refused = 0;
        for (int i = 0; i < 3000; i++) {
            Txn txn = commands.txn();
            boolean twice = paths(txn).stream().anyMatch(path -> writesKeyTwice(path, txn.getDeletesMayOverlap()));
            assertThat(TxnFootprint.writesKeyTwice(txn)).as("%s", txn).isEqualTo(twice);
            refused += twice ? 1 : 0;
        }
        assertThat(refused).isBetween(300, 2700);
    }

    /** Every list of operations that could run. */
    private static List<List<Operation>> paths(Txn txn) {
        List<List<Operation>> all = new ArrayList<>();
        for (List<Operation> branch : List.of(txn.getThenList(), txn.getOtherwiseList())) {
            List<List<Operation>> begun = List.of(List.of());
            for (Operation operation : branch) {
                List<List<Operation>> next = operation.hasTxn() ? paths(operation.getTxn()) : List.of(List.of(operation));
                begun = begun.stream()
                        .flatMap(head -> next.stream().map(tail -> Stream.concat(head.stream(), tail.stream()).toList()))
                        .toList();
            }
            all.addAll(begun);
        }
        return all;
    }

    /** Every range starts at one of the keys, so two ranges that overlap share one. */
    private static boolean writesKeyTwice(List<Operation> path, boolean deletesMayOverlap) {
        return KEYS.stream().anyMatch(key -> {
            long puts = path.stream().filter(operation -> operation.getPut().getKey().equals(key)).count();
            long deletes = path.stream().filter(operation -> deletes(operation, key)).count();
            return puts + deletes > 1 && (puts > 0 || !deletesMayOverlap);
        });
    }

    private static boolean deletes(Operation operation, ByteString key) {
        return operation.getDelete().getKey().equals(key)
                || (operation.hasDeleteRange() && StoreModel.contains(operation.getDeleteRange(), key))
                || (operation.hasTakeRange() && StoreModel.contains(operation.getTakeRange(), key));
    }
}
