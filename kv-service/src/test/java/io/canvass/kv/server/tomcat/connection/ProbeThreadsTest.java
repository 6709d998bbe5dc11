package io.canvass.kv.server.tomcat.connection;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ProbeThreadsTest {
    @ParameterizedTest
    @CsvSource({
        "GET /livez, true", "HEAD /readyz?a=/v1/, true", "OPTIONS /, true", "GET /kv/readyz, true",
        "GET /actuator/health/liveness, true", "GET /kv/manage/health/readiness, true", "GET /v1/kv/livez, false",
        "GET /kv/v1/kv/readyz, false", "PUT /livez, false", "GET /actuator/health, false", "GET /ui?/livez, false",
        "GET /actuator/health/readiness/raft, true", "GET /v1/kv/readyz/a, false"
    })
    void aProbeIsRecognizedUnderAPrefixButAKeyIsNot(String request, boolean probe) {
        ByteBuffer input = StandardCharsets.US_ASCII.encode("\n" + request + " HTTP/1.1\r\n").position(1);
        assertThat(ProbeThreads.isProbe(input)).isEqualTo(probe);
        assertThat(input.position()).isOne();
    }
}
