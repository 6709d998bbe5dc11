package io.canvass.raft.script;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.simulation.DiskModel;
import io.canvass.raft.storage.StorageIdentity;
import org.jspecify.annotations.Nullable;

/** A server: its disk, its state, and a {@link ScriptedProcess} while it is up. A command returns when the process is idle. */
final class ScriptedReplica {
    private final String name;
    private final RaftConfig config;
    private final RandomGenerator random;
    private final ScriptedStore store;
    private final ScriptedMachine machine;
    private final ScriptCluster cluster;

    private @Nullable ScriptedProcess process;
    private boolean paused;
    private long life;

    ScriptedReplica(ScriptCluster cluster, RaftConfig config, RandomGenerator random, Entry bootstrap) {
        this(cluster, config, random, new DiskModel(cluster::snapshot, bootstrap));
    }

    private ScriptedReplica(ScriptCluster cluster, RaftConfig config, RandomGenerator random, DiskModel disk) {
        ReplicaKey self = config.self();
        this.cluster = cluster;
        this.name = self.nodeId();
        this.config = config;
        this.random = random;
        this.store = new ScriptedStore(new StorageIdentity(config.clusterId(), name, self.directoryId()), disk);
        this.machine = new ScriptedMachine(cluster, store);
    }

    /** The same node with a new, empty disk. This replica must be down and is not used again. */
    ScriptedReplica withOtherDisk(ReplicaKey key) {
        if (isUp()) {
            throw new ScriptException(name + " is up");
        }
        RaftConfig c = config;
        RaftConfig other = new RaftConfig(
                c.clusterId(), key, c.electionTimeoutNanos(), c.heartbeatNanos(), c.commitDelayNanos(),
                c.maxAppendBytes(), c.maxInflightAppends(), c.maxInflightBytes(), c.maxUncommittedBytes(),
                c.maxPendingReads(), c.maxTailBytes(), c.preVote(), c.leaseReads(), c.leaseNanos());
        ScriptedReplica again =
                new ScriptedReplica(cluster, other, random, new DiskModel(cluster::snapshot, told()));
        again.life = life;
        return again;
    }

    /** The configuration that a joining replica receives at its first start, with its own node ID left out of the voters. */
    private Configuration told() {
        Configuration first = store.bootstrap();
        List<Configuration.Member> voters = first.voters().stream()
                .filter(voter -> !voter.key().nodeId().equals(name))
                .toList();
        return new Configuration(voters, first.observers());
    }

    String name() {
        return name;
    }

    RaftConfig config() {
        return config;
    }

    ScriptedStore store() {
        return store;
    }

    ScriptedMachine machine() {
        return machine;
    }

    long life() {
        return life;
    }

    /** While a process is paused, its incoming messages and timers wait. */
    void pause(boolean is) {
        process();
        paused = is;
    }

    boolean isRunning() {
        return isUp() && !paused;
    }

    boolean isPaused() {
        return paused;
    }

    boolean isUp() {
        return process != null;
    }

    private ScriptedProcess process() {
        if (process == null) {
            throw new ScriptException(name + " is down");
        }
        return process;
    }

    RaftCore core() {
        return process().core();
    }

    long deadline() {
        return process == null ? Outcome.NEVER : process.deadline();
    }

    /** The role and epoch, in transcript format. */
    String state() {
        return isUp() ? core().role().name() + "@" + core().hardState().epoch() : "down";
    }

    void start() {
        if (isUp()) {
            throw new ScriptException(name + " is up already");
        }
        life++;
        ScriptedProcess starting = new ScriptedProcess(cluster, this, random);
        process = starting;
        starting.start();
    }

    /** @param kept the number of unsynced writes that survive */
    void crash(int kept) {
        end();
        store.crash(kept);
        machine.crash();
        process = null;
        paused = false;
        cluster.tell(name + " is down, keeps " + store.disk().hardState() + " and entries up to "
                + store.disk().log().size());
    }

    /** Stops scheduling its threads. */
    void end() {
        process().end();
    }

    void timer() {
        process().ring();
    }

    void deliver(ReplicaKey from, Lane lane, long correlation, Message message) {
        process().transport().deliver(from, lane, correlation, message);
        cluster.settle();
    }

    void streamLost(ReplicaKey peer, Lane lane) {
        process().transport().streamLost(peer, lane);
        cluster.settle();
    }

    /** @param ageMillis how long ago the evidence was seen */
    void peerGone(ReplicaKey peer, int ageMillis) {
        process().transport().peerGone(peer, process().nanoTime() - ageMillis);
        cluster.settle();
    }

    // ---- disk

    /** Syncs this many of the oldest writes, and any others in the same batch. */
    void sync(int count) {
        List<Long> unsynced = process().unsynced();
        if (unsynced.size() < count) {
            throw new ScriptException(name + " has " + unsynced.size() + " writes to sync");
        }
        while (count > 0 && process().unsynced().contains(unsynced.get(count - 1))) {
            pass(store.syncs(), "has nothing to sync");
        }
    }

    int unsynced() {
        return process().unsynced().size();
    }

    /** Completes the oldest pending log read. */
    void readLog() {
        pass(store.reads(), "has read nothing");
    }

    private void pass(Gate gate, String otherwise) {
        if (!gate.isAwaited()) {
            throw new ScriptException(name + " " + otherwise);
        }
        gate.open();
        cluster.settle();
    }

    void compact(long upTo) {
        machine.compact(upTo);
        cluster.settle();
    }

    /**
     * How far to run a snapshot installation. Each step includes the earlier ones. The first step, recording the
     * pending installation, needs no script command.
     */
    enum Step {
        NOTED,
        SWITCHED,
        DONE
    }

    void install(Step upTo) {
        boolean switched = machine.switched().isAwaited();
        if (!switched && !machine.switching().isAwaited()) {
            throw new ScriptException(name + " has nothing to install");
        }
        if (!switched && upTo != Step.NOTED) {
            pass(machine.switching(), "does not switch its state");
        }
        if (upTo == Step.DONE) {
            pass(machine.switched(), "has not switched its state");
        }
    }

    // ---- clients and operators

    /** @param request the request number of the first command */
    void propose(long request, List<Bytes> commands) {
        long next = request;
        for (Bytes command : commands) {
            process().asks(next++);
            CompletableFuture<?> outcome = process().raft().propose(command);
            if (outcome.isCompletedExceptionally() && outcome.exceptionNow() instanceof RaftException.NotLeader not) {
                process().answers(new Effect.Result.NotLeader(not.leader(), not.epoch()));
            }
        }
        cluster.settle();
    }

    void read(long request) {
        process().asks(request);
        var _ = process().raft().readIndex();
        cluster.settle();
    }

    void change(long request, MemberChange change, boolean force) {
        process().asks(request);
        var _ = process().raft().changeMembers(change, force);
        cluster.settle();
    }

    void handOver(long request, ReplicaKey target, long timeout) {
        process().asks(request);
        var _ = process().raft().transfer(target, Duration.ofNanos(timeout));
        cluster.settle();
    }

    void resign() {
        var _ = process().raft().resign();
        cluster.settle();
    }
}
