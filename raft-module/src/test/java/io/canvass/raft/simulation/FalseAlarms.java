package io.canvass.raft.simulation;

import java.util.List;
import java.util.random.RandomGenerator;

/** Faults that break or refuse connections to a process that is still running. Each returns false if it does not apply. */
final class FalseAlarms {
    private FalseAlarms() {}

    /** Rejects one server's connections to another, at all addresses. */
    static boolean firewallRejects(Simulation simulation, SimulatedReplica from, SimulatedReplica to, long forNanos) {
        if (from != to) {
            simulation.ports().reject(from, to, PeerPorts.addressesOf(to), forNanos);
        }
        return from != to;
    }

    /** Rejects everybody's connections to this server. Its own connections stay up. */
    static boolean proxyRestarts(Simulation simulation, SimulatedReplica behind, long forNanos) {
        simulation.replicas().forEach(from -> firewallRejects(simulation, from, behind, forNanos));
        return behind.isUp();
    }

    /** Rejects everybody's connections at all but one of this server's addresses. */
    static boolean someAddressesRefuse(Simulation simulation, SimulatedReplica to, long forNanos, RandomGenerator random) {
        List<Integer> addresses = PeerPorts.addressesOf(to);
        int open = random.nextInt(addresses.size());
        List<Integer> closed = addresses.stream().filter(address -> address != open).toList();
        simulation.replicas().stream().filter(from -> from != to).forEach(from -> simulation.ports().reject(from, to, closed, forNanos));
        return to.isUp() && !closed.isEmpty();
    }

    static boolean allConnectionsReset(Simulation simulation) {
        for (SimulatedReplica from : simulation.replicas()) {
            simulation.replicas().stream().filter(to -> to != from).forEach(to -> simulation.network().reset(from, to));
        }
        return simulation.replicas().size() > 1;
    }
}
