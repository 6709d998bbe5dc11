package io.canvass.kv.e2e.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.canvass.kv.e2e.harness.ClientHistory;
import io.canvass.kv.e2e.harness.LocalCluster;
import io.canvass.kv.e2e.harness.LocalNode;

/** Injects node kills, node pauses and whole-cluster stops, one at a time. */
final class NodeFaults {
    private static final int KINDS = 3;

    private final LocalCluster cluster;
    private final Random random;
    private final Duration longestPause;
    private final List<ClientHistory.Stop> fullStops = new ArrayList<>();
    private int rounds;
    private int kills;
    private int pauses;

    NodeFaults(LocalCluster cluster, Random random, Duration longestPause) {
        this.cluster = cluster;
        this.random = random;
        this.longestPause = longestPause;
    }

    /** Returns when all nodes are ready again. */
    void next() throws InterruptedException {
        switch (rounds++ % KINDS) {
            case 0 -> pause(victim());
            case 1 -> kill(victim());
            default -> stopAll();
        }
        cluster.nodes().forEach(LocalNode::awaitReady);
    }

    /** Whether there was a kill, a pause and a full stop. */
    boolean hadEachKind() {
        return rounds >= KINDS;
    }

    /** Each lasts until all nodes are ready again. */
    List<ClientHistory.Stop> fullStops() {
        return fullStops;
    }

    @Override
    public String toString() {
        return kills + " kills, " + pauses + " pauses, " + fullStops.size() + " full stops";
    }

    /** Picks the leader, if there is one, half of the time. */
    private LocalNode victim() {
        LocalNode any = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        return random.nextBoolean()
                ? cluster.nodes().stream().filter(node -> node.health().leads()).findFirst().orElse(any)
                : any;
    }

    private void kill(LocalNode node) {
        System.out.println("SIGKILL of " + node);
        node.kill();
        kills++;
        node.start();
    }

    private void pause(LocalNode node) throws InterruptedException {
        Duration time = Duration.ofMillis(random.nextLong(longestPause.toMillis()));
        System.out.println("SIGSTOP of " + node + " for " + time);
        node.pause();
        pauses++;
        Thread.sleep(time);
        node.resume();
    }

    /** Stops all nodes at the same time. */
    private void stopAll() {
        long fromNanos = System.nanoTime();
        List<LocalNode> nodes = cluster.nodes();
        if (random.nextBoolean()) {
            System.out.println("SIGKILL of all nodes");
            nodes.parallelStream().forEach(LocalNode::kill);
        } else {
            System.out.println("SIGTERM of all nodes");
            nodes.forEach(LocalNode::beginStop);
            nodes.forEach(LocalNode::awaitExit);
        }
        nodes.forEach(LocalNode::start);
        nodes.forEach(LocalNode::awaitReady);
        fullStops.add(new ClientHistory.Stop(fromNanos, System.nanoTime()));
    }
}
