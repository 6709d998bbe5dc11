package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DemoteMember;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** A leader keeps the entries that a follower misses until its detour works, but only within limits. */
@Tag("full")
class CompactionOnDetoursTest {
    private static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeCluster cluster = new NodeCluster(nodes -> ClusterRun.calm(1, 3, 0, nodes, false));
    private final ClusterRun run = cluster.run;
    private int leader;
    private int follower;
    /** The first entry that the follower misses. */
    private long missed;

    private void start(int heldEntries, int... withoutDetours) {
        cluster.heldEntries = heldEntries;
        IntStream.of(withoutDetours).forEach(cluster.withoutDetours::set);
        IntStream.range(0, 3).forEach(run::start);
        pass(8000);
        leader = run.leader().orElseThrow();
        follower = (leader + 1) % 3;
        missed = node(leader).replica.status().log().lastIndex() + 1;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"0,true,true", "600,true,true", "1200,true,true", "0,false,true", "0,true,false", "1200,true,false"})
    void aBurstOfWritesFailsNoWriteOfTheFollower(long burstAfterMillis, boolean drops, boolean votes) {
        start(NodeCluster.MANY_HELD_ENTRIES);
        if (!votes) {
            demoteFollower();
        }
        run.delayLinks(follower, () -> 5 * MILLI);
        long end = node(leader).replica.status().log().lastIndex();
        CompletableFuture<Result> forwarded = write(follower);
        await(() -> node(leader).replica.status().log().lastIndex() > end);
        if (drops) {
            run.cut(leader, follower);
        } else {
            run.reject(leader, follower);
            run.reject(follower, leader);
        }
        pass(burstAfterMillis);
        writeBurst();
        assertThat(node(leader).replica.relays()).as("the burst ends before the detour begins").isEmpty();
        pass(6000);

        assertThat(forwarded).isCompleted();
        assertThat(cluster.counts).doesNotContainKey("snapshot installed");
        assertThat(hasCompacted()).as("once the follower has caught up").isTrue();
    }

    @Test
    void aLinkThatReturnsBeforeItsDetourNeedsNoSnapshot() {
        start(NodeCluster.MANY_HELD_ENTRIES);
        run.cut(leader, follower);
        writeBurst();
        run.repair(follower);
        pass(5000);

        assertThat(cluster.counts).doesNotContainKey("snapshot installed");
        assertThat(hasCompacted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"KILLED,1500", "PAUSED,1500", "ISOLATED,1500", "LOG_HANGS,4000", "APPENDS_LOST,10500"})
    void aFaultyFollowerDelaysTheCompactionOnlyBriefly(ServerFault fault, long limitMillis) {
        start(NodeCluster.MANY_HELD_ENTRIES);
        run.strike(follower, fault);
        writeBurst();
        pass(limitMillis);

        assertThat(hasCompacted()).isTrue();
    }

    @Test
    void aDeadObserverDelaysOnlyOneCompaction() {
        start(NodeCluster.MANY_HELD_ENTRIES);
        demoteFollower();
        run.strike(follower, ServerFault.KILLED);
        writeBurst();
        pass(10_500);
        assertThat(hasCompacted()).isTrue();
        // The leader also holds its log while it tries to send a snapshot.
        pass(10_500);
        long first = node(leader).replica.status().log().firstIndex();
        writeBurst();

        assertThat(node(leader).replica.status().log().firstIndex()).isGreaterThan(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLimitOnHeldEntriesAndTheSettingForDetoursEndTheWait(boolean detours) {
        start(detours ? 10 : NodeCluster.MANY_HELD_ENTRIES, detours ? new int[0] : new int[] {0, 1, 2});
        run.cut(leader, follower);
        writeBurst();

        assertThat(hasCompacted()).isTrue();
    }

    @Test
    void aLeaderWithALowDiskDoesNotWait() {
        start(NodeCluster.MANY_HELD_ENTRIES);
        run.strike(follower, ServerFault.APPENDS_LOST);
        writeBurst();
        // The third voter is low first, so that the leader stays.
        run.strike((leader + 2) % 3, ServerFault.NO_SPACE);
        pass(2000);
        assertThat(hasCompacted()).isFalse();
        run.strike(leader, ServerFault.NO_SPACE);
        pass(2000);

        assertThat(run.leader()).hasValue(leader);
        assertThat(hasCompacted()).isTrue();
    }

    private void demoteFollower() {
        DemoteMember demotion = DemoteMember.newBuilder().setId("n" + follower).build();
        AdminRequest request = AdminRequest.newBuilder().setForce(true).setDemote(demotion).build();
        await(cluster.process(leader).orElseThrow().run(() -> node(leader).admin.ask(request, TIMEOUT))::isDone);
        pass(2000);
        assertThat(node(follower).replica.status().voter()).isFalse();
    }

    /** Writes more entries than any simulated replica keeps. Only applied ones are compacted, so it takes rounds. */
    private void writeBurst() {
        for (int round = 0; round < 12; round++) {
            CompletableFuture<Void> all = CompletableFuture.allOf(
                    IntStream.range(0, 100).mapToObj(_ -> write(leader)).toArray(CompletableFuture<?>[]::new));
            await(all::isDone);
            assertThat(all).isCompleted();
        }
        // The leader's last flush ends, and its status shows the result.
        pass(200);
    }

    private CompletableFuture<Result> write(int server) {
        Put put = Put.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
        return node(server).replication.write(Command.newBuilder().setPut(put).build(), TIMEOUT);
    }

    private boolean hasCompacted() {
        return node(leader).replica.status().log().firstIndex() > missed;
    }

    private Node node(int server) {
        return cluster.process(server).orElseThrow().node;
    }

    private void await(BooleanSupplier reached) {
        assertThat(run.runUntil(reached, TIMEOUT.toNanos())).isTrue();
    }

    private void pass(long millis) {
        run.runUntil(() -> false, millis * MILLI);
    }
}
