package io.canvass.kv.server;

import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.Wire;
import org.junit.jupiter.api.Test;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code OPTIONS /}, HAProxy's default health check. */
class RootCheckTest extends ApiTest {
    @Test
    void theRootMirrorsTheReadinessProbe() {
        Wire.Reply ready = http.raw("OPTIONS / HTTP/1.0\r\n\r\n");
        assertThat(ready.status()).isEqualTo(200);
        assertThat(ready.header("Allow")).contains("OPTIONS");
        become(ReadinessState.REFUSING_TRAFFIC);
        try {
            assertThat(http.call("OPTIONS", "/", new byte[0]).status()).isEqualTo(503);
        } finally {
            become(ReadinessState.ACCEPTING_TRAFFIC);
        }
        assertProblem(http.get("/"), 404, "not-found");
    }

    private void become(ReadinessState state) {
        server.bean(ApplicationAvailabilityBean.class).onApplicationEvent(new AvailabilityChangeEvent<>(this, state));
    }
}
