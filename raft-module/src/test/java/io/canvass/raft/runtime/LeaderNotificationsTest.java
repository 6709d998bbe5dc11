package io.canvass.raft.runtime;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.RoleName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The leader changes that listeners of running nodes receive. */
@Timeout(180)
class LeaderNotificationsTest {
    private record Told(RoleName role, long epoch, ReplicaKey leader) {}

    /** Records all notifications. */
    private static final class Recorder implements RaftListener {
        final List<Told> told = new CopyOnWriteArrayList<>();
        final List<String> threads = new CopyOnWriteArrayList<>();

        @Override
        public void roleChanged(RoleName role, long epoch, ReplicaKey leader) {
            told.add(new Told(role, epoch, leader));
            threads.add(Thread.currentThread().getName());
        }
    }

    @TempDir
    Path directory;

    private final Map<String, Recorder> recorders = new HashMap<>();

    @Test
    void changesAreReportedOnceInOrderAndAllNodesAgreeOnEachEpochsLeader() throws Exception {
        try (LocalGroup group = new LocalGroup(directory, 3)) {
            for (String id : group.ids()) {
                Recorder recorder = new Recorder();
                recorders.put(id, recorder);
                group.start(id, recorder);
            }
            for (int reign = 0; reign < 3; reign++) {
                String leader = group.awaitLeader();
                long epoch = group.node(leader).status().epoch();
                group.node(leader).resign().get(LocalGroup.PATIENCE.toSeconds(), TimeUnit.SECONDS);
                await().atMost(LocalGroup.PATIENCE).until(() -> group.node(leader).status().epoch() > epoch);
            }
            String last = group.awaitLeader();
            long epoch = group.node(last).status().epoch();
            for (String id : group.ids()) {
                RoleName role = id.equals(last) ? RoleName.LEADER : RoleName.FOLLOWER;
                await().atMost(LocalGroup.PATIENCE).until(() -> isLast(recorder(id), role, epoch, last));
            }
        }
        recorders.values().forEach(LeaderNotificationsTest::assertInOrder);
        assertOneLeaderAnEpoch();
    }

    /** A request that a listener wakes up must not read the previous leader. */
    @Test
    void theNodeShowsEachChangeBeforeItIsReported() throws Exception {
        List<Leadership> told = new CopyOnWriteArrayList<>();
        List<Leadership> shown = new CopyOnWriteArrayList<>();
        CompletableFuture<RaftNode<Integer>> node = new CompletableFuture<>();
        try (LocalGroup group = new LocalGroup(directory, 1)) {
            node.complete(group.start(group.ids().getFirst(), new RaftListener() {
                @Override
                public void roleChanged(RoleName role, long epoch, ReplicaKey leader) {
                    shown.add(node.join().leadership());
                    told.add(new Leadership(leader, epoch, role == RoleName.LEADER));
                }
            }));
            group.awaitLeader();
        }
        assertThat(shown).isNotEmpty().isEqualTo(told);
    }

    private Recorder recorder(String id) {
        Recorder recorder = recorders.get(id);
        if (recorder == null) {
            throw new IllegalStateException(id + " was not started");
        }
        return recorder;
    }

    private static boolean isLast(Recorder recorder, RoleName role, long epoch, String leader) {
        Told last = recorder.told.getLast();
        return last.role() == role && last.epoch() == epoch && last.leader().nodeId().equals(leader);
    }

    private static void assertInOrder(Recorder recorder) {
        assertThat(recorder.threads).allMatch(name -> name.matches("canvass-peer-.*-io.*"));
        Told before = new Told(RoleName.UNATTACHED, 0, ReplicaKey.NONE);
        for (Told told : recorder.told) {
            assertThat(told).as("told after %s", before).isNotEqualTo(before);
            assertThat(told.epoch()).isGreaterThanOrEqualTo(before.epoch());
            before = told;
        }
    }

    /** If other nodes name a leader for an epoch, that node and no other must have reported itself as the leader. */
    private void assertOneLeaderAnEpoch() {
        Map<Long, String> leaders = new HashMap<>();
        recorders.forEach((id, recorder) -> recorder.told.stream()
                .filter(told -> told.role() == RoleName.LEADER)
                .forEach(told -> assertThat(leaders.put(told.epoch(), id))
                        .as("led epoch %s before", told.epoch())
                        .isNull()));
        assertThat(leaders).hasSizeGreaterThanOrEqualTo(4);
        recorders.values().forEach(recorder -> recorder.told.stream()
                .filter(told -> told.leader().isKnown())
                .forEach(told -> assertThat(told.leader().nodeId()).isEqualTo(leaders.get(told.epoch()))));
    }
}
