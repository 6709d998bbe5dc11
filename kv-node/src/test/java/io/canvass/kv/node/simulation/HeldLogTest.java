package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.Node;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The entries that a leader holds for a member never make its disk low. Clients write 200 of them in a second. */
@Tag("full")
class HeldLogTest {
    private static final long SECOND = ClusterRun.ELECTION_TIMEOUT_NANOS;
    private static final int VALUE_BYTES = 4000;
    private static final long RESERVE_BYTES = 1 << 20;

    private final NodeCluster cluster = new NodeCluster(nodes -> ClusterRun.calm(1, 3, 0, nodes, false));
    private final ClusterRun run = cluster.run;
    private int leader;
    private int member;
    private long writes;

    /** @param spareEntries the space above the reserve, beside the entries that every replica keeps */
    private void start(int spareEntries) {
        cluster.heldEntries = 1_000_000;
        cluster.set("disk.min-free", RESERVE_BYTES + "B");
        IntStream.range(0, 3).forEach(run::start);
        run.runUntil(() -> false, 8 * SECOND);
        leader = run.leader().orElseThrow();
        member = (leader + 1) % 3;
        write(6);
        long otherBytes = NodeCluster.DISK_BYTES - RESERVE_BYTES - (entries(leader) + spareEntries) * VALUE_BYTES;
        cluster.usedBytes = server -> server == leader ? otherBytes + entries(leader) * VALUE_BYTES : 0;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"APPENDS_LOST,100", "APPENDS_LOST,700", "KILLED,700"})
    void anAbsentMemberLeavesTheLeaderItsSpace(ServerFault fault, int spareEntries) {
        start(spareEntries);
        if (fault == ServerFault.KILLED) {
            beginSnapshot();
        }
        run.strike(member, fault);

        write(12);
    }

    @ParameterizedTest
    @CsvSource({"100,50000", "1500,300000"})
    void aSlowMemberLeavesTheLeaderItsSpace(int spareEntries, long bytesPerSecond) {
        start(spareEntries);
        beginSnapshot();
        run.congestLinks(member, bytesPerSecond, () -> 0);

        write(20);
    }

    @ParameterizedTest
    @CsvSource({"4000,4", "100000,15"})
    void aMemberThatIsSlowForAMomentNeedsNoSecondSnapshotIfThereIsSpace(int spareEntries, int seconds) {
        start(spareEntries);
        beginSnapshot();
        // This takes long enough for the member to count as far behind. Only its catch-up keeps its entries then.
        run.strike(member, ServerFault.APPENDS_LOST);
        write(seconds);
        run.repair(member);
        write(2);

        assertThat(run.runUntil(() -> log(member).lastIndex() == log(leader).lastIndex(), 120 * SECOND)).isTrue();
        assertThat(cluster.counts).containsEntry("snapshot installed", 1L);
    }

    /** Returns when the member has just installed it. */
    private void beginSnapshot() {
        run.strike(member, ServerFault.KILLED);
        write(8);
        run.repair(member);
        for (int i = 0; !cluster.counts.containsKey("snapshot installed"); i++) {
            assertThat(i).as("tenths of a second until the snapshot is installed").isLessThan(200);
            writeForATenth();
        }
    }

    private void write(int seconds) {
        IntStream.range(0, 10 * seconds).forEach(_ -> writeForATenth());
    }

    private void writeForATenth() {
        long end = run.now() + SECOND / 10;
        CompletableFuture<Void> all = CompletableFuture.allOf(
                IntStream.range(0, 20).mapToObj(_ -> put()).toArray(CompletableFuture<?>[]::new));
        run.runUntil(all::isDone, 10 * SECOND);
        run.runUntil(() -> false, Math.max(1, end - run.now()));
        assertThat(node(leader).freeSpace.shortage()).isEmpty();
        assertThat(all).isCompleted();
        assertThat(run.leader()).hasValue(leader);
    }

    private CompletableFuture<Result> put() {
        ByteString value = ByteString.copyFromUtf8(("%-" + VALUE_BYTES + "d").formatted(writes++));
        Put put = Put.newBuilder().setKey(ByteString.copyFromUtf8("key")).setValue(value).build();
        return node(leader).replication.write(Command.newBuilder().setPut(put).build(), Duration.ofSeconds(10));
    }

    private long entries(int server) {
        return log(server).lastIndex() - log(server).snapshotIndex();
    }

    private RaftStatus.Log log(int server) {
        return node(server).replica.status().log();
    }

    private Node node(int server) {
        return cluster.process(server).orElseThrow().node;
    }
}
