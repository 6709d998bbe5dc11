package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.transport.TransportConfig;
import org.jspecify.annotations.Nullable;

/**
 * A simulated server: a machine, a disk and, while it is up, a process with a real node. It can be paused, crashed and
 * restarted.
 */
final class SimulatedReplica {
    /** Holding more items than this in one process indicates a leak. */
    static final int MAX_HELD = 20_000;

    private final Simulation simulation;
    private final int number;
    private final RandomGenerator random;
    private final Entry bootstrap;
    private final MachineClock clock;
    private final SimulatedApplication application;
    private RaftConfig config;
    private int version;
    private SimulatedDisk disk;
    /** The log of each data directory that this server has lost, as it was at the time of the loss. */
    private final Map<ReplicaKey, List<Entry>> lostLogs = new HashMap<>();
    private int directory;
    private long life;
    /** Whether its directory was lost and no new one is formatted yet. */
    private boolean lost;
    private boolean looksForCluster;
    /** The applied index that survives a crash. */
    private long flushed;
    private long appliesNothingUntil;

    private @Nullable SimulatedNode node;
    private boolean watched;

    SimulatedReplica(Simulation simulation, int number, RandomGenerator random, Entry bootstrap) {
        this.simulation = simulation;
        this.number = number;
        this.application = new SimulatedApplication(simulation);
        this.random = random;
        this.bootstrap = bootstrap;
        this.config = simulation.options().configOf(number, Simulation.keyOf(number, directory));
        this.disk = new SimulatedDisk(simulation, random, bootstrap);
        this.clock = new MachineClock(simulation.agenda(), simulation.options().drawClockRate(random));
    }

    int number() {
        return number;
    }

    ReplicaKey key() {
        return config.self();
    }

    RaftConfig config() {
        return config;
    }

    SimulatedDisk disk() {
        return disk;
    }

    /** The core's view of the log, including unsynced entries. */
    List<Entry> memory() {
        return running().memory();
    }

    LogPosition positionOf(long index) {
        return index == 0 ? LogPosition.ZERO : new LogPosition(memory().get((int) index - 1).epoch(), index);
    }

    long applied() {
        return node == null ? flushed : node.state().applied();
    }

    Machine machine() {
        return running().machine();
    }

    /** The applied index that would survive a crash. */
    long flushed() {
        return flushed;
    }

    void flushed(long index) {
        flushed = index;
    }

    long appliesNothingUntil() {
        return appliesNothingUntil;
    }

    /** The latest configuration in its log, or in its durable log if it is down. */
    Configuration latestConfiguration() {
        return latestIn(isUp() ? memory() : afterCrash());
    }

    /** The configuration that a crash would leave it with. */
    Configuration durableConfiguration() {
        return latestIn(afterCrash());
    }

