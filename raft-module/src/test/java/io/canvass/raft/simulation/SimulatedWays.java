package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.canvass.raft.core.Lane;
import io.canvass.raft.progress.Ways;

/** The detours of one process, which the production code chooses. A tunnel works while both of its hops do. */
final class SimulatedWays implements Ways {
    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final Map<SimulatedReplica, SimulatedReplica> relays = new HashMap<>();

    SimulatedWays(Simulation simulation, SimulatedReplica replica) {
        this.simulation = simulation;
        this.replica = replica;
    }

    /** The server through which one dials another, if any. */
    static Optional<SimulatedReplica> relay(SimulatedReplica dialler, SimulatedReplica acceptor) {
        return Optional.ofNullable(dialler.isUp() ? dialler.transport().detours().relays.get(acceptor) : null);
    }

    @Override
    public boolean isRelay(String member) {
        return simulation.application().takesDetours(simulation.replica(member).number());
    }

    @Override
    public void route(String peer, Optional<String> relay) {
        SimulatedReplica target = simulation.replica(peer);
        replica.trace("dials " + peer + relay.map(id -> " through " + id).orElse(" directly"));
        relays.compute(target, (_, _) -> relay.map(simulation::replica).orElse(null));
        simulation.agenda().in(1, () -> simulation.network().reset(replica, target));
    }

    @Override
    public boolean tryDirect(String peer) {
        SimulatedReplica target = simulation.replica(peer);
        return target.isRunning() && simulation.network().isOpenDirectly(replica, target)
                && !simulation.links().isSilentDirectly(new Links.Connection(replica, target, Lane.CONTROL));
    }
}
