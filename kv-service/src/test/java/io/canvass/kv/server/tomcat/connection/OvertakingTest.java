package io.canvass.kv.server.tomcat.connection;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.node.support.tasks.BusyCarriers;
import io.canvass.kv.server.tomcat.fast.FastPath;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Each request here has a new connection. */
@Timeout(120)
@Tag("full")
class OvertakingTest extends ApiTest {
    @Test
    void probesAndSmallWritesDoNotWaitForVirtualThreads() throws InterruptedException {
        try (BusyCarriers _ = new BusyCarriers()) {
            assertThat(http.get("/livez").status()).isEqualTo(200);
            assertThat(http.get("/readyz").status()).isEqualTo(200);
            assertThat(http.call("HEAD", "/readyz", new byte[0]).status()).isEqualTo(200);
            assertThat(http.call("OPTIONS", "/", new byte[0]).status()).isEqualTo(200);
            assertThat(http.put("/v1/kv/overtaking/small", "green").status()).isEqualTo(201);
            assertThat(http.put("/v1/kv/overtaking/larger", "v".repeat(5000)).status()).isEqualTo(201);
        }
        assertThat(http.get("/v1/kv/overtaking/small").text()).isEqualTo("green");
        assertThat(http.get("/v1/kv/overtaking/larger").text()).isEqualTo("v".repeat(5000));
    }

    @Test
    void aValueThatEndsAroundTheFirstReadIsStoredWhole() {
        for (int length = 850; length < 1050; length++) {
            String value = "v".repeat(length) + length;
            http.put("/v1/kv/overtaking/sized", value);
            assertThat(http.get("/v1/kv/overtaking/sized").text()).isEqualTo(value);
        }
    }

    @Test
    void headersOfAnyLengthAroundTheFirstReadStillTakeTheFastPath() {
        FastPath fast = server.bean(FastPath.class);
        for (int padding = 850; padding < 1050; padding++) {
            long before = fast.requests();
            assertThat(http.get("/v1/kv/overtaking/absent", "X-Padding: " + "p".repeat(padding)).status()).isEqualTo(404);
            assertThat(fast.requests()).as("with %d bytes", padding).isGreaterThan(before);
        }
    }
}
