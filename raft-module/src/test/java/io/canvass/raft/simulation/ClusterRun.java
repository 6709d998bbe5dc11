package io.canvass.raft.simulation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.raft.core.Lane;
import io.canvass.raft.runtime.Host;

/**
 * A simulated cluster whose processes run an {@link Application}, which brings its own clients and calls. Servers are
 * numbered from 0. The methods that start or stop something must run in {@link #in} or outside the run.
 */
public final class ClusterRun implements AutoCloseable {
    public static final long ELECTION_TIMEOUT_NANOS = RunOptions.TIMEOUT_NANOS;
    public static final long DEAD_LINK_NANOS = Links.DEAD_LINK_NANOS;

    private static final long T = ELECTION_TIMEOUT_NANOS;
    private static final long FIRST_DAY_MILLIS = 1_800_000_000_000L;

    private final String threadName = Thread.currentThread().getName();
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Faults storm;
    private final SimulatedProcess clients;
    private final Map<Integer, ServerFault> lasting = new TreeMap<>();

    /** What a connection from one server to another meets now. */
    public enum Way {
        OPEN,
        SILENT,
        REFUSED
    }

    private ClusterRun(RunOptions options, SplittableRandom random, Application application, boolean traced) {
        this.random = random;
        simulation = new Simulation(options, Registers.KIND, application, random.nextLong(), traced);
        simulation.links().carryLargeProbes();
        simulation.replicas().forEach(replica -> replica.shiftWallClock(FIRST_DAY_MILLIS));
        storm = new Faults(simulation, random.split(), Set.of());
        MachineClock clock = new MachineClock(simulation.agenda(), LocalClock.TRUE_PERMILLE);
        clients = new SimulatedProcess(simulation, clock, random.split(), SimulatedProcess.Steps.PLAIN);
        // Nodes also start and stop on this thread.
        Thread.currentThread().setName(SimulatedProcess.THREADS + threadName);
    }

    /** Has the size, pace, limits and weather of a random run of the core, for {@link #beginStorm}. */
    public static ClusterRun stormy(long seed, Application application, boolean traced) {
        SplittableRandom random = new SplittableRandom(seed);
        RunOptions drawn = RunOptions.draw(random, List.of(1, 2, 3, 3, 3, 3, 4, 5).get(random.nextInt(8)));
        RunOptions.Cluster was = drawn.cluster();
        // No release of the service lacks Pre-Vote, and the slowest state machines could not keep up with its clients.
        RunOptions options = drawn.with(drawn.pace().withSteadyLoad()).with(new RunOptions.Cluster(
                was.voters(), was.observers(), was.spares(), Set.of(), was.leaseReads(), was.leaseless(), false));
        return new ClusterRun(options, random, application, traced);
    }

    /** Has a fast and reliable network and sound clocks. */
    public static ClusterRun calm(long seed, int voters, int spares, Application application, boolean traced) {
        SplittableRandom random = new SplittableRandom(seed);
        RunOptions.Bounds plenty = RunOptions.Bounds.PLENTY;
        RunOptions options = new RunOptions(
                new RunOptions.Cluster(voters, 0, spares, Set.of(), random.nextInt(4) == 0, Set.of(), false),
                new RunOptions.Pace(random.nextInt(5) == 0 ? T / 10 : T / 3, T / 500, T / 200, T / 200, 0, 0, 0)
                        .withSteadyLoad(),
                new RunOptions.Bounds(plenty.maxTailBytes(), plenty.maxAppendBytes(), plenty.maxUncommittedBytes(),
                        plenty.maxPendingReads(), 100 + random.nextInt(900)),
                Network.Weather.settled(T / 500),
                Map.of(),
                0);
        return new ClusterRun(options, random, application, traced);
    }

