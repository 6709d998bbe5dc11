package io.canvass.kv.e2e.faults;

import java.time.Duration;

import io.canvass.kv.e2e.harness.FaultySync;
import io.canvass.kv.e2e.harness.Http;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Every node's syncs take about as long as the election timeout. */
@Timeout(600)
@EnabledIf(value = "canCompile", disabledReason = "the library that delays syncs is compiled by cc, on Linux only")
@Tag("long")
class SlowDisksIT {
    private static final FaultySync FAULTY_SYNC = new FaultySync();
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TIME = Duration.ofMinutes(1);
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @RegisterExtension
    private final LocalCluster cluster = LocalCluster.in(
            FAULTY_SYNC, 3, "--kv.raft.election-timeout=" + ELECTION_TIMEOUT.toMillis() + "ms",
            "--kv.raft.disk-stall-limit=" + PATIENCE.toSeconds() + "s");

    static boolean canCompile() {
        return FaultySync.missing().isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {70, 115})
    void theLeaderStaysAndWritesAreConfirmed(int percentOfElectionTimeout) {
        LocalNode leader = cluster.awaitLeader();
        long epoch = leader.health().epoch();
        Duration delay = ELECTION_TIMEOUT.multipliedBy(percentOfElectionTimeout).dividedBy(100);
        cluster.nodes().forEach(node -> FAULTY_SYNC.delay(node, delay));
        int writes = 0;
        long slowestNanos = 0;
        try (Http http = new Http(PATIENCE)) {
            long begunNanos = System.nanoTime();
            while (System.nanoTime() - begunNanos < TIME.toNanos()) {
                String url = cluster.urls().get(writes % cluster.urls().size());
                long sentNanos = System.nanoTime();
                Http.Reply reply = http.put(url + "/v1/kv/slow", Integer.toString(writes));
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - sentNanos);
                assertThat(reply.isSuccess()).as("write %d: %s", writes, reply).isTrue();
                writes++;
            }
        }
        System.out.println("Syncs of " + delay.toMillis() + " ms: " + writes + " writes, the slowest took "
                + slowestNanos / 1_000_000 + " ms; epoch " + epoch + ", then " + leader.health().epoch());
        assertThat(leader.health().leads()).as("%s still leads", leader).isTrue();
        assertThat(leader.health().epoch()).isEqualTo(epoch);
    }
}
