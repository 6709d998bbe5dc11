package io.canvass.kv.node.config;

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
                raft.preVote(),
                false,
                0);
        return lease.enabled()
                ? config.withLease(raft.electionTimeout().minus(lease.maxClockDrift()).toNanos())
                : config;
    }

    /** Lowers the limits on entries in memory to the node's capacity. Entries in flight and cached entries each get half as much. */
    public static KvProperties.Raft fitted(KvProperties.Raft raft, Capacity capacity) {
        return new KvProperties.Raft(
                raft.electionTimeout(),
                raft.crashDetection(),
                raft.detours(),
                raft.heartbeatInterval(),
                raft.commitDelay(),
                raft.diskStallLimit(),
                raft.priority(),
                raft.handOverWhenSlow(),
                raft.protocolVersion(),
                raft.preVote(),
                raft.maxAppendSize(),
                raft.maxInFlightAppends(),
                atMost(raft.maxInFlightSize(), capacity.logBytes() / 2),
                atMost(raft.maxUncommittedSize(), capacity.logBytes()),
                raft.maxPendingReads(),
                atMost(raft.maxTailSize(), capacity.logBytes() / 2),
                raft.log(),
                raft.snapshot(),
                raft.promotion());
    }

    private static DataSize atMost(DataSize setting, long bytes) {
        return DataSize.ofBytes(Math.min(setting.toBytes(), bytes));
    }

    private static int bytes(DataSize size) {
        return Math.toIntExact(size.toBytes());
    }
}
