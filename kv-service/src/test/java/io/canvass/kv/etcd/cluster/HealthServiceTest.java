package io.canvass.kv.etcd.cluster;

import java.util.Iterator;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.proto.etcd.HealthCheckRequest;
import io.canvass.proto.etcd.HealthCheckResponse;
import io.canvass.proto.etcd.HealthCheckResponse.ServingStatus;
import io.canvass.proto.etcd.HealthGrpc;
import io.grpc.Context;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Timeout(120)
class HealthServiceTest {
    private static final HealthCheckRequest NODE = HealthCheckRequest.getDefaultInstance();

    private final AtomicBoolean ready = new AtomicBoolean(true);
    private final HealthService service = new HealthService(ready::get, 2);
    private final LoopbackPeers server = new LoopbackPeers().serve("node", service);
    private final HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(server.channelTo("node"));

    @AfterEach
    void close() {
        server.close();
        service.close();
    }

    @Test
    void aCheckFollowsReadinessAndKnowsNoOtherService() {
        assertThat(health.check(NODE).getStatus()).isEqualTo(ServingStatus.SERVING);
        ready.set(false);
        assertThat(health.check(NODE).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        HealthCheckRequest other = HealthCheckRequest.newBuilder().setService("other").build();
        assertThatThrownBy(() -> health.check(other)).hasMessage("NOT_FOUND: unknown service");
        assertThat(health.watch(other).next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
    }

    @Test
    void aWatchGetsEachChangeOnce() {
        ready.set(false);
        Iterator<HealthCheckResponse> watch = health.watch(NODE);
        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        service.poll();
        ready.set(true);
        service.poll();
        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void aWatchStartsThePolling() {
        Iterator<HealthCheckResponse> watch = health.watch(NODE);
        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);

        ready.set(false);

        assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void watchesAreLimitedAndACancelledOneFreesItsPlace() throws Exception {
        health.watch(NODE).next();
        try (Context.CancellableContext second = Context.current().withCancellation()) {
            second.call(() -> health.watch(NODE).next());
            assertThatThrownBy(() -> health.watch(NODE).next()).hasMessage("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        }
        await().forever().ignoreExceptions().until(() -> health.watch(NODE).hasNext());
    }
}
