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
import org.jspecify.annotations.Nullable;

/** A server: a machine, a disk, and now and then a process with a real node in it. It sleeps, crashes and starts again when told. */
final class SimulatedReplica {
    /** More than this held in one process is a leak. */
    static final int MAX_HELD = 20_000;

    private final Simulation simulation;
    private final int number;
    private final RandomGenerator random;
    private final Entry bootstrap;
    private final MachineClock clock;
    private RaftConfig config;
    private SimulatedDisk disk;
    /** What its lost directories held when they were lost. */
    private final Map<ReplicaKey, List<Entry>> lostLogs = new HashMap<>();
    private int directory;
    private long life;
    /** Whether its directory is gone, and no other was formatted yet. */
    private boolean lost;
    private boolean looksForCluster;
    /** What a crash leaves of the state. */
    private long flushed;
    private long appliesNothingUntil;

    private @Nullable SimulatedNode node;

    SimulatedReplica(Simulation simulation, int number, RandomGenerator random, Entry bootstrap) {
        this.simulation = simulation;
        this.number = number;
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

    /** The log as the core knows it, synced or not. */
    List<Entry> memory() {
        return running().memory();
    }

    LogPosition positionOf(long index) {
        return index == 0 ? LogPosition.ZERO : new LogPosition(memory().get((int) index - 1).epoch(), index);
    }

    long applied() {
        return node == null ? flushed : node.machine().applied();
    }

    Machine machine() {
        return running().machine();
    }

    /** What a crash would leave of the state. */
    long flushed() {
        return flushed;
    }

    void flushed(long index) {
        flushed = index;
    }

    long appliesNothingUntil() {
        return appliesNothingUntil;
    }

    /** The configuration in force by its log; by what is durable, if it is down. */
    Configuration latestConfiguration() {
        List<Entry> log = isUp() ? memory() : afterCrash();
        for (int i = log.size() - 1; i >= 0; i--) {
            if (log.get(i).kind() == EntryKind.CONFIGURATION) {
                return Configuration.decode(log.get(i).data());
            }
        }
        return disk.formattedWith();
    }

    /** Whether this entry was ever durable in that directory of this server, or in any of its own, lost by now or not. */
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

    /** Whether it lost the directory by which the others know it: then it is nobody, until it is made a member again. */
    boolean isForeign() {
        return directory > 0;
    }

    boolean isVoterIn(Configuration configuration) {
        return isAmong(configuration.voters());
    }

    boolean isMemberOf(Configuration configuration) {
        return isAmong(configuration.members());
    }

    /** Who came back with another disk is not whom the name of its node alone means. */
    private boolean isAmong(List<Configuration.Member> members) {
        return members.stream()
                .anyMatch(member -> isForeign() ? member.key().equals(key()) : member.key().matches(key()));
    }

    /** Which of its lives this is, from 1. */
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

    /** Whether a write is in progress, or the message that it is done waits for its turn. */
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

    Streams streams() {
        return running().transport().streams();
    }

    RaftNode<Machine.Answer> raft() {
        return running().raft();
    }

    private SimulatedNode running() {
        if (node == null) {
            throw new IllegalStateException(key() + " is down");
        }
        return node;
    }

    // ---- life and death

    /** Starts its process. One with an empty disk looks for its cluster first. */
    void start() {
        if (lost && !looksForCluster) {
            looksForCluster = true;
            trace("starts with an empty disk");
            new EmptyStart(simulation, this, random, listOfTheBeginning()).begin();
        } else if (!lost) {
            startNode();
        }
    }

    /** As its settings have it: names and addresses, no directories. */
    private Configuration listOfTheBeginning() {
        return Configuration.ofVoters(Configuration.decode(bootstrap.data()).voters().stream()
                .map(voter -> new Configuration.Member(ReplicaKey.ofNode(voter.key().nodeId()), voter.address()))
                .toList());
    }

    /** Its disk is formatted to join the cluster of these. */
    void joins(Configuration known) {
        disk = new SimulatedDisk(simulation, random, known);
        lost = false;
        looksForCluster = false;
        startNode();
    }

    private void startNode() {
        life++;
        clock.boot(random, simulation.options().planted().startedAgoNanos());
        List<Entry> log = afterCrash();
        trace("starts, life " + life + ", holds " + log.size() + " entries, " + disk.hardState());
        SimulatedNode started = new SimulatedNode(simulation, this, clock, random, log);
        node = started;
        simulation.clients().workload().stands(number, life, started.machine());
        started.start();
        simulation.settle();
    }

    void crash() {
        trace("crashes");
        SimulatedNode ending = running();
        simulation.network().crashing(this);
        long applied = ending.machine().applied();
        flushed += applied > flushed ? random.nextLong(applied - flushed + 1) : 0;
        node = null;
        ending.end();
        disk.crash();
        simulation.clients().workload().crashed(number);
    }

    /** Closes its node in good order. All that it was asked has an answer then. */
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
        // Asked when the close has begun, and before the node's loop has seen it.
        simulation.agenda().soon(() -> {
            simulation.clients().propose(this, 1);
            simulation.clients().read(this, 1);
        });
        simulation.settle();
    }

    /** The simulation is over. */
    void end() {
        running().end();
    }

    /** What a crash would leave of its log. */
    List<Entry> afterCrash() {
        return disk.afterCrash(flushed);
    }

    /** Comes back with another disk, and so as another replica, that knows nothing. To be called while it is down. */
    void loseDisk() {
        trace("loses its disk");
        lostLogs.put(key(), List.copyOf(afterCrash()));
        directory++;
        config = simulation.options().configOf(number, Simulation.keyOf(number, directory));
        flushed = 0;
        lost = true;
    }

    /** From now on, and over restarts. */
    void clockGoesAt(int permille) {
        clock.goAt(permille);
        clockChanged();
    }

    /** Its clock goes ahead, as after a time in which the machine did not run. */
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

    /** Its state machine takes nothing up until then: a compaction, a slow disk. */
    void applyNothingUntil(long nanos) {
        appliesNothingUntil = Math.max(appliesNothingUntil, nanos);
    }

    /** From here on its disk and its state machine are well. */
    void mend() {
        disk.mend();
        appliesNothingUntil = 0;
        if (node != null) {
            node.process().reconsider();
        }
    }

    // ---- what others do with it

    /** The time by which its node goes. */
    long clock() {
        return clock.read() - clock.started();
    }

    /** What has passed on this machine since the beginning. */
    long machineNanos() {
        return clock.readSinceBeginning();
    }

    /** Asks its node for something, now or when it wakes up; not if it is down. */
    void ask(Consumer<RaftNode<Machine.Answer>> request) {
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

    /** A message of its node leaves it: from here on the world may know. */
    void leave(Effect.Send send) {
        Message said = simulation.options().planted().said(this, send.message());
        Effect.Send left = new Effect.Send(send.to(), send.lane(), send.correlation(), said, send.after());
        simulation.observers().forEach(observer -> observer.sent(this, left));
        simulation.network().send(this, left);
    }

    HardState hardState() {
        return core().hardState();
    }

    void trace(String what) {
        if (simulation.trace().isOn()) {
            simulation.trace().add(key().nodeId(), what);
        }
    }
}
