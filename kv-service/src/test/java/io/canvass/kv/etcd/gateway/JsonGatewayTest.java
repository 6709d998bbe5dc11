package io.canvass.kv.etcd.gateway;

import java.io.IOException;
import java.util.List;
import java.util.UUID;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.RawHttp;
import io.canvass.kv.etcd.RawHttp.Reply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static io.canvass.kv.etcd.RawHttp.base64;
import static io.canvass.kv.etcd.RawHttp.head;
import static io.canvass.kv.etcd.RawHttp.request;
import static org.assertj.core.api.Assertions.assertThat;

@Timeout(180)
@Tag("gate")
class JsonGatewayTest {
    private static final String CHUNKED = "Transfer-Encoding: chunked";

    private final int port = EtcdNode.shared().etcdPort();
    private final RawHttp http = new RawHttp(port);
    private final String name = "gateway/" + UUID.randomUUID();
    private final String key = "\"key\":\"" + base64(name) + "\"";

    JsonGatewayTest() throws IOException {}

    @AfterEach
    void disconnect() throws IOException {
        http.close();
    }

    private String put(String value) {
        return "{" + key + ",\"value\":\"" + base64(value) + "\"}";
    }

    private JsonNode stored() throws IOException {
        try (RawHttp other = new RawHttp(port)) {
            return other.post("/v3/kv/range", "{" + key + "}").json().path("kvs");
        }
    }

