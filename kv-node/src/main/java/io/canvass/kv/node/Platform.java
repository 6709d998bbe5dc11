package io.canvass.kv.node;

import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.startup.ReplicaOpener;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.ManagedChannel;

/**
 * What a node runs on.
 *
 * @param replica opens the log, the state and the peer port
 * @param dialer connects to another node's peer port by its address
 * @param cpuNanos the processor time that the process has used, if it is known
 */
public record Platform(
        Host host,
        ReplicaOpener replica,
        PeerSecurity peerSecurity,
        Function<String, ManagedChannel> dialer,
        FreeSpace.Meter disks,
        Supplier<OptionalLong> cpuNanos) {}
