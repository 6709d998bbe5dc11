package io.canvass.kv.e2e.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import com.google.protobuf.ByteString;
import io.canvass.kv.e2e.harness.EtcdConnection;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.Secured;
import io.canvass.kv.e2e.harness.Threads;
import io.canvass.proto.etcd.PutRequest;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * New nodes with TLS and the default timeouts get large values at full speed, before their code is compiled.
 */
@Tag("timed")
@Tag("alone")
@Timeout(900)
class TimedColdStart {
    private static final int CALLERS_PER_NODE = 40;
    private static final int VALUE_BYTES = 60_000;
    private static final int KEYS = 2000;
    private static final Duration LENGTH = Duration.ofSeconds(20);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(15);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

    @RegisterExtension
    private final LocalCluster cluster =
            LocalCluster.ofRelease(TimedEtcdAtChartSize::asInTheChart, new Secured(), 3).withEtcdPorts();

    private final List<EtcdConnection> connections = new ArrayList<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    @AfterEach
    void disconnect() {
        connections.forEach(EtcdConnection::close);
    }

    @Test
    void theLeaderStays() {
        long epoch = cluster.awaitLeader().health().epoch();
        cluster.nodes().forEach(node -> connections.add(new EtcdConnection(node, node.access())));
        long endNanos = System.nanoTime() + LENGTH.toNanos();
        Threads callers = new Threads();
        for (int i = 0; i < CALLERS_PER_NODE; i++) {
            connections.forEach(connection -> callers.start("caller", () -> writeUntil(endNanos, connection)));
        }
        callers.join();
        callers.assertEndedNormally();

        System.out.println(acknowledged + " writes were acknowledged, and " + failed + " failed");
        assertThat(cluster.awaitLeader().health().epoch()).as("the epoch").isEqualTo(epoch);
        // An overloaded node may refuse writes, but a cluster that refuses most of them was not under load.
        assertThat(acknowledged.get()).as("acknowledged writes").isGreaterThan(failed.get());
    }

    private void writeUntil(long endNanos, EtcdConnection connection) {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        PutRequest.Builder put = PutRequest.newBuilder().setValue(ByteString.copyFrom(value));
        while (System.nanoTime() - endNanos < 0) {
            put.setKey(ByteString.copyFromUtf8("cold/" + ThreadLocalRandom.current().nextInt(KEYS)));
            try {
                connection.kv(CALL_LIMIT).put(put.build());
                acknowledged.incrementAndGet();
            } catch (StatusRuntimeException _) {
                failed.incrementAndGet();
                LockSupport.parkNanos(AFTER_FAILURE.toNanos());
            }
        }
    }
}
