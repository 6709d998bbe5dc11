package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.Optional;

/**
 * Holds nearly all of the leader's memory for results, as a client does that takes a large response slowly. No setting makes
 * that memory small enough for the simulator's values.
 */
final class SlowReader extends SimulatedClient {
    /** Other requests wait a second for the memory, so none of them may fail. */
    private static final int MAX_HOLD_MILLIS = 800;
    private static final int KIB = 1024;

    SlowReader(NodeRun world) {
        super(world, "slow-reader", 0);
    }

    @Override
    void act() {
        server = run.leader().orElse(server);
        long freeBytes = random.nextInt(4) == 0 ? 2 * KIB : 0;
        Duration time = Duration.ofMillis(random.nextInt(MAX_HOLD_MILLIS / 2, MAX_HOLD_MILLIS));
        call("slow response", (_, request) -> {
            NodeProcess process = cluster.process(server).orElseThrow();
            Optional<Runnable> release = request.keepResult(process.capacity.resultBytes() - freeBytes);
            process.server.host().sleep(time);
            release.ifPresent(Runnable::run);
            return true;
        });
    }

    @Override
    Optional<String> missing(long sinceNanos) {
        return Optional.empty();
    }
}