    /** Three voters, whose messages and syncs take fixed times. */
    public static ClusterRun timed(long hopNanos, long syncNanos, long commitDelayNanos, Application application) {
        RunOptions options = RunOptions.calm(3)
                .with(Network.Weather.settled(1))
                .with(new RunOptions.Pace(T / 10, commitDelayNanos, 1, 1, 0, T, 0));
        ClusterRun run = new ClusterRun(options, new SplittableRandom(1), application, false);
        for (SimulatedReplica replica : run.simulation.replicas()) {
            // Both ends add their delay to the network's 1 ns.
            run.simulation.links().delay(replica, () -> hopNanos / 2);
            replica.disk().everySyncTakes(syncNanos);
        }
        return run;
    }

    // ---- time

    /** The clients' threads and clock. They never pause, and do not notice skipped time. */
    public Host clients() {
        return clients;
    }

    public long now() {
        return simulation.now();
    }

    /** The time that each machine has measured since the run began, with the skipped time. */
    public long[] clocks() {
        return simulation.replicas().stream().mapToLong(one -> one.machineNanos() + simulation.skippedNanos()).toArray();
    }

    public long skippedNanos() {
        return simulation.skippedNanos();
    }

    /** Moves all wall clocks and the application's monotonic clocks ahead. Consensus sees no gap between heartbeats. */
    public void skip(long nanos) {
        simulation.skip(nanos);
    }

    public void shiftWallClock(int server, long millis) {
        simulation.replica(server).shiftWallClock(millis);
    }

    public void in(long delayNanos, Runnable action) {
        simulation.agenda().in(delayNanos, action);
    }

    /** Returns whether the condition held in time. */
    public boolean runUntil(BooleanSupplier reached, long withinNanos) {
        simulation.settle();
        return simulation.runUntil(reached, withinNanos);
    }

    // ---- servers

    /** The number of initial voters. Initial observers come next, and then servers that are no members. */
    public int voters() {
        return simulation.options().voters();
    }

    public int servers() {
        return simulation.replicas().size();
    }

    public boolean isInitialMember(int server) {
        return server < voters() + simulation.options().cluster().observers();
    }

    /** The leader of the highest epoch. */
    public OptionalInt leader() {
        SimulatedReplica leader = simulation.leader();
        return leader == null ? OptionalInt.empty() : OptionalInt.of(leader.number());
    }

    /** Whether there is a leader whose configuration has this server with its current disk. */
    public boolean isMember(int server) {
        SimulatedReplica leader = simulation.leader();
        return leader != null && simulation.replica(server).isMemberOf(leader.core().configuration());
    }

    public void start(int server) {
        simulation.replica(server).start();
    }

    /** Ends a process that has closed its state, so that all of it stays. */
    public void stop(int server) {
        SimulatedReplica replica = simulation.replica(server);
        replica.flushed(replica.applied());
        replica.kill();
    }

    /** The server must be down. */
    public void loseDisk(int server) {
        simulation.replica(server).loseDisk();
    }

    public void everySyncTakes(int server, long nanos) {
        simulation.replica(server).disk().everySyncTakes(nanos);
    }

    // ---- faults

    /** Begins the core's random faults, and returns how long they should last. */
    public long beginStorm() {
        storm.begin();
        simulation.threadLagShare(random.nextBoolean() ? 0.01 : 0);
        if (random.nextInt(3) == 0) {
            storm.beginPartial(random.split());
        }
        if (random.nextInt(4) == 0) {
            SimulatedReplica victim = simulation.replica(random.nextInt(servers()));
            in(random.nextLong(simulation.options().faultyNanos()), () -> simulation.links().narrow(victim));
        }
        return simulation.options().faultyNanos();
    }

    /** Repairs everything. One server may stay down. */
    public void endStorm() {
        simulation.threadLagShare(0);
        storm.end();
    }

    public void strike(int server, ServerFault fault) {
        lasting.put(server, fault);
        fault.strike(simulation, simulation.replica(server), random);
    }

    /** Drops everything on the connections that one server dials to another, until any {@link #repair}. */
    public void silence(BiPredicate<Integer, Integer> fromTo) {
        simulation.links().silence(link -> fromTo.test(link.dialler().number(), link.acceptor().number()));
    }

    /** Drops all packets between two servers, until any {@link #repair}. */
    public void cut(int one, int other) {
        simulation.network().cutBoth(one, other);
    }

