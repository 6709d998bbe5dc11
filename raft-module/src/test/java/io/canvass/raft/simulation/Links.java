package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.progress.Vitals;

/** Links that only half work, and the probes that find them. It has its own generator, so that probes do not change a seed's other draws. */
final class Links {
    /** A connection, which carries the dialler's requests and their responses. */
    record Connection(SimulatedReplica dialler, SimulatedReplica acceptor, Lane lane) {}

    /** TCP gives a connection up if its data is not acknowledged for this long. */
    static final long DEAD_LINK_NANOS = 3 * RunOptions.TIMEOUT_NANOS;
    private static final int NARROW_BYTES = 1400;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final List<Predicate<Connection>> silenced = new ArrayList<>();
    private final Map<Integer, LongSupplier> delays = new HashMap<>();

    private final Set<SimulatedReplica> narrow = new HashSet<>();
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

    /** Drops the large messages to and from this server, as a wrong MTU does. */
    void narrow(SimulatedReplica server) {
        narrow.add(server);
    }

    boolean isTooLarge(SimulatedReplica from, SimulatedReplica to, long bytes) {
        return bytes > NARROW_BYTES && (narrow.contains(from) || narrow.contains(to));
    }

    boolean isTooLarge(Network.Envelope envelope) {
        return !narrow.isEmpty() && isTooLarge(envelope.from(), envelope.to(), switch (envelope.message()) {
            case Message.AppendRequest append -> append.entries().stream().mapToLong(Entry::sizeBytes).sum();
            case Message.SnapshotRequest _ -> Long.MAX_VALUE;
            default -> 0;
        });
    }

    void repair() {
        narrow.clear();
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
        if (carriesLargeProbes && !isTooLarge(from, simulation.replica(key.nodeId()), Long.MAX_VALUE)) {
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

    boolean isSilent(Connection connection) {
        return !silenced.isEmpty() && silenced.stream().anyMatch(which -> which.test(connection));
    }
}
