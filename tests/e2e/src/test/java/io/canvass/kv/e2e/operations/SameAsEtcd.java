package io.canvass.kv.e2e.operations;

import java.util.function.Consumer;

import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import io.canvass.kv.e2e.harness.SharedCluster;
import io.canvass.kv.etcd.differential.Differential;
import io.canvass.kv.node.support.etcd.RealEtcd;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Compares a follower with a real etcd. It runs early, because etcd must first be brought to the cluster's revision. */
@Timeout(7200)
@Tag("full")
@Order(1)
@ExtendWith(SharedCluster.class)
public class SameAsEtcd {
    private static final long SEED = Long.getLong("canvass.seed", 1);
    private static final int CALLS = Integer.getInteger("canvass.etcd.calls", 2000);
    private static final int READS_PER_CHANGE = Integer.getInteger("canvass.etcd.reads", 2);

    private static RealEtcd etcd;

    private final LocalCluster cluster;

    SameAsEtcd(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void startEtcd() {
        etcd = RealEtcd.start();
    }

    @AfterAll
    static void stopEtcd() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @Test
    void randomCallsGetTheSameAnswersAndEvents() {
        try (Differential differential = differential(_ -> {})) {
            differential.run(CALLS, READS_PER_CHANGE);
            System.out.println("The same as etcd " + etcd.version() + " with -Dcanvass.seed=" + SEED + ": " + differential);
            assertThat(differential.events()).as("compared events").isPositive();
            assertThat(differential.errors()).as("compared errors").hasSizeGreaterThan(8);
        }
    }

    @Test
    void aWrongCountIsNoticed() {
        requireNoticed("The answers differ: gRPC Range", reply -> {
            if (reply.has("more") && reply instanceof ObjectNode range) {
                range.put("count", Integer.toString(reply.path("kvs").size() + 1));
            }
        });
    }

    @Test
    void aWrongJsonTypeIsNoticed() {
        requireNoticed("The answers differ: POST /v3", reply -> {
            if (reply.has("code") && reply instanceof ObjectNode error) {
                error.put("code", reply.get("code").asString());
            }
        });
    }

    @Test
    void aMissingPreviousValueIsNoticed() {
        requireNoticed("The events of the watcher", reply -> reply.path("events").forEach(event -> ((ObjectNode) event).remove("prev_kv")));
    }

    private void requireNoticed(String message, Consumer<JsonNode> fault) {
        try (Differential differential = differential(fault)) {
            assertThatThrownBy(() -> differential.run(CALLS, READS_PER_CHANGE)).hasMessageContainingAll("-Dcanvass.seed=" + SEED, message);
        }
    }

    private Differential differential(Consumer<JsonNode> fault) {
        LocalNode follower = cluster.others(cluster.awaitLeader()).findFirst().orElseThrow();
        return new Differential(etcd.port(), follower.etcdPort(), SEED, fault);
    }
}
