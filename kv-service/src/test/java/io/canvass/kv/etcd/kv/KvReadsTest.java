package io.canvass.kv.etcd.kv;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.TxnResponse;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Ranges, streams of ranges and transactions without writes, over gRPC. */
@Tag("gate")
class KvReadsTest {
    private final EtcdNode node = EtcdNode.shared();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel()).withDeadlineAfter(2, TimeUnit.MINUTES);
    private final String prefix = UUID.randomUUID() + "/";

    @AfterEach
    void everythingIsGivenBack() {
        await().until(() -> node.bean(MeterRegistry.class).get("kv.capacity.used").tag("budget", "response_bytes").gauge().value() == 0);
    }

    private ByteString key(String name) {
        return ByteString.copyFromUtf8(prefix + name);
    }

    private long put(String name, String value) {
        return kv.put(PutRequest.newBuilder().setKey(key(name)).setValue(ByteString.copyFromUtf8(value)).build()).getHeader().getRevision();
    }

    private RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(key("")).setRangeEnd(key("~"));
    }

    private static RequestOp read(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    private String shown(RangeRequest.Builder request) {
        return shown(kv.range(request.build()));
    }

    private String shown(RangeResponse response) {
        return response.getKvsList().stream()
                .map(entry -> entry.getKey().toStringUtf8().substring(prefix.length()) + "=" + entry.getValue().toStringUtf8())
                .toList() + " of " + response.getCount() + (response.getMore() ? ", more" : "");
    }

    @Test
    void theCountIgnoresTheLimitAndTheFilters() {
        put("b", "3");
        long second = put("c", "1");
        put("a", "2");
        assertThat(shown(all())).isEqualTo("[a=2, b=3, c=1] of 3");
        assertThat(shown(all().setLimit(3))).isEqualTo("[a=2, b=3, c=1] of 3");
        assertThat(shown(all().setLimit(1).setKeysOnly(true))).isEqualTo("[a=] of 3, more");
        assertThat(shown(all().setLimit(1).setCountOnly(true))).isEqualTo("[] of 3");
        assertThat(shown(all().setLimit(2).setMinModRevision(second))).isEqualTo("[a=2, c=1] of 3");
        assertThat(shown(all().setLimit(2).setSortTarget(RangeRequest.SortTarget.VALUE).setKeysOnly(true))).isEqualTo("[c=, a=] of 3, more");
        assertThat(shown(all().setLimit(1).setSortOrder(RangeRequest.SortOrder.DESCEND))).isEqualTo("[c=1] of 3, more");
        assertThat(shown(all().setKey(key("c")).setRangeEnd(key("a")))).isEqualTo("[] of 0");
    }

    @Test
    void oneKeyIsReadFromMemoryOrFromDisk() {
        String large = "x".repeat(50_000);
        long revision = put("small", "1");
        put("large", large);
        for (boolean serializable : new boolean[] {false, true}) {
            RangeRequest.Builder one = RangeRequest.newBuilder().setSerializable(serializable);
            assertThat(shown(one.setKey(key("small")))).isEqualTo("[small=1] of 1");
            assertThat(shown(one.setKey(key("large")))).isEqualTo("[large=" + large + "] of 1");
            assertThat(shown(one.setKey(key("none")))).isEqualTo("[] of 0");
            assertThat(shown(one.setKey(key("small")).setMinModRevision(revision + 1))).isEqualTo("[] of 1");
        }
        assertThatThrownBy(() -> kv.range(RangeRequest.getDefaultInstance())).hasMessageEndingWith("etcdserver: key is not provided");
    }

    @Test
    void aReadOfThePastHasTheCurrentRevisionInItsHeader() {
        long first = put("a", "1");
        long second = put("a", "2");
        RangeResponse past = kv.range(all().setRevision(first).build());
        assertThat(shown(past)).isEqualTo("[a=1] of 1");
        assertThat(past.getHeader().getRevision()).isGreaterThanOrEqualTo(second);
        assertThatThrownBy(() -> kv.range(all().setRevision(Long.MAX_VALUE).build())).hasMessageEndingWith("is a future revision");
        kv.compact(CompactionRequest.newBuilder().setRevision(second).build());
        assertThatThrownBy(() -> kv.range(all().setRevision(first).build())).hasMessageEndingWith("has been compacted");
    }

    @Test
    void aTransactionWithoutWritesChoosesItsBranchesAndUsesNoRevision() {
        put("a", "1");
        long revision = put("b", "2");
        Compare.Builder below = Compare.newBuilder().setKey(key("")).setRangeEnd(key("~"))
                .setTarget(Compare.CompareTarget.MOD).setResult(Compare.CompareResult.LESS);
        TxnRequest.Builder inner = TxnRequest.newBuilder().addCompare(below.setModRevision(revision))
                .addSuccess(read(all().setRevision(Long.MAX_VALUE)))
                .addFailure(read(RangeRequest.newBuilder().setKey(key("b"))));
        TxnResponse response = kv.txn(TxnRequest.newBuilder().addCompare(below.setModRevision(revision + 1))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner)).addSuccess(read(all().setLimit(1))).build());

        assertThat(response.getSucceeded()).isTrue();
        assertThat(response.getResponses(0).getResponseTxn().getSucceeded()).isFalse();
        assertThat(shown(response.getResponses(0).getResponseTxn().getResponses(0).getResponseRange())).isEqualTo("[b=2] of 1");
        assertThat(shown(response.getResponses(1).getResponseRange())).isEqualTo("[a=1] of 2, more");
        assertThat(response.getResponses(1).getResponseRange().getHeader().getRevision()).isEqualTo(response.getHeader().getRevision());
    }

    /** Returns the entries, which are too large for one response on the heap. */
    private List<KeyValue> fillLarge() {
        List<KeyValue> entries = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            put("k" + (10 + i), Integer.toString(9 - i % 10).repeat(i % 3 == 0 ? i : 150_000));
            entries.add(kv.range(RangeRequest.newBuilder().setKey(key("k" + (10 + i))).build()).getKvs(0));
        }
        return entries;
    }

    @Test
    void aLargeResponseIsEncodedFromTheStore() {
        List<KeyValue> entries = fillLarge();
        RangeResponse whole = kv.range(all().build());
        assertThat(whole.getKvsList()).isEqualTo(entries);
        assertThat(whole.getCount()).isEqualTo(30);
        assertThat(whole.getHeader().getClusterId()).isNotZero();

        RequestOp newest = read(all().setSortTarget(RangeRequest.SortTarget.MOD).setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(29));
        TxnResponse txn = kv.txn(TxnRequest.newBuilder()
                .addSuccess(read(all().setLimit(1)))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(newest)))
                .addSuccess(read(all().setCountOnly(true)))
                .build());
        assertThat(txn.getResponses(0).getResponseRange().getKvsList()).isEqualTo(entries.subList(0, 1));
        assertThat(txn.getResponses(1).getResponseTxn().getResponses(0).getResponseRange().getKvsList())
                .isEqualTo(entries.reversed().subList(0, 29));
        assertThat(shown(txn.getResponses(2).getResponseRange())).isEqualTo("[] of 30");
    }

    @Test
    void aLargeJsonResponseIsEncodedFromTheStore() throws Exception {
        for (String name : List.of("a", "b", "c", "d", "e", "f")) {
            put(name, "x".repeat(750_000));
        }
        String range = "{\"request_range\":{\"key\":\"" + base64("a") + "\",\"range_end\":\"" + base64("~") + "\"}}";
        assertThat(postTxn(range, 2).at("/responses/1/response_range/kvs/0/value").asString()).hasSize(1_000_000);
    }

    private String base64(String name) {
        return Base64.getEncoder().encodeToString(key(name).toByteArray());
    }

    private JsonNode postTxn(String operation, int times) throws Exception {
        String body = "{\"success\":[" + String.join(",", Collections.nCopies(times, operation)) + "]}";
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.etcdPort() + "/v3/kv/txn"))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return new JsonMapper().readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        }
    }

    @Test
    void aStreamHasItsSummaryInTheLastChunk() {
        List<KeyValue> entries = fillLarge();
        for (int limit : new int[] {0, 20}) {
            List<RangeResponse> chunks = chunks(all().setLimit(limit));
            assertThat(chunks.stream().flatMap(chunk -> chunk.getKvsList().stream()).toList()).isEqualTo(entries.subList(0, limit == 0 ? 30 : limit));
            assertThat(chunks.subList(0, chunks.size() - 1)).isNotEmpty().noneMatch(chunk -> chunk.hasHeader() || chunk.getCount() != 0);
            assertThat(chunks.getLast().hasHeader()).isTrue();
            assertThat(chunks.getLast().getCount()).isEqualTo(30);
            assertThat(chunks.getLast().getMore()).isEqualTo(limit != 0);
        }
        assertThat(chunks(all().setCountOnly(true))).extracting(this::shown).containsExactly("[] of 30");
        assertThatThrownBy(() -> chunks(all().setMinModRevision(1))).hasMessageStartingWith("UNIMPLEMENTED");
    }

    private List<RangeResponse> chunks(RangeRequest.Builder request) {
        List<RangeResponse> chunks = new ArrayList<>();
        kv.rangeStream(request.build()).forEachRemaining(chunk -> chunks.add(chunk.getRangeResponse()));
        return chunks;
    }
}
