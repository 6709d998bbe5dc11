package io.canvass.kv.node.service;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Deletions whose previous values are sent from history. */
class LargeDeletesTest extends ServiceTest {
    private static final RangeRead.Encoding VALUES = (_, valueBytes) -> valueBytes;
    private static final int KEYS = 50;
    private static final int VALUE_BYTES = 200_000;
    private static final KeyRange ALL = range("a/", "a0");

    private final LargeDeletes deletes =
            new LargeDeletes(SERVICE.layer.writes, SERVICE.layer.reads, SERVICE.layer.queries, SERVICE.settings);
    private final Budgets budgets = SERVICE.layer.budgets;

    @BeforeEach
    void fill() {
        keys(0, KEYS).forEach(key -> store.seed(Bytes.ofUtf8(key), new byte[VALUE_BYTES]));
    }

    private static List<String> keys(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "a/" + (100 + i)).toList();
    }

    private static KeyRange range(String start, String end) {
        return KeyRange.newBuilder().setStart(bytes(start)).setEnd(bytes(end)).build();
    }

    private static List<String> keysOf(Admitted request, ReadResult.Entries entries) {
        List<String> keys = new ArrayList<>();
        request.run(() -> {
            entries.forEach(entry -> {
                assertThat(entry.value().size()).isEqualTo(VALUE_BYTES);
                keys.add(entry.key().toUtf8());
            });
            return true;
        });
        assertThat(entries.encodedBytes()).isEqualTo((long) keys.size() * VALUE_BYTES);
        return keys;
    }

    @Test
    void theValuesArriveAlthoughTheRangeGrowsAndTheDeletionIsCompactedAtOnce() {
        KvStore state = store.store();
        long before = store.revision();
        store.answerWritesBy(() -> {
            var deletion = store.commands().getLast();
            store.seed(Bytes.ofUtf8("a/" + (100 + KEYS)), new byte[VALUE_BYTES]);
            Result result = store.apply(deletion);
            store.compact(store.seed(Bytes.ofUtf8("a/100"), new byte[1]).modRevision());
            await().until(() -> state.reclaimedRevision() >= before);
            return CompletableFuture.completedFuture(result);
        });
        Admitted request = admin();

        LargeDeletes.Outcome outcome = request.run(() -> deletes.take(ALL, VALUES));

        await().until(() -> state.reclaimedRevision() > outcome.result().getRevision());
        assertThat(budgets.results.budget().usedBytes() + budgets.bodies.budget().usedBytes()).isZero();
        assertThat(budgets.responses.budget().usedBytes()).isBetween(ReadResult.PAGE_BYTES, 2 * ReadResult.PAGE_BYTES);
        assertThat(keysOf(request, outcome.paged().getFirst())).isEqualTo(keys(0, KEYS + 1));
    }

    @Test
    void aLargeDeletionWaitsForListsBeforeItDeletesAndASmallOneDoesNotWait() throws Exception {
        MemoryBudget lists = budgets.responses.budget();
        Admitted list = admin();
        Admitted large = admin();
        BudgetInternals.holdAllForLists(list);
        CompletableFuture<LargeDeletes.Outcome> waiting =
                CompletableFuture.supplyAsync(
                        () -> large.run(() -> deletes.take(ALL, VALUES)), Thread::startVirtualThread);
        await().until(lists::hasWaiters);

        Result small = admin().run(() -> deletes.take(range("a/100", "a/102"), VALUES)).result();
        assertThat(small.getDeleted().getTakenCount()).isEqualTo(2);
        assertThat(budgets.results.budget().usedBytes()).isBetween(2L * VALUE_BYTES, 3L * VALUE_BYTES);
        list.close();

        assertThat(keysOf(large, waiting.get().paged().getFirst())).isEqualTo(keys(2, KEYS));
    }

    @Test
    void eachDeletionOfATransactionReturnsOnlyTheKeysThatItDeleted() {
        Txn inner = Txn.newBuilder()
                .addThen(Operation.newBuilder().setTakeRange(range("a/110", "a/120")))
                .addThen(Operation.newBuilder().setDeleteRange(range("a/115", "a/125")))
                .build();
        Txn txn = Txn.newBuilder()
                .setDeletesMayOverlap(true)
                .addThen(Operation.newBuilder()
                        .setDelete(Delete.newBuilder().setKey(bytes("a/100")).setReturnPrevious(true)))
                .addThen(Operation.newBuilder().setTxn(inner))
                .addThen(Operation.newBuilder().setTakeRange(ALL))
                .addThen(Operation.newBuilder().setTakeRange(ALL))
                .build();
        Admitted request = admin();

        LargeDeletes.Outcome outcome = request.run(() -> deletes.txn(txn, VALUES));

        assertThat(outcome.result().getTxn().getResults(0).getDeleted().getPrevious().getValue()).hasSize(VALUE_BYTES);
        assertThat(budgets.results.budget().usedBytes()).isZero();
        List<String> rest = new ArrayList<>(keys(1, 10));
        rest.addAll(keys(25, KEYS));
        assertThat(outcome.paged().stream().map(entries -> keysOf(request, entries)).toList())
                .isEqualTo(List.of(List.of(), keys(10, 20), List.of(), rest, List.of()));
    }

    @Test
    void valuesThatCannotBeSentOrMayNotBeReadAreNotDeleted() {
        Admitted writer = request(rights.token("writer", Rights.grant(Right.WRITE, "a")));

        assertRefused(Refusal.Kind.FORBIDDEN, writer, () -> deletes.take(ALL, VALUES));
        assertRefused(Refusal.Kind.INVALID, admin(),
                () -> deletes.take(ALL, (_, _) -> RangeReads.MAX_ENCODED_BYTES / KEYS + 1));

        assertThat(store.contents()).hasSize(KEYS);
    }

    private static void assertRefused(Refusal.Kind kind, Admitted request, Supplier<?> work) {
        assertThatThrownBy(() -> request.run(work::get))
                .isInstanceOfSatisfying(Refusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(kind));
    }
}
