package io.canvass.kv.http.keys;

import java.util.List;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/** Ranges in transactions. */
class TxnRangesTest extends ApiTest {
    @BeforeEach
    void fill() {
        http.put("/v1/kv/q/b", "0");
        http.put("/v1/kv/q/c", "1");
        http.put("/v1/kv/q/a", "2");
        http.put("/v1/kv/q/b", "3");
        http.put("/v1/kv/z", "4");
    }

    private Wire.Reply txn(String body, String... headers) {
        return http.json("/v1/txn", body.replace('\'', '"'), headers);
    }

    private static List<String> keys(JsonNode items) {
        return items.valueStream().map(item -> item.path("key").asString()).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
        "|q/a q/b q/c z|false", "'all':true,'limit':4|q/a q/b q/c z|false", "'prefix':'q/','limit':2|q/a q/b|true",
        "'start':'q/b','end':'z','reverse':true|q/c q/b|false", "'start64':'eg'|z|false", "'start':'z','end':'z'||false",
        "'prefix':'q/','sortBy':'createRevision','limit':1|q/b|true", "'prefix':'q/','sortBy':'revision'|q/c q/a q/b|false",
        "'prefix':'q/','sortBy':'version','reverse':true|q/b q/a q/c|false", "'sortBy':'value','reverse':true,'limit':2|z q/b|true"
    })
    void aRangeIsSortedAndThenLimited(String members, String keys, boolean more) {
        Wire.Reply reply = txn("{'then':[{'range':{" + (members == null ? "" : members) + "}}]}");
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        JsonNode range = reply.json().at("/results/0/range");
        assertThat(String.join(" ", keys(range.path("items")))).isEqualTo(keys == null ? "" : keys);
        assertThat(range.path("count").asInt()).isEqualTo(range.path("items").size());
        assertThat(range.path("more").asBoolean()).isEqualTo(more);
    }

    @Test
    void rangesSeeEarlierOperationsAndARetryGetsTheSameResult() {
        String body = "{'then':[{'put':{'key':'y','value':'5'}},{'delete':{'start':'q/c','end':'r','prev':true}},"
                + "{'range':{'start':'q/c','keysOnly':true,'limit':1}},{'range':{'prefix':'q/','countOnly':true}}]}";
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(txn(body, "Idempotency-Key: once").text().replace('"', '\'')).endsWith(
                    "{'delete':{'deleted':1,'prevItems':[{'key':'q/c','value':'1','revision':2,'createRevision':2,'version':1}]}},"
                            + "{'range':{'items':[{'key':'y','revision':6,'createRevision':6,'version':1}],'count':1,'more':true}},"
                            + "{'range':{'count':2}}]}\n");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
        "'prefix':'q/','revision':{'lte':4}|true", "'prefix':'q/','revision':{'lte':3}|false", "'all':true,'value':{'gt':'0'}|true",
        "'start':'q/','end':'q/b','version':{'eq':1}|true", "'prefix':'q/','exists':false|false", "'prefix':'r','exists':false|true",
        "'prefix':'r','exists':true|false", "'prefix':'r','value':{'eq':''}|false"
    })
    void aComparisonOfARangeMustHoldForEveryKey(String comparison, boolean holds) {
        Wire.Reply reply = txn("{'if':[{" + comparison + "}]}");
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        assertThat(reply.json().path("succeeded").asBoolean()).isEqualTo(holds);
    }

    @Test
    void a412MayContainARange() {
        Wire.Reply reply = http.json("/v1/txn?on-fail=412",
                "{'if':[{'prefix':'q/','exists':false}],'else':[{'range':{'prefix':'q/'}}]}".replace('\'', '"'));
        assertProblem(reply, 412, "precondition-failed");
        assertThat(keys(reply.json().at("/results/0/range/items"))).containsExactly("q/a", "q/b", "q/c");
    }

    @Test
    void theRangesOfATransactionMayHoldTenThousandKeys() {
        for (int i = 0; i < 100; i++) {
            store.seed(Bytes.ofUtf8("many/" + i), new byte[0]);
        }
        String counts = ",{'range':{'prefix':'many/','countOnly':true}}".repeat(100);
        Wire.Reply reply = txn("{'then':[{'put':{'key':'new','value':''}},{'range':{'prefix':'z'}}" + counts + "]}");
        assertProblem(reply, 413, "too-many-operations");
        assertOutcome(reply, "not-applied");
        assertThat(reply.json().path("limit").asInt()).isEqualTo(10_000);
        assertThat(store.contents()).doesNotContainKey("new");
        assertThat(txn("{'then':[{'put':{'key':'new','value':''}}" + counts + "]}").status()).isEqualTo(200);
    }

    @Test
    void aBatchHasNeitherRangeReadsNorPreviousValuesOfARange() {
        for (String line : List.of("{\"range\":{}}", "{\"delete\":{\"prefix\":\"q/\",\"prev\":true}}")) {
            assertThat(http.post("/v1/batch", "application/x-ndjson", line + "\n").text()).contains("invalid-request");
        }
        assertThat(store.contents()).hasSize(4);
    }
}
