package io.canvass.raft.simulation;

import java.time.Duration;
import java.util.OptionalLong;

import io.canvass.raft.runtime.ApplicationVitals;
import io.canvass.raft.runtime.RaftNode;

/** What the application on one server reports to its replica. */
final class SimulatedApplication implements ApplicationVitals {
    private static final long NEVER = Long.MAX_VALUE;

    private final Simulation simulation;
    private boolean full;
    private long cutOffNanos = NEVER;
    private long readsHangNanos = NEVER;
    private long cpuPermille = 100;
    private long entryNanos;
    private long turnNanos;
    private long leftBytes;
    private long bufferedBytes;
    private long pausedNanos = NEVER;

    SimulatedApplication(Simulation simulation) {
        this.simulation = simulation;
    }

    void fillDisk() {
        full = true;
    }

    /** Its calls and the calls to it fail, while those of the replicas pass. */
    void cutOff() {
        cutOffNanos = simulation.now();
    }

    boolean isCutOff() {
        return cutOffNanos != NEVER;
    }

    void hangReads() {
        readsHangNanos = simulation.now();
    }

    void useAWholeCore() {
        cpuPermille = 1000;
    }

    /** Its I/O thread needs this long to serve its sockets once. The caller delays the messages. */
    void takeTurnsOf(long nanos) {
        turnNanos = nanos;
    }

    long turnNanos() {
        return turnNanos;
    }

    void applyOneEntryIn(long nanos) {
        entryNanos = nanos;
    }

    /** The extra time for each applied entry. */
    long entryNanos() {
        return entryNanos;
    }

    /** Uploads one large part after another, as to S3. */
    void backUp(long bytes, Uplink over, RaftNode<?> node) {
        leftBytes = bytes;
        transfer(over, node, 8 << 20, 0);
    }

    /** Writes small chunks into a socket's buffer. */
    void serveDownload(long bytes, Uplink over, RaftNode<?> node) {
        leftBytes = bytes;
        transfer(over, node, 256 << 10, over.bufferedBytes());
    }

    boolean hasTransfer() {
        return leftBytes > 0 || bufferedBytes > 0;
    }

    private void transfer(Uplink over, RaftNode<?> node, long partBytes, long bufferBytes) {
        while (leftBytes > 0 && bufferedBytes <= bufferBytes) {
            if (node.pausesTransfers()) {
                if (pausedNanos == NEVER) {
                    pausedNanos = simulation.now();
                    resume(() -> transfer(over, node, partBytes, bufferBytes), node);
                }
                return;
            }
            long bytes = Math.min(leftBytes, partBytes);
            leftBytes -= bytes;
            bufferedBytes += bytes;
            over.send(this, bytes, () -> {
                bufferedBytes -= bytes;
                transfer(over, node, partBytes, bufferBytes);
            });
        }
    }

    private void resume(Runnable transfer, RaftNode<?> node) {
        if (node.pausesTransfers()) {
            simulation.agenda().in(RunOptions.TIMEOUT_NANOS / 20, () -> resume(transfer, node));
        } else {
            pausedNanos = NEVER;
            transfer.run();
        }
    }

    /** As in production, it cannot see a socket's buffer, and allows it some seconds. */
    @Override
    public boolean isSending() {
        return hasTransfer() && simulation.now() - pausedNanos < 5 * RunOptions.TIMEOUT_NANOS;
    }

    void repair() {
        full = false;
        cutOffNanos = NEVER;
        readsHangNanos = NEVER;
    }

    @Override
    public boolean isUnfit() {
        return full;
    }

    @Override
    public Duration unansweredFor() {
        SimulatedReplica leader = simulation.leader();
        return since(Math.min(cutOffNanos, leader == null ? NEVER : leader.application().cutOffNanos));
    }

    @Override
    public Duration stateStalledFor() {
        return since(readsHangNanos);
    }

    @Override
    public OptionalLong cpuNanos() {
        // A JVM uses all the CPU that it can get while it starts.
        long starting = Math.min(simulation.now(), RunOptions.TIMEOUT_NANOS);
        return OptionalLong.of(starting + simulation.now() / 1000 * cpuPermille);
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(Math.max(0, simulation.now() - nanos));
    }
}
