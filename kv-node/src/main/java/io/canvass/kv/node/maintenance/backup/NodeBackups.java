package io.canvass.kv.node.maintenance.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.schedule.BackupPlan;
import io.canvass.kv.node.maintenance.backup.schedule.ScheduledBackups;
import io.canvass.kv.node.replication.BackgroundWrites;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.raft.runtime.StateCopy;

/**
 * What backs up this node's replica. Close it before the replica, so that a running backup does not delay shutdown.
 *
 * @param scheduled has its own {@link Backups}, so that a slow destination never blocks an operator's snapshot
 */
public record NodeBackups(Backups requested, ScheduledBackups scheduled) implements AutoCloseable {
    public static NodeBackups start(
            BackupPlan schedule, Replica replica, BackgroundWrites writes, ClusterPlan plan, KvProperties properties) {
        try {
            ThisNode node = new ThisNode(replica, writes);
            Backups requested = create(node, plan, properties, "verifying");
            Backups own = create(node, plan, properties, "scheduled");
            ScheduledBackups scheduled = new ScheduledBackups(schedule, schedule::open, own, node, Clock.systemUTC());
            scheduled.start();
            return new NodeBackups(requested, scheduled);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a backup or download may be on this node's link. Does not block. */
    public boolean isSending() {
        return requested.isSending() || scheduled.isSending();
    }

    @Override
    public void close() {
        scheduled.close();
        requested.close();
    }

    private static Backups create(ThisNode node, ClusterPlan plan, KvProperties properties, String scratch)
            throws IOException {
        KvProperties.Backup bounds = properties.backup();
        return new Backups(
                node,
                node::clusterId,
                plan.nodeId(),
                new Backups.Limits(bounds.bytesPerSecond(), bounds.maxDuration(), bounds.maxVerifySize().toBytes()),
                properties.snapshotDirectory().resolve(scratch),
                Clock.systemUTC());
    }

    private record ThisNode(Replica replica, BackgroundWrites writes) implements ScheduledBackups.Node, Backups.Source {
        private static final long CATCH_UP_SECONDS = 30;

        @Override
        public StateCopy copy() throws IOException, InterruptedException {
            if (!replica.store().canFlush()) {
                throw new Backups.NoSpaceException("copy the state");
            }
            return replica.node().copyStateUnverified();
        }

        @Override
        public void verify(Path files) {
            replica.store().verify(files);
        }

        @Override
        public long spareBytes() {
            return replica.store().space().measure().spareBytes();
        }

        @Override
        public BooleanSupplier watchWrites() {
            return replica.store().space().watchWrites();
        }

        @Override
        public boolean pausesTransfers() {
            return replica.node().pausesTransfers();
        }

        @Override
        public UUID clusterId() {
            return replica.status().clusterId();
        }

        @Override
        public boolean leads() {
            return replica.leadership().here();
        }

        @Override
        public EmptyStartState emptyStart() {
            return replica.store().emptyStart();
        }

        @Override
        public void holdEmptyStart() {
            var _ = writes.write(Commands.emptyStart(EmptyStartState.HELD));
        }

        @Override
        public boolean catchUp() throws InterruptedException {
            try {
                replica.readIndex().get(CATCH_UP_SECONDS, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException | TimeoutException _) {
                return false;
            }
        }
    }
}
