package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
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
    private static final int HEADER_BYTES = 100;
    private static final int LARGE_PROBE_BYTES = 9500;

    /** A link with one queue for each direction. */
    private final class Bottleneck {
        static final int OUT = 0;
        static final int IN = 1;

        private final long bytesPerSecond;
        private final LongSupplier foreignNanos;
        private final long[] busyUntilNanos = new long[2];

        Bottleneck(long bytesPerSecond, LongSupplier foreignNanos) {
            this.bytesPerSecond = bytesPerSecond;
            this.foreignNanos = foreignNanos;
        }

        /** Returns the time until the message has passed. */
        long enqueue(int direction, long bytes) {
            long turn = Math.max(busyUntilNanos[direction], simulation.now() + foreignNanos.getAsLong());
            busyUntilNanos[direction] = turn + (HEADER_BYTES + bytes) * 1_000_000_000 / bytesPerSecond;
            return busyUntilNanos[direction] - simulation.now();
        }
    }

    private final Simulation simulation;
    private final RandomGenerator random;
    private long messages;
    private final List<Predicate<Connection>> silenced = new ArrayList<>();
    private final Map<Integer, LongSupplier> delays = new HashMap<>();
    private final Map<Integer, Bottleneck> bottlenecks = new HashMap<>();
    /** By the hosts that share it. */
    private final Map<List<SimulatedReplica>, Uplink> uplinks = new LinkedHashMap<>();
    private final Map<SimulatedReplica, Uplink> downlinks = new HashMap<>();
    private final List<ToLongBiFunction<SimulatedReplica, SimulatedReplica>> distances = new ArrayList<>();
    /** As on a real stream, only one large probe at a time is sent over an uplink. */
    private final Set<Connection> awaitingLarge = new HashSet<>();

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

    /** Limits this server's bandwidth. Other traffic keeps its queues filled for the given time. */
    void congest(SimulatedReplica server, long bytesPerSecond, LongSupplier foreignNanos) {
        bottlenecks.put(server.number(), new Bottleneck(bytesPerSecond, foreignNanos));
    }

    /** Adds a delay to each message between two servers. A repair keeps it. */
    void distance(ToLongBiFunction<SimulatedReplica, SimulatedReplica> oneWayNanos) {
        distances.add(oneWayNanos);
    }

    Uplink uplink(SimulatedReplica server, Uplink.Shape shape) {
        return uplink(List.of(server), shape);
    }

    /** Returns the link from these servers to all others, which gets this shape if it is new. */
    Uplink uplink(List<SimulatedReplica> servers, Uplink.Shape shape) {
        return uplinks.computeIfAbsent(servers, _ -> new Uplink(simulation.agenda(), random, shape));
    }

    /** The uplink over which this server reaches hosts outside the cluster. */
    Uplink wayOut(SimulatedReplica server) {
        return uplinks.entrySet().stream().filter(hosts -> hosts.getKey().contains(server)).findFirst().orElseThrow()
                .getValue();
    }

    /** Limits what this server receives. */
    void downlink(SimulatedReplica server, Uplink.Shape shape) {
        downlinks.put(server, new Uplink(simulation.agenda(), random, shape));
    }

    boolean hasUplinks() {
        return !uplinks.isEmpty();
    }

    /** Runs the task when the message has passed its sender's uplink, or at once if there is none. */
    void upload(Network.Envelope envelope, Runnable passed) {
        upload(connectionOf(envelope), envelope.from(), !hasUplinks() ? 0 : switch (envelope.message()) {
            case Message.AppendRequest append -> append.entries().stream().mapToLong(Entry::sizeBytes).sum();
            case Message.SnapshotRequest part -> part.data().size();
            default -> 0;
        }, passed);
    }

    private void upload(Connection connection, SimulatedReplica from, long bytes, Runnable passed) {
        SimulatedReplica to = from == connection.dialler() ? connection.acceptor() : connection.dialler();
        List<Uplink> hops = new ArrayList<>();
        uplinks.forEach((hosts, uplink) -> {
            if (hosts.contains(from) && !hosts.contains(to)) {
                hops.add(uplink);
            }
        });
        Optional.ofNullable(downlinks.get(to)).ifPresent(hops::add);
        pass(hops, connection, HEADER_BYTES + bytes, passed);
    }

    private static void pass(List<Uplink> hops, Connection connection, long bytes, Runnable passed) {
        if (hops.isEmpty()) {
            passed.run();
        } else {
            List<Uplink> rest = hops.subList(1, hops.size());
            hops.getFirst().send(connection, bytes, () -> pass(rest, connection, bytes, passed));
        }
    }

    /** Puts a message into the queues on its way, and returns how long it waits there. */
    long enqueue(SimulatedReplica from, SimulatedReplica to, long bytes) {
        messages++;
        Bottleneck out = bottlenecks.get(from.number());
        Bottleneck in = bottlenecks.get(to.number());
        return (out == null ? 0 : out.enqueue(Bottleneck.OUT, bytes))
                + (in == null ? 0 : in.enqueue(Bottleneck.IN, bytes));
    }

    long enqueue(Network.Envelope envelope) {
        long bytes = !bottlenecks.isEmpty() && envelope.message() instanceof Message.AppendRequest append
                ? append.entries().stream().mapToLong(Entry::sizeBytes).sum()
                : 0;
        return enqueue(envelope.from(), envelope.to(), bytes);
    }

    long messages() {
        return messages;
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
        bottlenecks.clear();
    }

    boolean drops(Network.Envelope envelope) {
        return isSilent(connectionOf(envelope));
    }

    private static Connection connectionOf(Network.Envelope envelope) {
        return envelope.message() instanceof Message.Request
                ? new Connection(envelope.from(), envelope.to(), envelope.lane())
                : new Connection(envelope.to(), envelope.from(), envelope.lane());
    }

    long delayNanos(SimulatedReplica from, SimulatedReplica to) {
        long nanos = delays.getOrDefault(from.number(), () -> 0).getAsLong()
                + delays.getOrDefault(to.number(), () -> 0).getAsLong();
        for (ToLongBiFunction<SimulatedReplica, SimulatedReplica> distance : distances) {
            nanos += distance.applyAsLong(from, to);
        }
        return nanos;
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
        carry(connection, to, 0, vitals.handover().isPresent() ? 0 : drawDelay(connection), () -> to.transport()
                .probed(sender, vitals)
                .ifPresent(answer -> carry(connection, from, 0, drawDelay(connection),
                        () -> asking.probeAnswered(receiver, sentAtNanos, answer))));
    }

    /** They are off by default, so that they do not change the other runs' draws. */
    void carryLargeProbes() {
        carriesLargeProbes = true;
    }

    boolean probeLarge(SimulatedReplica from, ReplicaKey key) {
        if (carriesLargeProbes && !isTooLarge(from, simulation.replica(key.nodeId()), Long.MAX_VALUE)) {
            Connection connection = new Connection(from, simulation.replica(key.nodeId()), Lane.SNAPSHOT);
            SimulatedTransport asking = from.transport();
            if (hasUplinks() && (!connection.acceptor().isUp() || !awaitingLarge.add(connection))) {
                return true;
            }
            carry(connection, connection.acceptor(), LARGE_PROBE_BYTES, drawDelay(connection),
                    () -> carry(connection, from, LARGE_PROBE_BYTES, drawDelay(connection), () -> {
                        awaitingLarge.remove(connection);
                        asking.largeProbeAnswered(key);
                    }));
        }
        return carriesLargeProbes;
    }

    private long drawDelay(Connection connection) {
        Network.Weather weather = simulation.network().weather();
        long most = random.nextDouble() < weather.spikes() ? weather.spikeNanos() : weather.delayNanos();
        return 1 + random.nextLong(most) + delayNanos(connection.dialler(), connection.acceptor());
    }

    private void carry(Connection connection, SimulatedReplica to, int bytes, long delayNanos, Runnable arrival) {
        if (isSilent(connection) || !simulation.network().isOpen(connection.dialler(), connection.acceptor())
                || random.nextDouble() < simulation.network().weather().lost()) {
            return;
        }
        SimulatedReplica from = to == connection.dialler() ? connection.acceptor() : connection.dialler();
        long queuedNanos = enqueue(from, to, bytes);
        upload(connection, from, bytes, () -> simulation.agenda().in(delayNanos + queuedNanos, () -> {
            if (to.isUp()) {
                to.run(arrival);
            }
        }));
    }

    boolean isSilent(Connection connection) {
        return !silenced.isEmpty() && SimulatedWays.relay(connection.dialler(), connection.acceptor())
                .map(relay -> isSilentDirectly(new Connection(connection.dialler(), relay, connection.lane()))
                        || isSilentDirectly(new Connection(relay, connection.acceptor(), connection.lane())))
                .orElseGet(() -> isSilentDirectly(connection));
    }

    boolean isSilentDirectly(Connection connection) {
        return !silenced.isEmpty() && silenced.stream().anyMatch(which -> which.test(connection));
    }
}
