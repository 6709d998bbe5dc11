package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.Vitals;

/** Links that only half work, and the probes that find them. It has its own generator, so that probes do not change a seed's other draws. */
final class Links {
    /** A connection, which carries the dialler's requests and their responses. */
    record Connection(SimulatedReplica dialler, SimulatedReplica acceptor, Lane lane) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final List<Predicate<Connection>> silenced = new ArrayList<>();
    private final Map<Integer, LongSupplier> delays = new HashMap<>();

    private boolean carriesLargeProbes;

    Links(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
    }

    /** Drops everything on these connections, without breaking them. */
    void silence(Predicate<Connection> which) {
        silenced.add(which);
    }

    /** Adds a delay to each message to or from this server. */
    void delay(SimulatedReplica server, LongSupplier nanos) {
        delays.put(server.number(), nanos);
    }

    void repair() {
        silenced.clear();
        delays.clear();
    }

    boolean drops(Network.Envelope envelope) {
        return isSilent(envelope.message() instanceof Message.Request
                ? new Connection(envelope.from(), envelope.to(), envelope.lane())
                : new Connection(envelope.to(), envelope.from(), envelope.lane()));
    }

    long delayNanos(SimulatedReplica from, SimulatedReplica to) {
        return delays.getOrDefault(from.number(), () -> 0).getAsLong() + delays.getOrDefault(to.number(), () -> 0).getAsLong();
    }

    /** A server without Pre-Vote stands for an earlier release, which neither sends nor answers probes. */
    void probe(SimulatedReplica from, ReplicaKey key, long sentAtNanos, Vitals vitals) {
        SimulatedReplica to = simulation.replica(key.nodeId());
        if (simulation.options().isOld(from.number()) || simulation.options().isOld(to.number()) || !key.matches(to.key())) {
            return;
        }
        Connection connection = new Connection(from, to, Lane.CONTROL);
        ReplicaKey sender = from.key();
        ReplicaKey receiver = to.key();
        SimulatedTransport asking = from.transport();
        // On a stream, the probe that announces a handover arrives before the order that follows it.
        carry(connection, to, vitals.handover().isPresent() ? 0 : drawDelay(connection), () -> to.transport()
                .probed(sender, vitals)
                .ifPresent(answer -> carry(connection, from, drawDelay(connection), () -> asking.probeAnswered(receiver, sentAtNanos, answer))));
    }

    /** They are off by default, so that they do not change the other runs' draws. */
    void carryLargeProbes() {
        carriesLargeProbes = true;
    }

    boolean probeLarge(SimulatedReplica from, ReplicaKey key) {
        if (carriesLargeProbes) {
            Connection connection = new Connection(from, simulation.replica(key.nodeId()), Lane.SNAPSHOT);
            SimulatedTransport asking = from.transport();
            carry(connection, connection.acceptor(), drawDelay(connection),
                    () -> carry(connection, from, drawDelay(connection), () -> asking.largeProbeAnswered(key)));
        }
        return carriesLargeProbes;
    }

    private long drawDelay(Connection connection) {
        Network.Weather weather = simulation.network().weather();
        long most = random.nextDouble() < weather.spikes() ? weather.spikeNanos() : weather.delayNanos();
        return 1 + random.nextLong(most) + delayNanos(connection.dialler(), connection.acceptor());
    }

    private void carry(Connection connection, SimulatedReplica to, long delayNanos, Runnable arrival) {
        if (isSilent(connection) || !simulation.network().isOpen(connection.dialler(), connection.acceptor())
                || random.nextDouble() < simulation.network().weather().lost()) {
            return;
        }
        simulation.agenda().in(delayNanos, () -> {
            if (to.isUp()) {
                to.run(arrival);
            }
        });
    }

    private boolean isSilent(Connection connection) {
        return !silenced.isEmpty() && silenced.stream().anyMatch(which -> which.test(connection));
    }
}
