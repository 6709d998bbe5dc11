package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** The rights and budgets of transactions without writes. */
class RangeReadsTest extends ServiceTest {
    private static final RangeRead.Encoding VALUES = (_, valueBytes) -> valueBytes;
    private static final int KEYS = 50;
    private static final int VALUE_BYTES = 60_000;

    private final RangeReads reads =
            new RangeReads(SERVICE.layer.queries, SERVICE.security, SERVICE.layer.budgets, SERVICE.settings);
    private final Budgets budgets = SERVICE.layer.budgets;
    private final MemoryBudget responses = budgets.responses.budget();
    private Call reader;

    @BeforeEach
    void fill() {
        try (Admitted request = request(rights.token("reader", Rights.grant(Right.READ, "a")))) {
            reader = request.call();
        }
        for (int i = 0; i < KEYS; i++) {
            store.seed(Bytes.ofUtf8("a/" + i), new byte[VALUE_BYTES]);
        }
    }

    @AfterEach
    void everythingIsGivenBack() {
        assertThat(responses.usedBytes()).isZero();
        assertThat(budgets.results.budget().usedBytes()).isZero();
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.newBuilder().setStart(ByteString.copyFromUtf8(prefix)).setPrefix(true).build();
    }

    private static Operation range(String prefix) {
        return Operation.newBuilder().setRange(Range.newBuilder().setRange(prefix(prefix))).build();
    }

    private Admitted admit(Client client) {
        return SERVICE.layer.admission.admit(reader, client);
    }

    private Refusal refusal(Txn.Builder txn, RangeRead.Encoding encoding, Client client) {
        try (Admitted request = admit(client)) {
            Throwable failure = catchThrowable(() -> request.run(() -> reads.read(txn.build(), encoding)));
            assertThat(failure).isNotNull();
            return Refusal.from(failure).orElseThrow();
        }
    }

    @Test
    void theBranchThatDoesNotRunNeedsItsRightsToo() {
        Compare compare = Compare.newBuilder().setRange(prefix("")).setRelation(Compare.Relation.EQUAL).setExists(true).build();
        for (Txn.Builder inner : List.of(Txn.newBuilder().addThen(range("b")), Txn.newBuilder().addCompare(compare))) {
            Txn.Builder txn = Txn.newBuilder().addThen(range("a/1")).addOtherwise(Operation.newBuilder().setTxn(inner));
            assertThat(refusal(txn, VALUES, Client.NONE).kind()).isEqualTo(Refusal.Kind.FORBIDDEN);
        }
    }

    @Test
    void aLargeReadWaitsForItsMemoryAndKeepsItUntilTheRequestEnds() throws Exception {
        try (Admitted large = admit(Client.NONE); Admitted smaller = admit(Client.NONE)) {
            CompletableFuture<ReadResult> waiting;
            try (MemoryBudget.Hold _ = responses.reserveMore(0, responses.maxBytes(), Duration.ZERO).orElseThrow()) {
                waiting = CompletableFuture.supplyAsync(
                        () -> large.run(() -> reads.read(Txn.newBuilder().addThen(range("a/")).build(), VALUES)), Thread::startVirtualThread);
                await().until(responses::hasWaiters);
                ReadResult result = smaller.run(() -> reads.read(Txn.newBuilder().addThen(range("a/1")).build(), VALUES));
                assertThat(result.done().getResults(0).getRanged().getEntriesCount()).isEqualTo(11);
                store.compact(store.seed(Bytes.ofUtf8("a/new"), new byte[0]).modRevision());
            }
            ReadResult.Entries entries = waiting.get().paged().getFirst();
            smaller.rest();
            assertThat(budgets.results.budget().usedBytes()).isZero();
            AtomicInteger count = new AtomicInteger();
            large.run(() -> {
                entries.forEach(_ -> count.incrementAndGet());
                return true;
            });
            assertThat(count).hasValue(KEYS);
            assertThat(responses.usedBytes()).isBetween(ReadResult.PAGE_BYTES, 2 * ReadResult.PAGE_BYTES);
        }
    }

    @Test
    void aStreamWaitsForTheBudgetOfListsAndHoldsNoResultMeanwhile() throws Exception {
        try (Admitted large = admit(Client.NONE); Admitted empty = admit(Client.NONE)) {
            CompletableFuture<?> waiting;
            try (MemoryBudget.Hold _ = responses.reserveMore(0, responses.maxBytes(), Duration.ZERO).orElseThrow()) {
                waiting = CompletableFuture.runAsync(() -> admitStream(large, "a/"), Thread::startVirtualThread);
                await().until(responses::hasWaiters);
                assertThat(budgets.results.budget().usedBytes()).isZero();
                admitStream(empty, "a/none");
            }
            waiting.get();
            assertThat(responses.usedBytes()).isEqualTo(ReadResult.PAGE_BYTES);
        }
    }

