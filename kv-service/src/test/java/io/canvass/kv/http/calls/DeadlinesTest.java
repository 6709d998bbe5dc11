package io.canvass.kv.http.calls;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

import io.canvass.client.CanvassClient;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The Idempotency-Since and Kv-Time headers. */
class DeadlinesTest extends ApiTest {
    private static final String KEY = "Idempotency-Key: k";
    private static final String JSON = "Content-Type: application/json";

    @ParameterizedTest
    @CsvSource({
        "PUT, /v1/kv/a, 2", "PUT, /v1/kv/a?prev=true, 2", "DELETE, /v1/kv/a, ''", "DELETE, /v1/kv?prefix=a, ''",
        "POST, /v1/counters/a?add=1, ''", "DELETE, /v1/counters/a, ''", "POST, /v1/txn, '{\"then\":[{\"delete\":{\"key\":\"a\"}}]}'",
        "POST, /v1/leases, '{\"ttl\":\"1m\"}'", "DELETE, /v1/leases/2, ''", "POST, /v1/compact, '{\"revision\":1}'"
    })
    void everyKindOfWriteLearnsTheTimeAndIsRefusedAfterItsDeadline(String method, String target, String text) {
        http.put("/v1/kv/a", "1");
        http.json("/v1/leases", "{\"ttl\":\"1h\"}");
        byte[] body = text.getBytes(StandardCharsets.UTF_8);

        Wire.Reply asked = http.call(method, target, body, JSON, KEY, "Idempotency-Since: 0");
        assertProblem(asked, 428, "idempotency-since-unknown");
        assertOutcome(asked, "not-applied");
        assertThat(store.contents()).isEqualTo(Map.of("a", "1"));
        String since = "Idempotency-Since: " + asked.header("Kv-Time").orElseThrow();

        store.passTime(Duration.ofMinutes(10));
        Wire.Reply first = http.call(method, target, body, JSON, KEY, since);
        assertThat(first.status()).as(first.text()).isLessThan(300);
        assertThat(first.header("Kv-Time")).isPresent().isNotEqualTo(asked.header("Kv-Time"));

        store.passTime(Duration.ofHours(1));
        assertThat(http.call(method, target, body, JSON, KEY, since).header("Idempotency-Replayed")).contains("true");

        store.passTime(Duration.ofDays(1));
        Wire.Reply late = http.call(method, target, body, JSON, KEY, since);
        assertProblem(late, 410, "idempotency-expired");
        assertOutcome(late, "unknown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "soon", "1.5", "1, 2", "9999999999999999999"})
    void aMalformedTimeIsRejected(String time) {
        assertProblem(http.put("/v1/kv/a", "1", KEY, "Idempotency-Since: " + time), 400, "invalid-request");
        assertThat(store.commands()).isEmpty();
    }

    @Test
    void aDeadlineNeedsAKey() {
        assertProblem(http.put("/v1/kv/a", "1", "Idempotency-Since: 0"), 400, "invalid-request");
    }

    @Test
    void noCopyOfTheJavaClientsWritesIsAppliedAfterItsResultHasExpired() {
        try (CanvassClient client = CanvassClient.of("http://localhost:" + server.port())) {
            client.counter("sold").add(1);
            client.counter("sold").add(1);
        }
        assertThat(store.commands()).as("only the first write asks for the time").hasSize(3);
        store.passTime(Duration.ofDays(2));

        for (Command copy : store.commands()) {
            assertThat(store.apply(copy).getRefused().getReason()).isIn(Refused.Reason.SINCE_UNKNOWN, Refused.Reason.DEADLINE_PASSED);
        }
        assertThat(store.contents()).isEqualTo(Map.of("sold", "2"));
    }
}
