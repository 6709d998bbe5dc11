package io.canvass.raft.script;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.simulation.TransportModel;
import io.canvass.raft.transport.TransportConfig;

/** Passes a node's messages to the transcript and the {@link ScriptedNetwork}. */
final class ScriptedTransport extends TransportModel {
    private final ScriptCluster cluster;
    private final ScriptedReplica replica;
    private final StepLines lines;

    ScriptedTransport(ScriptCluster cluster, ScriptedReplica replica, StepLines lines) {
        super(replica.store().bootstrap());
        this.cluster = cluster;
        this.replica = replica;
        this.lines = lines;
    }

    @Override
    public void send(ReplicaKey to, Lane lane, long correlation, Message message) {
        Effect.Send send = new Effect.Send(to, lane, correlation, message, 0);
        lines.tellUpTo(send);
        cluster.send(replica, send);
    }

    @Override
    public boolean prepare(ReplicaKey to, Lane lane) {
        return true;
    }

    @Override
    protected PeerConnection connectionTo(Configuration.Member member) {
        ScriptedReplica peer = cluster.replica(member.key().nodeId());
        return connection(member, peer.isUp(), peer.config().self(), TransportConfig.PROTOCOL_VERSION);
    }
}