    @Test
    void aBodyThatHasTheWholeBudgetDoesNotWaitForItself() {
        MemoryBudget bodies = budgets.bodies.budget();
        try (Admitted request = admit(Client.NONE)) {
            request.holdBody(bodies.maxBytes() + 1);
            assertThat(request.tryHoldBody(2 * bodies.maxBytes())).isTrue();
        }
        assertThat(bodies.usedBytes()).isZero();
    }

    private void admitStream(Admitted request, String prefix) {
        request.run(() -> {
            reads.admitStream(RangeQuery.of(KeySpan.prefix(Bytes.ofUtf8(prefix)), KEYS, ReadResult.PAGE_BYTES));
            return true;
        });
    }

    @Test
    void aPageBorrowsMemoryOnlyWhileItIsPlentiful() throws InterruptedException {
        MemoryBudget results = budgets.results.budget();
        readAPage(() -> assertThat(results.usedBytes()).isBetween(2L * VALUE_BYTES, results.maxBytes() / 2));
        try (MemoryBudget.Hold _ = results.reserveMore(0, results.maxBytes() / 2, Duration.ZERO).orElseThrow()) {
            long ofOthers = results.usedBytes();
            readAPage(() -> assertThat(results.usedBytes()).isEqualTo(ofOthers));
        }
    }

    @Test
    void aPageGivesItsLoanToAWaiterAndWaitsBehindIt() {
        MemoryBudget results = budgets.results.budget();
        FutureTask<Boolean> other = new FutureTask<>(() -> {
            try (MemoryBudget.Hold _ =
                    results.reserveMore(0, results.maxBytes(), Duration.ofMinutes(1)).orElseThrow()) {
                await().until(results::hasWaiters);
                return true;
            }
        });
        readAPage(() -> {
            Thread.ofPlatform().start(other);
            await().until(results::hasWaiters);
        });
        assertThat(other).succeedsWithin(Duration.ofMinutes(1));
    }

    /** The page has one entry. Afterwards, the request must hold the memory of that entry, and no more. */
    private void readAPage(Runnable whileItIsMeasured) {
        MemoryBudget results = budgets.results.budget();
        long ofOthers = results.usedBytes();
        Txn page = Txn.newBuilder().addThen(Operation.newBuilder().setRange(Range.newBuilder().setRange(prefix("a/7")).setLimit(500))).build();
        try (Admitted request = admit(Client.NONE)) {
            ReadResult result = request.run(() -> reads.read(page, (_, valueBytes) -> {
                whileItIsMeasured.run();
                return valueBytes;
            }));
            assertThat(result.done().getResults(0).getRanged().getEntries(0).getValue()).hasSize(VALUE_BYTES);
            assertThat(results.usedBytes() - ofOthers).isBetween((long) VALUE_BYTES, 2L * VALUE_BYTES);
        }
    }

    @Test
    void aResponseMayFillAGrpcMessageAndALargerOneIsRefused() {
        Txn.Builder txn = Txn.newBuilder().addThen(range("a/"));
        long perKey = RangeReads.MAX_ENCODED_BYTES / KEYS;
        try (Admitted request = admit(Client.NONE)) {
            assertThat(request.run(() -> reads.read(txn.build(), (_, _) -> perKey)).paged()).hasSize(1);
        }
        Refusal refusal = refusal(txn, (_, _) -> perKey + 1, Client.NONE);
        assertThat(refusal.kind()).isEqualTo(Refusal.Kind.INVALID);
        assertThat(refusal.detail()).contains(Long.toString(RangeReads.MAX_ENCODED_BYTES));
    }

    @Test
    void aLargeResultEndsWhenItsTimeIsOver() {
        Txn txn = Txn.newBuilder().addThen(range("a/")).build();
        try (Admitted request = admit(Client.NONE); PinnedView view = store.pin()) {
            RangeRead read = new RangeRead(view, txn.getThen(0).getRange(), VALUES);
            read.survey(0, Long.MAX_VALUE);
            ReadResult late = ReadResult.paged(view, new Branches(txn, _ -> true), List.of(read), request, Duration.ZERO);
            assertThat(catchThrowable(() -> late.paged().getFirst().forEach(_ -> {}))).hasMessageContaining("did not take the response");
        }
    }

    @Test
    void aReadEndsWhenItsClientHasLeft() {
        Client gone = new Client() {
            @Override
            public boolean isGone() {
                return true;
            }

            @Override
            public void disconnectIfBlocked(Duration silence) {}
        };
        assertThat(refusal(Txn.newBuilder().addThen(range("a/1")), VALUES, gone).detail()).contains("disconnected");
    }
}
