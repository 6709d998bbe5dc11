package io.canvass.kv.api;

import io.canvass.kv.node.service.LocalStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class ExpectedClusterTest extends ApiTest {
    private static final String OURS = "Kv-Cluster-Id: " + LocalStore.CLUSTER_ID;
    private static final String OTHER = "Kv-Cluster-Id: 00000000-0000-0000-0000-000000000001";

    @Test
    void aRequestForThisClusterIsServed() {
        Wire.Reply reply = http.put("/v1/kv/a", "1", OURS);
        assertThat(reply.status()).isEqualTo(201);
        assertThat(reply.header("Kv-Cluster-Id")).contains(LocalStore.CLUSTER_ID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/kv/a", "/v1/kv?prefix=", "/v1/watch?prefix=", "/v1/locks/a", "/v1/locks/a/watch", "/v1/leases/1"})
    void aReadForAnotherClusterIsRefused(String path) {
        Wire.Reply reply = http.get(path, OTHER);
        assertProblem(reply, 412, "cluster-changed");
        assertThat(reply.header("Kv-Cluster-Id")).contains(LocalStore.CLUSTER_ID);
    }

    @Test
    void aWriteForAnotherClusterIsNotReplicated() {
        assertOutcome(http.put("/v1/kv/a", "1", OTHER), "not-applied");
        assertProblem(http.put("/v1/kv/a", "1", OURS, OTHER), 412, "cluster-changed");
        assertProblem(http.json("/v1/leases/1/keepalive", "{}", OTHER), 412, "cluster-changed");
        assertProblem(http.delete("/v1/locks/a", "If-Match: \"1\"", OTHER), 412, "cluster-changed");
        assertProblem(http.put("/v1/kv/a", "1", "Kv-Cluster-Id: x"), 400, "invalid-request");
        assertThat(store.commands()).isEmpty();
    }
}