    /** Rejects the connections that one server dials to another, until any {@link #repair}. */
    public void reject(int from, int to) {
        SimulatedReplica acceptor = simulation.replica(to);
        simulation.ports().reject(simulation.replica(from), acceptor, PeerPorts.addressesOf(acceptor), 1000 * T);
    }

    /** Delays each message to or from this server, until any server is repaired. */
    public void delayLinks(int server, LongSupplier nanos) {
        simulation.links().delay(simulation.replica(server), nanos);
    }

    /** Like {@link #delayLinks}, for little bandwidth and queues that other traffic fills for the given time. */
    public void congestLinks(int server, long bytesPerSecond, LongSupplier foreignNanos) {
        simulation.links().congest(simulation.replica(server), bytesPerSecond, foreignNanos);
    }

    public void repair(int server) {
        lasting.remove(server);
        SimulatedReplica replica = simulation.replica(server);
        simulation.links().repair();
        simulation.network().mendAll();
        lasting.forEach((other, fault) -> fault.strike(simulation, simulation.replica(other), random));
        replica.mend();
        if (replica.isPaused()) {
            replica.resume();
            if (replica.isUp()) {
                replica.streams().acceptBacklog();
            }
        } else if (!replica.isUp()) {
            replica.start();
        }
    }

    // ---- the application's own messages

    /** @param bytes the size of the message that is to pass */
    public Way way(int dialler, int acceptor, long bytes) {
        SimulatedReplica from = simulation.replica(dialler);
        SimulatedReplica to = simulation.replica(acceptor);
        Optional<Boolean> tunnel = simulation.network().isTunnelOpen(from, to);
        if (tunnel.isEmpty() && simulation.ports().rejectsAll(from, to)) {
            return Way.REFUSED;
        }
        if (!tunnel.orElse(simulation.network().isLinked(from, to))
                || from.application().isCutOff() || to.application().isCutOff()
                || simulation.links().isSilent(new Links.Connection(from, to, Lane.CONTROL))
                || simulation.links().isTooLarge(from, to, bytes)) {
            return Way.SILENT;
        }
        return to.isUp() ? Way.OPEN : simulation.ports().wasKilled(to) ? Way.REFUSED : Way.SILENT;
    }

    public long drawDelay(int from, int to) {
        Network.Weather weather = simulation.network().weather();
        long most = random.nextDouble() < weather.spikes() ? weather.spikeNanos() : weather.delayNanos();
        return 1 + random.nextLong(most) + simulation.links().delayNanos(simulation.replica(from), simulation.replica(to));
    }

    /** Puts a message into the queues of congested links, and returns how long it waits there. */
    public long enqueue(int from, int to, long bytes) {
        return simulation.links().enqueue(simulation.replica(from), simulation.replica(to), bytes);
    }

    /** Whether the weather breaks a connection at this message. TCP repairs most losses. */
    public boolean drawBreak(int from, int to) {
        boolean flaky = lasting.get(from) == ServerFault.CONNECTIONS_RESET || lasting.get(to) == ServerFault.CONNECTIONS_RESET;
        return random.nextDouble() < (flaky ? 0.05 : simulation.network().weather().lost() / 8);
    }

    // ---- results

    public void trace(String who, Supplier<String> what) {
        if (simulation.trace().isOn()) {
            simulation.trace().add(who, what.get());
        }
    }

    public List<String> trace() {
        return simulation.trace().lines();
    }

    /** The number of messages that the servers have sent each other. */
    public long messages() {
        return simulation.links().messages();
    }

    public long events() {
        return simulation.agenda().events();
    }

    /** How often each of the storm's faults took effect. */
    public Map<String, Long> stormFaults() {
        Map<String, Long> counts = new TreeMap<>();
        List.of(Faults.Kind.values()).forEach(kind -> counts.put(kind.name(), simulation.tally().bites(kind)));
        counts.put("PARTIAL_FAULT", simulation.tally().of(Tally.Count.PARTIAL_FAULT));
        return counts;
    }

    @Override
    public void close() {
        try {
            clients.end();
            simulation.end();
        } finally {
            Thread.currentThread().setName(threadName);
        }
    }
}
