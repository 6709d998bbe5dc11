package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.simulation.ClusterRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A fence that overtook a held write would make the follower send that write again. */
@Tag("full")
class HeldFenceTest {
    private static final long T = ClusterRun.ELECTION_TIMEOUT_NANOS;
    private static final long MILLI = 1_000_000;
    /** A follower sends its fence at its next tick. */
    private static final long TICK_NANOS = 100 * MILLI;
    /** A sync is shorter than the longest hold, and longer than half a tick. */
    private static final long SYNC_NANOS = 80 * MILLI;

    private final NodeCluster cluster = new NodeCluster(application -> ClusterRun.timed(MILLI / 10, SYNC_NANOS, 2 * MILLI, application));
    private final ClusterRun run = cluster.run;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aHeldWriteWhoseAnswerIsLostStaysAheadOfItsFenceAndIsAppliedOnce() {
        IntStream.range(0, run.servers()).forEach(run::start);
        runFor(8 * T);
        int leaderNumber = run.leader().orElseThrow();
        int followerNumber = (leaderNumber + 1) % run.servers();
        Node leader = cluster.process(leaderNumber).orElseThrow().node;
        Node follower = cluster.process(followerNumber).orElseThrow().node;
        int heldFences = 0;

        // The rounds begin half a tick apart, so in at least one of them the fence arrives during the hold.
        for (long phaseNanos : new long[] {0, TICK_NANOS / 2}) {
            for (int i = 0; i < 5; i++) {
                List<CompletableFuture<Result>> burst = IntStream.range(0, 8).mapToObj(_ -> put(follower)).toList();
                assertThat(run.runUntil(burst.getLast()::isDone, T)).isTrue();
            }
            runFor(T - run.now() % TICK_NANOS + phaseNanos);
            long revision = leader.store.revision();
            long lastIndex = leader.replica.status().log().lastIndex();

            var _ = put(leader);
            runFor(MILLI);
            CompletableFuture<Result> write = put(follower);
            runFor(MILLI);
            cluster.reset(followerNumber, leaderNumber);
            runFor(SYNC_NANOS - 5 * MILLI);
            boolean bothHeld = leader.replica.queues().proposals() == 3 && leader.replica.status().log().lastIndex() == lastIndex + 1;
            heldFences += bothHeld ? 1 : 0;
            runFor(2 * T);

            assertThat(leader.store.revision()).as("the revision after two writes").isEqualTo(revision + 2);
            assertThat(write).isCompletedWithValueMatching(result -> result.getRevision() == revision + 2);
        }

        assertThat(heldFences).as("the fences that were held behind a write").isPositive();
    }

    private static CompletableFuture<Result> put(Node node) {
        Command put = Command.newBuilder().setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("key"))).build();
        return node.replication.write(put, Duration.ofSeconds(5));
    }

    private void runFor(long nanos) {
        run.runUntil(() -> false, nanos);
    }
}
