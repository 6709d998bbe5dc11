package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Client;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What a node reports when the leader's messages have waited, in its sockets or on a link. */
class SlowFollowerTest {
    private static final long MILLI = 1_000_000;

    private final NodeCluster cluster = new NodeCluster(nodes -> ClusterRun.timed(MILLI, MILLI, MILLI, nodes));
    private final ClusterRun run = cluster.run;
    private int leader;
    private int follower;

    @BeforeEach
    void start() {
        IntStream.range(0, run.servers()).forEach(run::start);
        pass(8000);
        leader = run.leader().orElseThrow();
        follower = (leader + 1) % run.servers();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"400, false", "3000, false", "20000, false", "3000, true", "20000, true"})
    void messagesThatWaitedDuringAPauseAreNotFresh(long cutOffMillis, boolean ledBefore) {
        int victim = ledBefore ? leader : follower;
        run.strike(victim, ServerFault.PAUSED);
        pass(3000);
        List<Integer> others = IntStream.range(0, run.servers()).filter(server -> server != victim).boxed().toList();
        others.forEach(other -> run.strike(other, ServerFault.PAUSED));
        pass(cutOffMillis);
        run.repair(victim);
        pass(200);

        assertThat(ageMillis(victim)).isGreaterThanOrEqualTo(cutOffMillis);

        others.forEach(run::repair);
        pass(600);
        for (int look = 0; look < 30; look++) {
            pass(37);
            assertThat(ageMillis(victim)).as("once the leader is heard again").isLessThan(250);
        }
    }

    /** Heartbeats have their own connection, so they can arrive before the entries. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeThatReturnsIsStaleUntilItHasAppliedWhatItMissed(boolean ledBefore) {
        int victim = ledBefore ? leader : follower;
        run.strike(victim, ServerFault.APPENDS_LOST);
        run.strike(victim, ServerFault.PAUSED);
        pass(4000);
        leader = run.leader().orElseThrow();
        write(Command.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("key"))));
        long revision = node(leader).store.revision();
        pass(6000);
        run.repair(victim);
        run.strike(victim, ServerFault.APPENDS_LOST);

        assertThat(run.runUntil(() -> ageMillis(victim) < 2000, 2000 * MILLI)).as("fresh without entries").isFalse();

        run.repair(victim);
        assertThat(run.runUntil(() -> ageMillis(victim) < 2000, 5000 * MILLI)).as("fresh again").isTrue();
        assertThat(node(victim).store.revision()).isEqualTo(revision);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 150, 750, 2500})
    void theTimeOnALinkCountsAsStaleness(long oneWayMillis) {
        run.delayLinks(follower, () -> oneWayMillis * MILLI);
        pass(oneWayMillis);
        for (int look = 0; look < 100; look++) {
            pass(73);
            assertThat(ageMillis(follower)).isBetween(oneWayMillis * 9 / 10, 2 * oneWayMillis + 110);
        }
    }

    @Test
    void committedEntriesThatHaveNotArrivedCountAsLag() {
        run.strike(follower, ServerFault.APPENDS_LOST);
        write(Command.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("key"))));
        pass(200);

        assertThat(node(follower).replication.staleness().lag()).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {150, 750, 1300})
    void theRemainingTimeOfALeaseArrivesOverASlowLink(long oneWayMillis) {
        LeaseGrant.Builder grant = LeaseGrant.newBuilder().setTtlMillis(60_000);
        long lease = write(Command.newBuilder().setLeaseGrant(grant)).getLease().getId();
        run.delayLinks(follower, () -> oneWayMillis * MILLI);
        pass(3000);

        var timed = done(cluster.process(follower).orElseThrow().run(() -> {
            Call call = new Call(new Caller.Anybody(), "CALL", "test", "test", "");
            try (Admitted admitted = node(follower).services.admission.admit(call, Client.NONE)) {
                admitted.holdThread();
                return admitted.run(() -> node(follower).services.leases.timed(lease));
            }
        }));

        assertThat(timed.orElseThrow().remainingMillis()).isPresent();
    }

    private Result write(Command.Builder command) {
        return done(node(leader).replication.write(command.build(), Duration.ofSeconds(5)));
    }

    private <T> T done(CompletableFuture<T> call) {
        assertThat(run.runUntil(call::isDone, 10_000 * MILLI)).as("done in time").isTrue();
        return call.join();
    }

    private long ageMillis(int server) {
        return node(server).replication.staleness().contactMillis().orElseThrow();
    }

    private Node node(int server) {
        return cluster.process(server).orElseThrow().node;
    }

    private void pass(long millis) {
        run.runUntil(() -> false, millis * MILLI);
    }
}
