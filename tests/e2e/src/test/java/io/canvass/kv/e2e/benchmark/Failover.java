package io.canvass.kv.e2e.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.kv.e2e.harness.DelayedLinks;
import io.canvass.kv.e2e.harness.NamespacedNode;
import io.canvass.proto.etcd.KVGrpc;
import io.grpc.Channel;

import static org.assertj.core.api.Assertions.assertThat;

/** Ends the leader while clients write to the other nodes. The result is the longest time without an acknowledged write. */
enum Failover implements Row.Job {
    STOP,
    KILL,
    LOSE_MACHINE;

    private static final int WRITES_PER_SECOND = 250;
    private static final Duration CALL_LIMIT = Duration.ofSeconds(4);
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);
    private static final Duration MARGIN = Duration.ofMillis(300);
    private static final int HEARTBEAT_MILLIS = 100;

    /** The same node fails each time, so that the survivors stay warm. */
    static void prepare(Store store, Duration warmUp) throws InterruptedException {
        store.recover();
        store.makeLeader(store.nodes().getFirst());
        store.load().closed(4, store.calls()::put).endAfter(warmUp);
    }

    /** The run lasts until the store has recovered, whatever the given length. */
    @Override
    public List<Sample> on(Store store, Duration length) throws InterruptedException {
        NamespacedNode leader = store.leader();
        List<Channel> survivors = store.channelsExcept(leader);
        AtomicBoolean ended = new AtomicBoolean();
        CountDownLatch recovered = new CountDownLatch(1);
        Load.Call write = turn -> {
            CompletableFuture<?> put = store.calls().put(KVGrpc.newStub(survivors.get(turn % survivors.size())).withDeadlineAfter(CALL_LIMIT));
            return ended.get() ? put.thenRun(recovered::countDown) : put;
        };
        // Random arrivals would have gaps as long as a handover.
        try (Load load = store.load().evenly(WRITES_PER_SECOND, write)) {
            Thread.sleep(MARGIN.plusMillis(ThreadLocalRandom.current().nextInt(HEARTBEAT_MILLIS)));
            end(leader, store.servers().links());
            ended.set(true);
            assertThat(recovered.await(RECOVERY_LIMIT.toSeconds(), TimeUnit.SECONDS)).as("%s accepts writes again", store).isTrue();
            return List.of(load.endAfter(MARGIN).longestPause());
        }
    }

    private void end(NamespacedNode leader, DelayedLinks links) {
        switch (this) {
            case STOP -> leader.stop();
            case KILL -> leader.kill();
            case LOSE_MACHINE -> {
                links.cut(leader);
                leader.kill();
            }
        }
    }
}