    private Configuration latestIn(List<Entry> log) {
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i).kind() == EntryKind.CONFIGURATION) {
                return Configuration.decode(log.get(i).data());
            }
        }
        return disk.formattedWith();
    }

    /** Whether the given replica durably stored this entry, on this server's current disk or on a lost one. */
    boolean everHeld(ReplicaKey as, Entry entry) {
        if (!lost && as.matches(key()) && holds(afterCrash(), entry)) {
            return true;
        }
        return lostLogs.entrySet().stream()
                .anyMatch(lost -> as.matches(lost.getKey()) && holds(lost.getValue(), entry));
    }

    private static boolean holds(List<Entry> log, Entry entry) {
        return entry.index() <= log.size() && log.get((int) entry.index() - 1).equals(entry);
    }

    /** Whether this server has lost its original data directory. Stays true even after it becomes a member again. */
    boolean isForeign() {
        return directory > 0;
    }

    boolean isVoterIn(Configuration configuration) {
        return isAmong(configuration.voters());
    }

    boolean isMemberOf(Configuration configuration) {
        return isAmong(configuration.members());
    }

    /** After a disk loss, a member entry without a directory ID no longer refers to this server. */
    private boolean isAmong(List<Configuration.Member> members) {
        for (Configuration.Member member : members) {
            if (isForeign() ? member.key().equals(key()) : member.key().matches(key())) {
                return true;
            }
        }
        return false;
    }

    /** The incarnation number, from 1. */
    long life() {
        return life;
    }

    boolean isUp() {
        return node != null;
    }

    boolean hasNoDirectory() {
        return lost;
    }

    boolean isRunning() {
        return node != null && !node.process().isPaused();
    }

    boolean isPaused() {
        return node != null && node.process().isPaused();
    }

    /** Whether a write is in progress or its completion is still queued. */
    boolean awaitsDisk() {
        return running().awaitsDisk();
    }

    boolean leads() {
        return isUp() && core().role() instanceof Role.Leader;
    }

    RoleName role() {
        return core().role().name();
    }

    RaftCore core() {
        return running().core();
    }

    SimulatedApplication application() {
        return application;
    }

    SimulatedTransport transport() {
        return running().transport();
    }

    Streams streams() {
        return running().transport().streams();
    }

    RaftNode<?> raft() {
        return running().raft();
    }

    SimulatedNode running() {
        if (node == null) {
            throw new IllegalStateException(key() + " is down");
        }
        return node;
    }

    // ---- starting and stopping

    /** Starts the replica's process. If the disk is empty, the process runs discovery first. */
    void start() {
        if (lost && !looksForCluster) {
            looksForCluster = true;
            trace("starts with an empty disk");
            new EmptyStart(simulation, this, random, listOfTheBeginning()).begin();
        } else if (!lost) {
            startNode();
        }
    }

    /** The configured initial voters: IDs and addresses, without directory IDs. */
    private Configuration listOfTheBeginning() {
        return Configuration.ofVoters(Configuration.decode(bootstrap.data()).voters().stream()
                .map(voter -> new Configuration.Member(ReplicaKey.ofNode(voter.key().nodeId()), voter.address()))
                .toList());
    }

    /** Formats its disk to join a cluster with these members. */
    void joins(Configuration known) {
        disk = new SimulatedDisk(simulation, random, known);
        lost = false;
        looksForCluster = false;
        startNode();
    }

    /** The protocol version of the transport. An application's can be newer than the core's. */
    int version() {
        return version;
    }

    private void startNode() {
        // Threads that a repair has woken run first. The checks of their steps would ask for the new node's core too early.
        simulation.settle();
        life++;
        config = simulation.options().configOf(number, key());
        version = simulation.hasApplication()
                ? simulation.application().versionOf(number, isForeign())
                : TransportConfig.PROTOCOL_VERSION;
        clock.boot(random);
        List<Entry> log = afterCrash();
        trace("starts, life " + life + ", holds " + log.size() + " entries, " + disk.hardState());
        SimulatedNode started = new SimulatedNode(simulation, this, clock, random, log);
        node = started;
        started.start();
        simulation.settle();
    }

    /** Ends only the process. Its machine resets the connections at once, and refuses new ones. */
    void kill() {
        simulation.ports().kill(this);
        crash();
    }

    void crash() {
        trace("crashes");
        SimulatedNode ending = running();
        simulation.network().crashing(this);
        long applied = ending.state().applied();
        flushed += applied > flushed ? random.nextLong(applied - flushed + 1) : 0;
        node = null;
        ending.end();
        disk.crash();
        simulation.clients().workload().crashed(number);
    }

    /** Closes its node gracefully, and checks that all requests were answered. */
    void close(Runnable then) {
        SimulatedNode closing = running();
        if (!closing.beginClose()) {
            return;
        }
        trace("is closed");
        closing.process()
                .newThread("closer", () -> {
                    closing.raft().close();
                    simulation.guard(() -> simulation.clients().requireAnswered(this));
                    simulation.agenda().in(1, then);
                })
                .start();
        // Submit requests after the close has begun but before the node's loop sees it.
        simulation.agenda().soon(() -> {
            if (simulation.hasApplication()) {
                return;
            }
            simulation.clients().propose(this, 1);
            simulation.clients().read(this, 1);
        });
        simulation.settle();
    }

    /** Called when the simulation ends. */
    void end() {
        running().end();
    }

    /** The entries that would survive a crash. */
    List<Entry> afterCrash() {
        return disk.afterCrash(flushed);
    }

    /** Replaces its disk with an empty one, which makes it a new replica. The server must be down. */
    void loseDisk() {
        trace("loses its disk");
        lostLogs.put(key(), List.copyOf(afterCrash()));
        directory++;
        config = simulation.options().configOf(number, Simulation.keyOf(number, directory));
        flushed = 0;
        lost = true;
    }

    void shiftWallClock(long millis) {
        clock.shiftWallClock(millis);
    }

    /** Sets the clock rate, which persists across restarts. */
    void clockGoesAt(int permille) {
        clock.goAt(permille);
        clockChanged();
    }

    /** Makes its clock jump ahead, as after a suspend. */
    void jump(long nanos) {
        trace("jumps ahead by " + (double) nanos / RunOptions.TIMEOUT_NANOS + "T");
        clock.jump(nanos);
        clockChanged();
    }

    private void clockChanged() {
        if (node != null) {
            node.process().clockChanged();
        }
    }

    void pause() {
        trace("falls asleep");
        running().process().pause();
    }

    void resume() {
        trace("wakes up, " + running().process().held() + " turns and messages are waiting");
        running().process().resume();
        simulation.settle();
    }

    /** Stalls its state machine until this time, as a compaction or a slow disk would. */
    void applyNothingUntil(long nanos) {
        appliesNothingUntil = Math.max(appliesNothingUntil, nanos);
    }

    /** Makes its disk and state machine healthy again. */
    void mend() {
        disk.mend();
        application.repair();
        appliesNothingUntil = 0;
        if (node != null) {
            node.process().reconsider();
        }
    }

    // ---- access from the simulation

    /** The node's current time. */
    long clock() {
        return clock.read() - clock.started();
    }

    /** The reading of its process's monotonic clock. */
    long hostNanos() {
        return clock.read();
    }

    /** The time that this machine has measured since the run began. */
    long machineNanos() {
        return clock.readSinceBeginning();
    }

    /** Calls its node now, or after a pause ends. Does nothing if it is down. */
    void ask(Consumer<RaftNode<?>> request) {
        SimulatedNode asked = node;
        if (asked != null) {
            asked.process().run(() -> request.accept(asked.raft()));
            simulation.settle();
        }
    }

    void resign() {
        ask(asked -> {
            var _ = asked.resign();
        });
    }

    void deliver(ReplicaKey from, Lane lane, long correlation, Message message) {
        SimulatedNode to = node;
        if (to != null) {
            to.process().run(() -> to.transport().deliver(from, lane, correlation, message));
        }
    }

    void streamLost(ReplicaKey peer, Lane lane) {
        SimulatedNode to = node;
        if (to != null) {
            to.process().run(() -> to.transport().streamLost(peer, lane));
        }
    }

    Redials redials() {
        return running().transport().redials();
    }

    /** Runs a task of its transport now, or after a pause ends. */
    void run(Runnable task) {
        running().process().run(task);
    }

    void peerGone(ReplicaKey peer, long seenAtNanos) {
        SimulatedNode to = running();
        to.process().run(() -> to.transport().peerGone(peer, seenAtNanos));
    }

    /** Called when a later start of this peer greets it. */
    void peerRestarted(ReplicaKey peer) {
        simulation.tally().count(Tally.Count.GREETING_OF_A_LATER_START);
        peerGone(peer, hostNanos());
    }

    /** Called when its node sends a message. */
    void leave(Effect.Send send) {
        simulation.observers().forEach(observer -> observer.sent(this, send));
        simulation.network().send(this, send);
    }

    HardState hardState() {
        return core().hardState();
    }

    void trace(String what) {
        if (simulation.trace().isOn()) {
            simulation.trace().add(key().nodeId(), what);
        }
    }

    /** From now on, its state machine reports that callers wait. */
    void watch() {
        watched = true;
    }

    void unwatch() {
        watched = false;
    }

    boolean isWatched() {
        return watched;
    }
}
