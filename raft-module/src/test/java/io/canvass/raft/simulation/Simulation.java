package io.canvass.raft.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.common.jimfs.Jimfs;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/** One cluster in virtual time, with its invariant checks. Replicas are named n0, n1 and so on. */
final class Simulation {
    private static final long SLOWEST_LEADER_NANOS = 2 * RunOptions.TIMEOUT_NANOS;

    private final RunOptions options;
    private final Machine.Kind machines;
    private final @Nullable Application application;
    private final Thread owner = Thread.currentThread();
    private final EventQueue agenda = new EventQueue();
    private final Trace trace;
    private final Network network;
    private final Links links;
    private final PeerPorts ports = new PeerPorts(this);
    private final Clients clients;
    private final List<SimulatedReplica> replicas = new ArrayList<>();
    private final List<Observer> observers;
    private final Map<LogPosition, List<Entry>> snapshots = new HashMap<>();
    private @Nullable FileSystem files;
    private volatile @Nullable InvariantViolation found;
    private long skippedNanos;
    private long stateBytes;
    private double threadLagShare;
    private final Tally tally = new Tally();
    private final SplittableRandom leadersPace;
    private long diskStallNanos = 2 * RunOptions.TIMEOUT_NANOS;

    Simulation(RunOptions options, long seed, boolean traced) {
        this(options, Registers.KIND, seed, traced);
    }

    Simulation(RunOptions options, Machine.Kind machines, long seed, boolean traced) {
        this(options, machines, null, seed, traced);
    }

    Simulation(RunOptions options, Machine.Kind machines, @Nullable Application application, long seed, boolean traced) {
        this.application = application;
        this.options = options;
        this.machines = machines;
        SplittableRandom random = new SplittableRandom(seed);
        leadersPace = new SplittableRandom(~seed);
        trace = new Trace(traced, agenda);
        network = new Network(this, random.split());
        links = new Links(this, new SplittableRandom(Long.reverse(seed)));
        clients = new Clients(this, random.split());
        Entry bootstrap = bootstrap();
        for (int number = 0; number < options.servers(); number++) {
            replicas.add(new SimulatedReplica(this, number, random.split(), bootstrap));
        }
        Failover failover = new Failover(tally);
        List<Observer> safety = List.of(
                tally,
                new RareEvents(this),
                new ElectionSafety(),
                new Promotions(this),
                new PreVoteIsPure(),
                new LogSafety(this),
                new MembershipSafety(),
                new HandoverSafety(),
                new FollowerReads(this),
                new Announcements(this),
                new SaidIsDurable(),
                failover,
                new StableLeadership(this, failover),
                new SlowIsNotDead(this),
                new StateHashes());
        // These two read the whole log at each step, or assume the load of the simulator's own clients.
        observers = hasApplication() ? safety : Stream.concat(safety.stream(), Stream.of(new Timers(), new Bounds())).toList();
    }

    /** @param directory the number of the server's directory, from 0 */
    static ReplicaKey keyOf(int number, int directory) {
        return new ReplicaKey("n" + number, new UUID(0xd15cL + directory, number + 1));
    }

    private Entry bootstrap() {
        List<Configuration.Member> members = new ArrayList<>();
        for (int number = 0; number < options.voters() + options.cluster().observers(); number++) {
            ReplicaKey key = keyOf(number, 0);
            ReplicaKey named = options.cluster().knowsDirectories() ? key : ReplicaKey.ofNode(key.nodeId());
            // An application records its members' versions itself.
            members.add(hasApplication()
                    ? new Configuration.Member(named, key.nodeId() + ":7000")
                    : options.memberOf(number, named));
        }
        Configuration configuration = new Configuration(
                members.subList(0, options.voters()), members.subList(options.voters(), members.size()));
        return new Entry(1, 0, EntryKind.CONFIGURATION, 0, configuration.encode());
    }

    /** The servers that are voters in this configuration with their current disks. */
    List<SimulatedReplica> votersOf(Configuration configuration) {
        return replicas.stream()
                .filter(r -> r.isVoterIn(configuration))
                .toList();
    }

    /** Whether every configuration in any log still has a majority without these servers. */
    boolean canDoWithout(Set<SimulatedReplica> gone) {
        for (SimulatedReplica any : replicas) {
            if (any.hasNoDirectory()) {
                continue;
            }
            Configuration configuration = any.latestConfiguration();
            long left = votersOf(configuration).stream().filter(r -> !gone.contains(r)).count();
            if (left < configuration.majority()) {
                return false;
            }
        }
        return true;
    }

    RunOptions options() {
        return options;
    }

    /** Records the entries of a snapshot. They are committed, so they are the same on all replicas. */
    void keepSnapshot(LogPosition position, List<Entry> log) {
        snapshots.computeIfAbsent(position, at -> List.copyOf(log.subList(0, (int) at.index())));
    }

    List<Entry> snapshot(LogPosition position) {
        List<Entry> kept = snapshots.get(position);
        if (kept == null) {
            throw new InvariantViolation("SoundSnapshots", "nobody took a snapshot up to " + position);
        }
        return kept;
    }

    /** The bytes that a snapshot has besides its position. */
    long stateBytes() {
        return stateBytes;
    }

