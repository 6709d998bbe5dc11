package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

import io.canvass.kv.node.lease.LeaseDeadlines.Whom;
import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.store.LeaseChange;
import io.canvass.proto.kv.v1.LeasesGrpc;
import io.grpc.BindableService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** The follower kv-1 queries the leader kv-0 over real sockets. */
@Timeout(60)
class LeaseDeadlinesTest {
    private static final long MILLIS = 1_000_000;

    private final LoopbackPeers peers = new LoopbackPeers();
    private final LeaseTimes leaders = new LeaseTimes(() -> 0);
    private final LeaseTimes own = new LeaseTimes(() -> 0);
    private final FakeRaft raft = new FakeRaft(Statuses.follower().get());
    private final LeaseDeadlines deadlines = new LeaderLeaseDeadlines(own, raft, peers, Statuses.CLUSTER, Duration.ofMinutes(1));

    @AfterEach
    void close() {
        peers.close();
    }

    private static void lead(LeaseTimes times) {
        times.clock().lead(7, 0, 0);
        times.clock().applied(List.of(new LeaseChange.Renewed(5, 3000, 0, ""), new LeaseChange.Renewed(6, 100, 0, "")), 0);
    }

    private static BindableService serviceOf(LeaseTimes times, UUID cluster) {
        LeaseService service = new LeaseService(times);
        service.attach(cluster, new FakeRaft(Statuses.leader().get()));
        return service;
    }

    @Test
    void aFollowerGetsDeadlinesFromTheLeader() {
        lead(leaders);
        peers.serve("kv-0", serviceOf(leaders, Statuses.CLUSTER));
        assertThat(deadlines.remainingMillis(List.of(5L, 6L, 99L), Whom.LEADER)).isEqualTo(Map.of(5L, 3000L, 6L, 100L));
    }

    @Test
    void aLeaderThatLacksAGrantCatchesUpBeforeItAnswers() {
        lead(leaders);
        CompletableFuture<Long> read = new CompletableFuture<>();
        FakeRaft leader = new FakeRaft(Statuses.leader().get()).readAnswers(read);
        LeaseService service = new LeaseService(leaders);
        service.attach(Statuses.CLUSTER, leader);
        peers.serve("kv-0", service);
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.LEADER)).containsOnlyKeys(5L);
        assertThat(leader.reads()).isZero();

        CompletableFuture<Map<Long, Long>> asked =
                CompletableFuture.supplyAsync(() -> deadlines.remainingMillis(List.of(5L, 8L), Whom.LEADER));
        await().forever().until(() -> leader.reads() == 1 || asked.isDone());
        leaders.clock().applied(List.of(new LeaseChange.Renewed(8, 500, 0, "")), 0);
        read.complete(1L);

        assertThat(asked.join()).isEqualTo(Map.of(5L, 3000L, 8L, 500L));
    }

    @Test
    void aLeaderThatHasNotAppliedARenewalCatchesUpBeforeItAnswers() {
        leaders.clock().lead(7, 0, 0);
        leaders.clock().applied(List.of(new LeaseChange.Renewed(5, 3000, 0, "")), -2000 * MILLIS);
        leaders.clock().received(5, 0);
        CompletableFuture<Long> read = new CompletableFuture<>();
        FakeRaft leader = new FakeRaft(Statuses.leader().get()).readAnswers(read);
        LeaseService service = new LeaseService(leaders);
        service.attach(Statuses.CLUSTER, leader);
        peers.serve("kv-0", service);

        CompletableFuture<Map<Long, Long>> asked =
                CompletableFuture.supplyAsync(() -> deadlines.remainingMillis(List.of(5L), Whom.LEADER));
        await().forever().until(() -> leader.reads() == 1 || asked.isDone());
        leaders.clock().applied(List.of(new LeaseChange.Renewed(5, 3000, 1, "")), 0);
        read.complete(1L);

        assertThat(asked.join()).isEqualTo(Map.of(5L, 3000L));
    }

    @Test
    void aLocalReadDoesNotAskTheLeader() {
        lead(leaders);
        peers.serve("kv-0", serviceOf(leaders, Statuses.CLUSTER));
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.THIS_NODE)).isEmpty();
    }

    @Test
    void theLeaderUsesItsOwnClock() {
        raft.status(Statuses.leader());
        lead(own);
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.THIS_NODE)).isEqualTo(Map.of(5L, 3000L));
        assertThat(own.remainingNanos(6)).hasValue(100 * MILLIS);
    }

    @Test
    void aFormerLeaderReportsNoDeadlines() {
        lead(leaders);
        leaders.clock().resign();
        peers.serve("kv-0", serviceOf(leaders, Statuses.CLUSTER));
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.LEADER)).isEmpty();
    }

    /** Earlier releases do not have the gRPC service that reports lease deadlines. */
    @Test
    void anOlderLeaderReportsNoDeadlines() {
        peers.serve("kv-0", new LeasesGrpc.LeasesImplBase() {});
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.LEADER)).isEmpty();
    }

    @Test
    void aStartingOrForeignNodeReportsNoDeadlines() {
        lead(leaders);
        peers.serve("kv-0", new LeaseService(leaders));
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.LEADER)).isEmpty();
        LoopbackPeers others = new LoopbackPeers().serve("kv-0", serviceOf(leaders, new UUID(9, 9)));
        try {
            assertThat(new LeaderLeaseDeadlines(own, raft, others, Statuses.CLUSTER)
                            .remainingMillis(List.of(5L), Whom.LEADER))
                    .isEmpty();
        } finally {
            others.close();
        }
    }

    @Test
    void thereAreNoDeadlinesWithoutALeader() {
        raft.status(Statuses.follower().noLeader(500));
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.LEADER)).isEmpty();
        raft.status(Statuses.follower());
        assertThat(deadlines.remainingMillis(List.of(5L), Whom.LEADER)).as("no peer of that name").isEmpty();
    }

    @Test
    void theNumberOfLeasesPerRequestIsLimited() {
        lead(leaders);
        peers.serve("kv-0", serviceOf(leaders, Statuses.CLUSTER));
        List<Long> most = LongStream.rangeClosed(1, LeaseDeadlines.MAX_LEASES).boxed().toList();
        assertThat(deadlines.remainingMillis(most, Whom.LEADER)).hasSize(2);
        List<Long> more = LongStream.rangeClosed(1, LeaseDeadlines.MAX_LEASES + 1).boxed().toList();
        assertThatIllegalArgumentException().isThrownBy(() -> deadlines.remainingMillis(more, Whom.LEADER));
    }
}
