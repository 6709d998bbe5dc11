package io.canvass.kv.http.request;

import java.util.List;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Parsers must handle long input without recursion per character and in linear time. */
@Timeout(60)
@Tag("full")
class LongHeadersTest extends ApiTest {
    private static final int CHARACTERS = 6000;
    private static final List<String> PIECES = List.of("a", "1", "\"", "\\\"", ",", " ,", "; ", "=", "a=b;", "W/\"1\",", "a/b;q=1,", "%41", "+");
    private static final List<String> QUOTED = List.of("", "\"");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Accept", "Authorization", "Content-Encoding", "Content-Type", "Forwarded", "Idempotency-Key", "If-Match",
                "If-None-Match", "Kv-Cluster-Id", "Kv-Routing", "Last-Event-ID", "Origin", "Prefer", "Range", "Repr-Digest", "X-Forwarded-For",
                "X-Request-Id", "traceparent", "Cookie"
            })
    void aLongHeaderCausesNoServerError(String header) {
        for (String piece : PIECES) {
            for (String quote : QUOTED) {
                String line = header + ": " + quote + piece.repeat(CHARACTERS / piece.length()) + quote;
                assertSound(http.get("/v1/kv/none?wait=1ms", line), line);
                assertSound(http.put("/v1/kv/a", "1", line), line);
                assertSound(http.call("HEAD", "/v1/watch?prefix=", new byte[0], line), line);
                assertSound(http.call("POST", "/v1/snapshot/verify", new byte[] {1}, line), line);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/kv?prefix=", "/v1/kv?cursor=", "/v1/kv?limit=", "/v1/kv?consistency=", "/v1/kv/a?timeout=", "/v1/watch?events=",
                "/v1/leases?cursor=", "/v1/leases/", "/v1/auth/roles/", "/v1/cluster/members/", "/v1/kv64/", "/v1/kv/", "/problems/"
            })
    void aLongUrlCausesNoServerError(String target) {
        for (String piece : List.of("a", "1", "%22", "%5C%22", ",", "a=b;", "-", "a.", "+")) {
            assertSound(http.get(target + piece.repeat(CHARACTERS / piece.length())), target + piece);
        }
    }

    private static void assertSound(Wire.Reply reply, String what) {
        assertThat(reply.status()).as("%.60s %s", what, reply.text()).isLessThan(500);
    }
}