    private static JsonNode result(String chunk) {
        assertThat(chunk).endsWith("}\n").containsOnlyOnce("\n");
        return JsonMapper.shared().readTree(chunk).path("result");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v3/", "/v3beta/", "/v3alpha/"})
    void outputHasEtcdsNamesWithNumbersAsStringsAndNoDefaults(String root) throws IOException {
        String revision = http.post(root + "kv/put", put("???")).json().at("/header/revision").asString();

        assertThat(http.post(root + "kv/range?ignored=1", "{" + key + "}").body())
                .matches("\\{\"header\":\\{\"cluster_id\":\"\\d+\",\"member_id\":\"\\d+\",\"revision\":\"\\d+\",\"raft_term\":\"\\d+\"},.*")
                .endsWith("\"kvs\":[{" + key + ",\"create_revision\":\"" + revision + "\",\"mod_revision\":\"" + revision
                        + "\",\"version\":\"1\",\"value\":\"Pz8/\"}],\"count\":\"1\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "\"count_only\":true", "\"countOnly\":true,\"limit\":\"1\",\"sortOrder\":2", "\"count_only\":true,\"limit\":1e2,\"sort_target\":\"MOD\"",
        "\"count_only\":false,\"count_only\":true,\"limit\":null,\"unknown\":{\"a\":[\"}\\\"\",{}]}"
    })
    void inputMayUseEveryFormThatClientsSend(String fields) throws IOException {
        http.post("/v3/kv/put", put("v"));

        assertThat(http.post("/v3/kv/range", " \r\n{" + key + "," + fields + "}\n").body()).endsWith("},\"count\":\"1\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"key":"!"}                    | 'key' must be a string in base64
            {"key":5}                      | 'key' must be a string in base64
            {"limit":"x"}                  | 'limit' must be a whole number
            {"limit":1.5}                  | 'limit' must be a whole number
            {"limit":9223372036854775808}  | 'limit' must be a whole number
            {"limit":1e999999999}          | 'limit' must be a whole number
            {"sort_order":"UP"}            | 'sort_order' must be one of [NONE, ASCEND, DESCEND]
            {"count_only":"true"}          | 'count_only' must be true or false
            {"key":}                       | not valid JSON at byte 7
            {"key":                        | ends inside a JSON object
            []                             | must be a JSON object
            """, quoteCharacter = '`')
    void badInputIsNamedAndTheConnectionStaysUsable(String body, String problem) throws IOException {
        Reply reply = http.post("/v3/kv/range", body);

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.json().path("code").asInt()).isEqualTo(3);
        assertThat(reply.json().path("message").asString()).contains(problem);
        assertThat(http.get("/version").status()).isEqualTo(200);
    }

    @Test
    void anEmptyBodyIsAnEmptyMessageAndAnErrorHasEtcdsForm() throws IOException {
        Reply reply = http.post("/v3/kv/put", "");

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.body())
                .isEqualTo("{\"error\":\"etcdserver: key is not provided\",\"code\":3,\"message\":\"etcdserver: key is not provided\"}");
    }

    @Test
    void aTransactionThatIsTooDeepOrTooWideIsRefused() throws IOException {
        String deep = "{\"success\":[{\"request_txn\":".repeat(50_000);
        String wide = "{\"compare\":[" + "{},".repeat(500_000) + "{}]}";

        for (String body : List.of(deep, wide)) {
            assertThat(http.post("/v3/kv/txn", body).json().path("message").asString())
                    .isEqualTo("etcdserver: too many operations in txn request");
        }
    }

    @Test
    void theLargestWritePassesAndALargerOneGetsEtcdsError() throws IOException {
        assertThat(http.post("/v3/kv/put", put("x".repeat(1536 << 10))).json().path("message").asString())
                .isEqualTo("etcdserver: request is too large");
        assertThat(stored()).isEmpty();

        String value = "y".repeat(1_000_000);
        assertThat(http.send(head("POST", "/v3/kv/put", CHUNKED)).sendChunk(put(value)).sendChunk("").reply().status()).isEqualTo(200);
        assertThat(stored().at("/0/value").asString().equals(base64(value))).isTrue();
    }

    @Test
    void aBodyOverThreeMebibytesIsRefusedWithOrWithoutALength() throws IOException {
        String body = put("x".repeat(2400 << 10));

        assertThat(http.post("/v3/kv/put", body).status()).isEqualTo(429);
        assertThat(http.send(head("POST", "/v3/kv/put", CHUNKED)).sendChunk(body).sendChunk("").reply().status()).isEqualTo(429);
        assertThat(stored()).isEmpty();
    }

    @Test
    void aClientThatExpectsContinueSendsOnlyAnAcceptedBody() throws IOException {
        String body = put("x".repeat(50_000));

        assertThat(http.send(head("POST", "/v3/kv/put", "Expect: 100-continue", "Content-Length: " + body.length())).reply().status())
                .isEqualTo(100);
        assertThat(http.send(body).reply().status()).isEqualTo(200);

        Reply refused = http.send(head("POST", "/v3/kv/put", "Expect: 100-continue", "Content-Length: 9000000")).reply();
        assertThat(refused.status()).isEqualTo(429);
        assertThat(refused.headers()).containsEntry("connection", "close");
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        http.send((request("/v3/kv/put", put("v")) + request("/nowhere", "{}") + request("/v3/kv/range", "{" + key + "}")).repeat(20));

        for (int i = 1; i <= 20; i++) {
            assertThat(List.of(http.reply().status(), http.reply().status())).containsExactly(200, 404);
            assertThat(http.reply().json().at("/kvs/0/version").asString()).isEqualTo(Integer.toString(i));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v3/lease/keepalive", "/v3/kv/lease/keepalive"})
    void eachMessageOfABodyGetsOneChunkAndKeepAlivesEndWithTheBody(String path) throws IOException {
        assertThat(http.post(path, "{\"ID\":-71}{\"ID\":\"-72\"}\n {\"ID\":-73}").isChunked()).isTrue();

        for (String id : List.of("-71", "-72", "-73")) {
            assertThat(result(http.chunk()).path("ID").asString()).isEqualTo(id);
        }
        assertThat(http.chunk()).isEmpty();
        assertThat(http.get("/version").status()).isEqualTo(200);
    }

    @Test
    void aStreamAnswersWhileItsBodyIsOpenAndEndsWithAnErrorChunk() throws IOException {
        http.send(head("POST", "/v3/lease/keepalive", CHUNKED)).sendChunk("{\"ID\"").sendChunk(":-71}").reply();
        assertThat(result(http.chunk()).path("ID").asString()).isEqualTo("-71");
        assertThat(result(http.sendChunk("{\"ID\":-72}").chunk()).path("ID").asString()).isEqualTo("-72");

        assertThat(http.sendChunk("nonsense").chunk())
                .startsWith("{\"error\":{\"grpc_code\":3,\"http_code\":400,\"code\":3,\"message\":\"canvass: ")
                .endsWith("\"http_status\":\"Bad Request\"}}\n");
        assertThat(http.chunk()).isEmpty();
    }

    @Test
    void aWatchOutlivesItsBodyAndALargeEventIsOneChunk() throws IOException {
        http.post("/v3/watch", "{\"create_request\":{" + key + "}}");
        assertThat(result(http.chunk()).path("created").asBoolean()).isTrue();

        try (RawHttp writer = new RawHttp(port)) {
            writer.post("/v3/kv/put", put("x".repeat(300_000)));
            JsonNode event = result(http.chunk()).at("/events/0");
            assertThat(event.has("type")).isFalse();
            assertThat(event.at("/kv/value").asString()).hasSize(400_000);

            writer.post("/v3/kv/deleterange", "{" + key + "}");
            assertThat(result(http.chunk()).at("/events/0/type").asString()).isEqualTo("DELETE");
        }
    }

    @Test
    void aRangeOfManyPagesHasAllItsEntries() throws IOException {
        for (int i = 0; i < 6; i++) {
            http.post("/v3/kv/put", "{\"key\":\"" + base64(name + "/" + i) + "\",\"value\":\"" + "A".repeat(1_200_000) + "\"}");
        }
        String range = "{\"key\":\"" + base64(name + "/") + "\",\"range_end\":\"" + base64(name + "0") + "\"}";

        http.post("/v3/kv/txn", "{\"success\":[{\"request_range\":" + range + "},{\"request_range\":{" + key + "}}]}");
        JsonNode both = http.chunkedJson();
        http.post("/v3/kv/deleterange", range);

        assertThat(both.at("/responses/0/response_range/kvs").valueStream().map(entry -> entry.path("value").asString().length()))
                .hasSize(6)
                .containsOnly(1_200_000);
        assertThat(both.at("/responses/1/response_range").propertyNames()).containsExactly("header");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Origin: https://evil.example", "Sec-Fetch-Site: cross-site", "Origin: null"})
    void aPageFromAnotherSiteCannotWrite(String header) throws IOException {
        assertThat(http.post("/v3/kv/put", put("v"), header, "Content-Type: text/plain").status()).isEqualTo(403);
        assertThat(stored()).isEmpty();
    }

    @Test
    void aPageWhoseNameWasPointedAtLoopbackCannotWrite() throws IOException {
        String rebound = request("/v3/kv/put", put("v"), "Origin: http://evil.example").replace("localhost", "evil.example");

        assertThat(http.send(rebound).reply().status()).isEqualTo(403);
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "cluster/member/list, 200", "auth/status, 200", "maintenance/status, 200", "maintenance/alarm, 200", "lease/leases, 200",
        "kv/lease/timetolive, 200", "lease/revoke, 404", "maintenance/transfer-leadership, 400", "auth/authenticate, 400",
        "cluster/member/add, 501", "auth/enable, 400", "auth/user/changepw, 400", "auth/role/grant, 400"
    })
    void irregularPathsReachTheirMethods(String path, int status) throws IOException {
        Reply reply = http.post("/v3/" + path, "{}");

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.json().has(status == 200 ? "header" : "code")).isTrue();
    }

    @Test
    void aSnapshotIsStreamed() throws IOException {
        assertThat(http.post("/v3/maintenance/snapshot", "{}").status()).isEqualTo(200);
        assertThat(result(http.chunk()).propertyNames()).containsExactly("header", "remaining_bytes", "blob");
    }

    @Test
    void probesAnswer() throws IOException {
        http.post("/v3/kv/put", put("a leader exists"));

        assertThat(http.get("/version").body()).isEqualTo("{\"etcdserver\":\"3.6.0\",\"etcdcluster\":\"3.6.0\"}");
        assertThat(http.get("/health").body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
        assertThat(List.of(http.get("/livez").body(), http.get("/readyz").body())).containsOnly("ok\n");
        assertThat(http.get("/v3/kv/range").headers()).containsEntry("allow", "POST");
        assertThat(http.send("HEAD /livez HTTP/1.0\r\n\r\n").rest()).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
    }

    @Test
    void malformedHttpIsRefusedAndClosed() throws IOException {
        List<String> requests = List.of(
                "GET /version HTTP/1.1\r\n\r\n", "nonsense here\r\n\r\n", head("POST", "/v3/kv/put", "Transfer-Encoding: gzip"),
                head("POST", "/v3/kv/put", "Content-Length: 1", "Content-Length: 2"), head("POST", "/v3/kv/put", CHUNKED) + "zz\r\n",
                head("GET", "/version", "a: " + "b".repeat(17_000)), head("GET", "/version", "a:\r\n".repeat(100) + "b:"));

        for (String request : requests) {
            try (RawHttp own = new RawHttp(port)) {
                Reply reply = own.send(request).reply();
                assertThat(reply.status()).as(request).isIn(400, 431);
                assertThat(reply.headers()).as(request).containsEntry("connection", "close");
            }
        }
    }
}
