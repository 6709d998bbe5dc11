package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What a connection attempt to a server's peer port finds. A port refuses connections if its process was killed, and also
 * if a firewall or proxy in front of a running process says so. A machine that crashed does not answer at all.
 */
final class PeerPorts {
    enum Answer {
        ACCEPTED,
        REFUSED,
        SILENCE
    }

    private record Rejection(int from, int to, int address, long untilNanos) {}

    private static final int MOST_ADDRESSES = 3;

    private final Simulation simulation;
    private final List<Rejection> rejections = new ArrayList<>();
    /** For each server, the last incarnation that was killed. */
    private final Map<Integer, Long> killed = new HashMap<>();

    PeerPorts(Simulation simulation) {
        this.simulation = simulation;
    }

    /** The addresses of a server's name. */
    static List<Integer> addressesOf(SimulatedReplica server) {
        return IntStream.rangeClosed(0, server.number() % MOST_ADDRESSES).boxed().toList();
    }

    Answer dial(SimulatedReplica from, SimulatedReplica to, int address) {
        Optional<Boolean> tunnel = simulation.network().isTunnelOpen(from, to);
        if (tunnel.isPresent()) {
            return tunnel.get() && !to.isPaused() ? Answer.ACCEPTED : Answer.SILENCE;
        }
        if (rejects(from, to, address)) {
            return Answer.REFUSED;
        }
        if (!simulation.network().isLinked(from, to) || to.isPaused()) {
            return Answer.SILENCE;
        }
        if (to.isUp()) {
            return Answer.ACCEPTED;
        }
        return wasKilled(to) ? Answer.REFUSED : Answer.SILENCE;
    }

    /** Whether this server's connections are rejected at every address of the other. */
    boolean rejectsAll(SimulatedReplica from, SimulatedReplica to) {
        return !rejections.isEmpty() && addressesOf(to).stream().allMatch(address -> rejects(from, to, address));
    }

    private boolean rejects(SimulatedReplica from, SimulatedReplica to, int address) {
        rejections.removeIf(one -> one.untilNanos() <= simulation.now());
        return rejections.stream().anyMatch(one -> one.from() == from.number() && one.to() == to.number() && one.address() == address);
    }

    /** Resets one server's connections to another, and rejects new ones at these addresses for a while. */
    void reject(SimulatedReplica from, SimulatedReplica to, List<Integer> addresses, long forNanos) {
        simulation.network().reset(from, to);
        addresses.forEach(address -> rejections.add(new Rejection(from.number(), to.number(), address, simulation.now() + forNanos)));
    }

    /** Marks the running process as killed. Call it just before the crash. */
    void kill(SimulatedReplica server) {
        killed.put(server.number(), server.life());
    }

    boolean wasKilled(SimulatedReplica server) {
        return killed.getOrDefault(server.number(), 0L) == server.life();
    }

    void mendAll() {
        rejections.clear();
    }
}
