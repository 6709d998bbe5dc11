package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.Vitals;
import io.canvass.raft.progress.Ways;

/** Connects one process to the {@link Network}. */
final class SimulatedTransport extends TransportModel {
    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final Streams streams;
    private final Redials redials;
    private final SimulatedWays detours;
    private final Map<SimulatedReplica, PeerConnection> last = new HashMap<>();

    SimulatedTransport(
            Simulation simulation, SimulatedReplica replica, RandomGenerator random, Configuration configuration) {
        super(configuration);
        this.streams = new Streams(simulation, replica, random);
        this.redials = new Redials(simulation, replica);
        this.detours = new SimulatedWays(simulation, replica);
        this.simulation = simulation;
        this.replica = replica;
    }

    Streams streams() {
        return streams;
    }

    SimulatedWays detours() {
        return detours;
    }

    @Override
    public Optional<Ways> ways() {
        boolean on = simulation.hasApplication() && simulation.application().takesDetours(replica.number());
        return on ? Optional.of(detours) : Optional.empty();
    }

    Redials redials() {
        return redials;
    }

    @Override
    public void streamLost(ReplicaKey peer, Lane lane) {
        super.streamLost(peer, lane);
        if (lane == Lane.CONTROL) {
            redials.broke(peer);
        }
    }

    @Override
    public void send(ReplicaKey to, Lane lane, long correlation, Message message) {
        if (!isClosed()) {
            simulation.guard(() -> replica.leave(new Effect.Send(to, lane, correlation, message, 0)));
        }
    }

    @Override
    public void probe(ReplicaKey to, long sentAtNanos, Vitals vitals) {
        if (!isClosed()) {
            simulation.links().probe(replica, to, sentAtNanos, vitals);
        }
    }

    @Override
    public void measureTurns(LongConsumer result) {
        result.accept(replica.application().turnNanos());
    }

    @Override
    public boolean probeLarge(ReplicaKey to, Vitals vitals) {
        return !isClosed() && simulation.links().probeLarge(replica, to);
    }

    @Override
    public boolean prepare(ReplicaKey to, Lane lane) {
        return !isClosed() && simulation.network().isReady(replica, to, lane);
    }

    /** Every reachable peer reports its protocol versions. */
    @Override
    protected PeerConnection connectionTo(Configuration.Member member) {
        SimulatedReplica peer = simulation.replica(member.key().nodeId());
        if (simulation.hasApplication()) {
            return asInProduction(member, peer);
        }
        return connection(
                member, simulation.network().isOpen(replica, peer), peer.key(), peer.version());
    }

    /** An application also uses the age of a connection, and knows nothing of a peer that it has never reached. */
    private PeerConnection asInProduction(Configuration.Member member, SimulatedReplica peer) {
        boolean answers = simulation.network().isOpen(replica, peer);
        boolean connected = answers && member.key().matches(peer.key());
        PeerConnection before = last.get(peer);
        PeerConnection now = new PeerConnection(
                member.key(),
                member.address(),
                connected,
                before != null && before.connected() == connected ? before.sinceNanos() : replica.hostNanos(),
                "",
                answers ? Optional.of(new Seen(peer.key(), 0, peer.version()))
                        : Optional.ofNullable(before).flatMap(PeerConnection::seen));
        last.put(peer, now);
        return now;
    }
}
