package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.RefusedDials;

/**
 * One process's attempts to reconnect its broken control streams. The production {@link RefusedDials} weighs the outcomes.
 * Unlike the real transport, this reports evidence even while a stream from the peer is open, which is harsher.
 */
final class Redials {
    private static final long FIRST_WAIT_NANOS = RunOptions.TIMEOUT_NANOS / 250;

    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final long life;
    private final Map<SimulatedReplica, Link> links = new HashMap<>();
    /** The incarnation of each peer that this process last received a message from. */
    private final Map<SimulatedReplica, Long> heard = new HashMap<>();

    Redials(Simulation simulation, SimulatedReplica replica) {
        this.simulation = simulation;
        this.replica = replica;
        this.life = replica.life();
    }

    /** Notes a message that travelled without a stream, and so without a greeting. */
    void heard(SimulatedReplica peer, long peersLife) {
        heard.merge(peer, peersLife, Math::max);
    }

    void broke(ReplicaKey key) {
        SimulatedReplica peer = simulation.replica(key.nodeId());
        if (!links.containsKey(peer)) {
            Link link = new Link(peer, key);
            links.put(peer, link);
            link.dials.broke();
            later(0, link::dial);
        }
    }

    private void later(long nanos, Runnable task) {
        simulation.agenda().in(1 + nanos, () -> {
            if (replica.isUp() && replica.life() == life) {
                replica.run(task);
            }
        });
    }

    private final class Link {
        private final SimulatedReplica peer;
        private final ReplicaKey key;
        private final RefusedDials<Integer> dials = new RefusedDials<>();
        private int attempts;
        private long waitNanos = FIRST_WAIT_NANOS;

        Link(SimulatedReplica peer, ReplicaKey key) {
            this.peer = peer;
            this.key = key;
        }

        void dial() {
            List<Integer> addresses = PeerPorts.addressesOf(peer);
            int address = addresses.get(attempts++ % addresses.size());
            long begun = replica.hostNanos();
            PeerPorts.Answer answer = simulation.ports().dial(replica, peer, address);
            later(simulation.network().drawDelay(), () -> {
                switch (answer) {
                    case ACCEPTED -> connected();
                    case REFUSED -> {
                        dials.refused(address, addresses, begun).ifPresent(seenAt -> replica.peerGone(key, seenAt));
                        again();
                    }
                    case SILENCE -> {
                        dials.failed();
                        again();
                    }
                }
            });
        }

        private void again() {
            later(waitNanos, this::dial);
            waitNanos = Math.min(2 * waitNanos, RunOptions.TIMEOUT_NANOS);
        }

        /** On a stream, the greeting reveals a restart. */
        private void connected() {
            if (!simulation.network().isReady(replica, key, Lane.CONTROL)) {
                dials.failed();
                again();
                return;
            }
            links.remove(peer);
            if (heard.getOrDefault(peer, peer.life()) < peer.life()) {
                heard.put(peer, peer.life());
                replica.peerRestarted(key);
            }
        }
    }
}
