package io.canvass.kv.api;

import io.canvass.kv.node.security.AuditLog;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ForwardedAddressTest {
    /** By default, Spring Boot trusts forwarding headers on Kubernetes. */
    @Test
    void aClientCannotChooseItsAddressOnKubernetes() {
        TestServer server = TestServer.guarded("--spring.main.cloud-platform=kubernetes");
        try {
            Wire http = new Wire(server.port());
            assertThat(http.get("/v1/kv/x", "X-Forwarded-For: 203.0.113.9", "Forwarded: for=203.0.113.9").status()).isEqualTo(401);
            assertThat(server.bean(AuditLog.class).page(0, 10).entries())
                    .extracting(AuditLog.Entry::remote)
                    .containsExactly("127.0.0.1");
        } finally {
            server.stop();
        }
    }
}
