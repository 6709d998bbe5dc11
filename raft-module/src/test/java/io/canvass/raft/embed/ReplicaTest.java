package io.canvass.raft.embed;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Tag("full")
class ReplicaTest {
    @TempDir
    private Path folder;

    @Test
    void everyReplicaAcceptsCommandsAndTheySurviveAFullRestart() throws Exception {
        try (CounterCluster cluster = new CounterCluster(folder)) {
            cluster.startAll();
            for (int count = 1; count <= 45; count++) {
                assertThat(cluster.add(CounterCluster.IDS.get(count % 3), 1)).isEqualTo(count);
                assertThat(cluster.read(CounterCluster.IDS.get((count + 1) % 3))).isEqualTo(count);
            }
            await().atMost(CounterCluster.PATIENCE).until(() -> cluster.replica("a").node().status().log().firstIndex() > 1);
            cluster.stopAll();

            try (Replica alone = cluster.builder("a").requestTimeout(Duration.ofMillis(100)).start(new Counter())) {
                assertThatThrownBy(() -> alone.propose(Counter.bytes(100))).isInstanceOf(RaftException.NotLeader.class);
            }
            cluster.startAll();

            assertThat(cluster.read("a")).isEqualTo(45);
            assertThat(Files.getPosixFilePermissions(folder.resolve("a"))).allMatch(right -> right.name().startsWith("OWNER"));
        }
    }

    @Test
    void aCommandWaitsForTheNextLeaderAndALostDiskVotesOnlyAfterItIsReplaced() throws Exception {
        try (CounterCluster cluster = new CounterCluster(folder)) {
            cluster.startAll();
            String lost = cluster.leader();
            String other = cluster.follower();
            assertThat(cluster.read(other)).isZero();
            ReplicaKey oldKey = cluster.replica(lost).key();
            cluster.stop(lost);
            for (int count = 1; count <= 30; count++) {
                assertThat(cluster.add(other, 1)).isEqualTo(count);
            }
            RaftNode<?> leader = cluster.replica(cluster.leader()).node();
            await().atMost(CounterCluster.PATIENCE).until(() -> leader.status().log().firstIndex() > 2);

            Files.move(folder.resolve(lost), folder.resolve("lost"));
            Replica empty = cluster.start(lost);
            assertThat(empty.node().status().clusterId()).isEqualTo(leader.status().clusterId());
            assertThat(empty.node().status().voter()).isFalse();

            Configuration.Member member = new Configuration.Member(empty.key(), cluster.address(lost));
            leader.changeMembers(new MemberChange.Replace(oldKey, member), false).get();
            assertThat(cluster.read(lost)).isEqualTo(30);
            MemberChange promote = new MemberChange.Promote(empty.key(), 100);
            await().atMost(CounterCluster.PATIENCE).until(() -> leader.checkChange(promote, false).get().isEmpty());
            leader.changeMembers(promote, false).get();
            assertThat(leader.configuration().isVoter(empty.key())).isTrue();
        }
    }

    @Test
    void aFirstStartNamesTheVotersThatAreMissing() {
        ReplicaBuilder alone = new CounterCluster(folder).builder("a").firstStartTimeout(Duration.ofMillis(10));

        assertThatThrownBy(() -> alone.start(new Counter())).hasMessageContainingAll("waits for b (", ", c (", "firstStartTimeout");
        assertThat(folder.resolve("a/raft")).doesNotExist();
    }

    @Test
    void wrongSettingsAreRefusedBeforeAnythingIsWritten() {
        ReplicaBuilder builder = Replica.builder("a", folder).voter("b", "127.0.0.1:1");

        assertThatThrownBy(() -> builder.voter("c", "127.0.0.1")).hasMessageContaining("host:port");
        assertThatThrownBy(() -> builder.voter("b", "127.0.0.1:2")).hasMessageContaining("has the same id or address");
        assertThatThrownBy(() -> builder.voter("c", "127.0.0.1:1")).hasMessageContaining("has the same id or address");
        assertThatThrownBy(() -> builder.electionTimeout(Duration.ZERO)).hasMessageContaining("electionTimeout");
        assertThatThrownBy(() -> builder.start(new Counter())).hasMessageContaining("a is not among the voters [b]");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aCommandBeyondTheLimitAndADamagedSnapshotAreRefused() throws Exception {
        ReplicaBuilder builder =
                Replica.builder("a", folder).voter("a", "127.0.0.1:" + Ports.next()).requestTimeout(CounterCluster.PATIENCE);
        try (Replica replica = builder.start(new Counter())) {
            assertThat(replica.propose(new byte[Replica.MAX_COMMAND_BYTES])).isEqualTo(Counter.bytes(0));
            assertThatThrownBy(() -> replica.propose(new byte[Replica.MAX_COMMAND_BYTES + 1])).hasMessageContaining("at most");
        }
        new MemoryMachine(new Counter(), folder).flush();
        byte[] saved = Files.readAllBytes(folder.resolve("state"));
        saved[12] ^= 1;
        Files.write(folder.resolve("state"), saved);

        assertThatThrownBy(() -> builder.start(new Counter())).hasMessageContaining("state is damaged");
    }

    @Test
    void theManualShowsTheCounterThatIsTested() throws Exception {
        String source = Files.readString(Path.of("src/test/java/io/canvass/raft/embed/Counter.java"));

        assertThat(Path.of("../docs/java/embedding.md")).content().contains(source.substring(source.indexOf("/**")));
    }
}