    void stateBytes(long bytes) {
        stateBytes = bytes;
    }

    /** A server's snapshot directory, on an in-memory file system. */
    Path directoryOf(int number) {
        if (files == null) {
            files = Jimfs.newFileSystem(com.google.common.jimfs.Configuration.unix());
        }
        return files.getPath("/n" + number);
    }

    // ---- checking

    /**
     * Runs a check on a node's thread. On a violation, it reports to the simulation and blocks the thread permanently,
     * so that the node cannot swallow the exception.
     */
    <T> T judged(Supplier<T> work) {
        try {
            return work.get();
        } catch (InvariantViolation violation) {
            if (!Thread.currentThread().isVirtual()) {
                throw violation;
            }
            report(violation);
            while (true) {
                LockSupport.park();
            }
        }
    }

    /** Ends the run after the current event. Any thread may call it. */
    synchronized void report(InvariantViolation violation) {
        found = found == null ? violation : found;
    }

    boolean isOwnThread() {
        return Thread.currentThread().isVirtual() || Thread.currentThread().equals(owner);
    }

    boolean hasApplication() {
        return application != null;
    }

    Application application() {
        return Objects.requireNonNull(application);
    }

    /** The share of an application's turns that come late. */
    double threadLagShare() {
        return threadLagShare;
    }

    void threadLagShare(double share) {
        threadLagShare = share;
    }

    /** The idle time that only the application's clocks have seen. */
    long skippedNanos() {
        return skippedNanos;
    }

    void skip(long nanos) {
        skippedNanos += nanos;
        for (SimulatedReplica replica : replicas) {
            replica.shiftWallClock(nanos / 1_000_000);
            if (replica.isUp()) {
                replica.running().process().wakeAll();
            }
        }
    }

    void guard(Runnable work) {
        judged(() -> {
            work.run();
            return true;
        });
    }

    void settle() {
        agenda.settle();
        requireNoneFound();
    }

    private void requireNoneFound() {
        if (found != null) {
            throw found;
        }
    }

    Machine.Kind machines() {
        return machines;
    }

    /** Releases the replicas' resources. */
    void end() {
        replicas.stream().filter(SimulatedReplica::isUp).forEach(SimulatedReplica::end);
        if (files != null) {
            try {
                files.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    EventQueue agenda() {
        return agenda;
    }

    Trace trace() {
        return trace;
    }

    Network network() {
        return network;
    }

    Links links() {
        return links;
    }

    long diskStallLimit() {
        return diskStallNanos;
    }

    /** Applies to the replicas that start from now on. */
    void diskStallLimit(long nanos) {
        diskStallNanos = nanos;
    }

    PeerPorts ports() {
        return ports;
    }

    Clients clients() {
        return clients;
    }

    Tally tally() {
        return tally;
    }

    List<Observer> observers() {
        return observers;
    }

    List<SimulatedReplica> replicas() {
        return replicas;
    }

    SimulatedReplica replica(int number) {
        return replicas.get(number);
    }

    SimulatedReplica replica(String nodeId) {
        return replicas.get(Integer.parseInt(nodeId.substring(1)));
    }

    long now() {
        return agenda.now();
    }

    /** The number of initial voters that form a majority. */
    int majority() {
        return options.voters() / 2 + 1;
    }

    // ---- running

    void startAll() {
        replicas.forEach(SimulatedReplica::start);
        if (machines.tickNanos() > 0) {
            replicas.forEach(replica -> tick(replica, leadersPace.split()));
        }
    }

    /** Periodically proposes the leader's own commands, with random delays. */
    private void tick(SimulatedReplica replica, SplittableRandom pace) {
        if (replica.isRunning() && replica.leads()) {
            long epoch = epochOf(replica);
            for (Bytes command : replica.machine().due(replica.clock())) {
                clients.workload().due(replica.number(), epoch, command);
                long delay = pace.nextInt(4) == 0 ? pace.nextLong(SLOWEST_LEADER_NANOS) : 0;
                agenda.in(delay, () -> {
                    if (replica.isUp()) {
                        clients.proposeOwn(replica, command);
                    }
                });
            }
        }
        agenda.in(1 + pace.nextLong(machines.tickNanos()), () -> tick(replica, pace));
    }

    List<Long> machineNanos() {
        return replicas.stream().map(SimulatedReplica::machineNanos).toList();
    }

    void runFor(long nanos) {
        long until = now() + nanos;
        while (agenda.runNext(until)) {
            requireNoneFound();
        }
    }

    /** Runs until the condition holds, checking after each event. Returns false on timeout. */
    boolean runUntil(BooleanSupplier reached, long withinNanos) {
        long until = now() + withinNanos;
        while (!reached.getAsBoolean()) {
            if (!agenda.runNext(until)) {
                return reached.getAsBoolean();
            }
            requireNoneFound();
        }
        return true;
    }

    /** The running leader with the highest epoch, if any. */
    @Nullable SimulatedReplica leader() {
        SimulatedReplica best = null;
        for (SimulatedReplica replica : replicas) {
            if (replica.leads()
                    && (best == null || epochOf(replica) > epochOf(best))) {
                best = replica;
            }
        }
        return best;
    }

    private static long epochOf(SimulatedReplica replica) {
        return replica.core().hardState().epoch();
    }
}
