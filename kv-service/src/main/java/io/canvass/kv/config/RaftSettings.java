package io.canvass.kv.config;

import java.util.UUID;

import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;
import org.springframework.util.unit.DataSize;

/** Converts settings to the Raft module's configuration types. */
public final class RaftSettings {
    private RaftSettings() {}

    public static RaftConfig of(KvProperties.Raft raft, KvProperties.ReadLease lease, UUID clusterId, ReplicaKey self) {
        RaftConfig config = new RaftConfig(
                clusterId,
                self,
                raft.electionTimeout().toNanos(),
                raft.heartbeatInterval().toNanos(),
                raft.commitDelay().toNanos(),
                bytes(raft.maxAppendSize()),
                raft.maxInFlightAppends(),
                bytes(raft.maxInFlightSize()),
                bytes(raft.maxUncommittedSize()),
                raft.maxPendingReads(),
                bytes(raft.maxTailSize()),
                // Later versions add only commands. The transport announces them, and consensus does not change.
                Math.min(raft.protocolVersion(), RaftConfig.NEWEST_VERSION),
                false);
        return lease.enabled()
                ? config.withLease(raft.electionTimeout().minus(lease.maxClockDrift()).toNanos())
                : config;
    }

    private static int bytes(DataSize size) {
        return Math.toIntExact(size.toBytes());
    }
}
