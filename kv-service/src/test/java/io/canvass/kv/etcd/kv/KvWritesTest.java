package io.canvass.kv.etcd.kv;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.DeleteRangeResponse;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.micrometer.core.instrument.MeterRegistry;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Writes at their limits, where Canvass and etcd differ. The differential test covers all other writes. */
@Tag("gate")
class KvWritesTest {
    private static final int LIST_ENTRIES = 128;
    private static final int MIB = 1 << 20;

    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(EtcdNode.shared().channel()).withDeadlineAfter(2, TimeUnit.MINUTES);
    private final String prefix = UUID.randomUUID() + "/";

    private ByteString key(Object name) {
        return ByteString.copyFromUtf8(prefix + name);
    }

    private RequestOp put(int number, int valueBytes) {
        return RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key(100_000 + number)).setValue(ByteString.copyFrom(new byte[valueBytes])))
                .build();
    }

    private List<RequestOp> puts(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> put(number, 1)).toList();
    }

    private DeleteRangeRequest.Builder all() {
        return DeleteRangeRequest.newBuilder().setKey(key("")).setRangeEnd(key("~"));
    }

    private long count() {
        return kv.range(RangeRequest.newBuilder().setKey(key("")).setRangeEnd(key("~")).setCountOnly(true).build()).getCount();
    }

    private static void assertInvalid(String text, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
            assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(refused.getStatus().getDescription()).contains(text);
        });
    }

    @Test
    void eachListOfATransactionHoldsAsManyEntriesAsInEtcd() {
        Compare differs = Compare.newBuilder()
                .setKey(key("missing"))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.NOT_EQUAL)
                .build();
        TxnRequest full = TxnRequest.newBuilder()
                .addAllCompare(Stream.generate(() -> differs).limit(LIST_ENTRIES).toList())
                .addAllSuccess(puts(0, LIST_ENTRIES))
                .addAllFailure(puts(0, LIST_ENTRIES))
                .build();

        assertInvalid("too many operations in txn request", () -> kv.txn(full.toBuilder().addSuccess(put(LIST_ENTRIES, 1)).build()));
        assertThat(count()).isZero();
        assertThat(kv.txn(full).getSucceeded()).as("a missing key has no value that differs").isFalse();
        assertThat(count()).isEqualTo(LIST_ENTRIES);
    }

    @Test
    void transactionsNestUpToTheStatedDepth() {
        TxnRequest nested = TxnRequest.newBuilder().addSuccess(put(0, 1)).build();
        for (int depth = 1; depth < ApplyLimits.MAX_TXN_DEPTH; depth++) {
            nested = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(nested)).build();
        }
        TxnRequest deeper = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(nested)).build();

        assertInvalid("too many operations in txn request", () -> kv.txn(deeper));
        assertThat(count()).isZero();
        assertThat(kv.txn(nested).getSucceeded()).isTrue();
        assertThat(count()).isOne();
    }

    @Test
    void aRangeThatExceedsOneLogEntryIsDeletedInParts() {
        int keys = ApplyLimits.MAX_DELETED_KEYS + 1;
        for (int from = 0; from < keys; from += LIST_ENTRIES) {
            kv.txn(TxnRequest.newBuilder().addAllSuccess(puts(from, Math.min(keys, from + LIST_ENTRIES))).build());
        }

        DeleteRangeResponse deleted = kv.deleteRange(all().setPrevKv(true).build());

        assertThat(deleted.getDeleted()).isEqualTo(keys);
        assertThat(deleted.getPrevKvsList().stream().map(KeyValue::getKey).toList())
                .isEqualTo(IntStream.range(0, keys).mapToObj(number -> key(100_000 + number)).toList());
        assertThat(count()).isZero();
    }

    @Test
    void aTransactionDeletesTheStatedNumberOfKeysInOneRevision() {
        int keys = 100_001;
        for (int from = 0; from < keys; from += LIST_ENTRIES) {
            kv.txn(TxnRequest.newBuilder().addAllSuccess(puts(from, Math.min(keys, from + LIST_ENTRIES))).build());
        }
        TxnRequest delete = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(all())).build();

        assertInvalid("The limit is 100000", () -> kv.txn(delete));
        assertThat(EtcdNode.shared().bean(MeterRegistry.class).counter("kv.limit.refusals", "limit", "deleted keys").count()).isPositive();
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key(100_000)).build());

        assertThat(kv.txn(delete).getResponses(0).getResponseDeleteRange().getDeleted()).isEqualTo(100_000);
        assertThat(count()).isZero();
    }

    @Test
    void eachOfEtcdsFlagsNeedsOneSetting() {
        try (EtcdNode node = EtcdNode.start("kv.etcd.max-txn-ops=1024", "kv.etcd.max-request-size=10MB")) {
            KVGrpc.KVBlockingStub raised = KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(2, TimeUnit.MINUTES);

            raised.txn(TxnRequest.newBuilder().addAllSuccess(puts(0, 1024)).addAllFailure(puts(0, 1024)).build());
            raised.txn(TxnRequest.newBuilder().addSuccess(put(0, 8 * MIB)).addSuccess(put(1, 2 * MIB - 1024)).build());

            assertInvalid("too many operations", () -> raised.txn(TxnRequest.newBuilder().addAllSuccess(puts(0, 1025)).build()));
            assertInvalid("request is too large",
                    () -> raised.txn(TxnRequest.newBuilder().addSuccess(put(0, 5 * MIB)).addSuccess(put(1, 5 * MIB)).build()));
        }
    }

    private void fill(int keys) {
        for (int number = 0; number < keys; number++) {
            kv.put(put(number, MIB).getRequestPut());
        }
    }

    @Test
    void aTransactionReturnsLargePreviousValuesBesideItsOtherResults() {
        fill(10);
        RangeRequest first = RangeRequest.newBuilder().setKey(key(100_000)).build();
        PutRequest outside = PutRequest.newBuilder().setKey(key("~")).build();

        TxnResponse response = kv.txn(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(first))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(all().setPrevKv(true)))
                .addSuccess(RequestOp.newBuilder().setRequestPut(outside))
                .build());

        List<KeyValue> previous = response.getResponses(1).getResponseDeleteRange().getPrevKvsList();
        assertThat(previous).extracting(entry -> entry.getValue().size()).hasSize(10).containsOnly(MIB);
        assertThat(response.getResponses(0).getResponseRange().getKvsList().equals(previous.subList(0, 1))).isTrue();
        assertThat(response.getResponses(2).getResponsePut().getHeader().getRevision())
                .isEqualTo(response.getHeader().getRevision());
    }

    @Test
    void theGatewayReturnsLargePreviousValues() throws IOException {
        fill(3);
        String body = "{\"key\":\"" + RawHttp.base64(prefix) + "\",\"range_end\":\"" + RawHttp.base64(prefix + "~")
                + "\",\"prev_kv\":true}";

        try (RawHttp http = new RawHttp(EtcdNode.shared().etcdPort())) {
            assertThat(http.post("/v3/kv/deleterange", body).isChunked()).isTrue();
            JsonNode response = http.chunkedJson();

            assertThat(response.path("deleted").asString()).isEqualTo("3");
            assertThat(response.path("prev_kvs").valueStream().map(entry -> entry.path("value").binaryValue().length))
                    .containsExactly(MIB, MIB, MIB);
        }
    }

    @Test
    void previousValuesOfAnySizeAreReturned() {
        int keys = 34;
        fill(keys);

        DeleteRangeResponse deleted = kv.deleteRange(all().setPrevKv(true).build());

        assertThat(deleted.getPrevKvsList()).extracting(entry -> entry.getValue().size())
                .hasSize(keys).containsOnly(MIB);
        RangeRequest before = RangeRequest.newBuilder()
                .setKey(key(""))
                .setRangeEnd(key("~"))
                .setCountOnly(true)
                .setRevision(deleted.getHeader().getRevision() - 1)
                .build();
        assertThat(kv.range(before).getCount()).as("all keys go in one revision").isEqualTo(keys);
    }
}
