package io.canvass.kv.node.service;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads that share a confirmation stay linearizable. */
class ReadBarrierTest extends ServiceTest {
    @Test
    void aGroupTakesNoReadOnceTheLeaderIsAsked() {
        ReadBarrier barrier = SERVICE.layer.reads;
        Queue<Runnable> tasks = new ArrayDeque<>();
        Executor loop = tasks::add;
        CompletableFuture<Void> first = barrier.beginInGroup(loop);
        assertThat(barrier.beginInGroup(loop)).isSameAs(first).isNotDone();

        tasks.remove().run();
        barrier.await(first);
        CompletableFuture<Void> second = barrier.beginInGroup(loop);
        assertThat(second).isNotDone();
        tasks.remove().run();
        barrier.await(second);
        assertThat(tasks).isEmpty();
    }
}
