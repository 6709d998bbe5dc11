package io.canvass.raft.script;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftCore;
import io.canvass.raft.runtime.LogPolicy;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.RaftNodeConfig;
import io.canvass.raft.runtime.VirtualHost;
import io.canvass.raft.runtime.VirtualLoop;
import io.canvass.raft.simulation.Turns;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a replica, running a production node. After each command, its threads take turns until all are
 * blocked.
 */
final class ScriptedProcess extends VirtualHost implements RaftListener {
    /** Replaces every deadline of the core, so that timers fire only on command. */
    private static final long ON_COMMAND = 1L << 60;

    private static final Duration NEVER = Duration.ofDays(1000);
    /** These threads run first, in this order, so that a write is synced before anything else happens. */
    private static final List<String> URGENT = List.of("raft-core", "raft-log-writer");

    private final ScriptCluster cluster;
    private final ScriptedReplica replica;
    private final RandomGenerator random;
    private final long started;
    private final StepLines lines;
    private final ScriptedTransport transport;
    /** The number that each request has in the transcript. The node's request n is at index n - 1. */
    private final List<Long> requests = new ArrayList<>();
    /** Tokens of writes that are not durable. */
    private final Deque<Long> unsynced = new ArrayDeque<>();

    private @Nullable RaftNode<Long> raft;
    private @Nullable RaftCore core;
    private @Nullable Thread loop;
    private long deadline = Outcome.NEVER;
    /** The clock of the loop's timers, which moves only on command. */
    private long loopNanos;
    private int readingsUntilDue;
    private boolean noticed;
    /** Volatile because the JDK's cleaner threads also read it. */
    private volatile boolean ended;

    ScriptedProcess(ScriptCluster cluster, ScriptedReplica replica, RandomGenerator random) {
        this.cluster = cluster;
        this.replica = replica;
        this.random = random;
        this.started = cluster.now();
        this.lines = new StepLines(cluster::tell);
        this.transport = new ScriptedTransport(cluster, replica, lines);
    }

    void start() {
        LogPolicy compactsOnCommand = new LogPolicy(
                cluster.directoryOf(replica), Long.MAX_VALUE, 1, Long.MAX_VALUE, 0, Long.MAX_VALUE, Long.MAX_VALUE, 0);
        RaftNodeConfig config = new RaftNodeConfig(
                replica.config(), NEVER, RaftNodeConfig.MAX_PENDING_PROPOSALS, Map.of(), compactsOnCommand);
        raft = RaftNode.start(config, replica.store(), transport, replica.machine(), this, this);
        cluster.settle();
    }

    void end() {
        ended = true;
    }

    RaftNode<Long> raft() {
        if (raft == null) {
            throw new IllegalStateException(replica.name() + " was not started");
        }
        return raft;
    }

    RaftCore core() {
        if (core == null) {
            throw new ScriptException(replica.name() + " has not taken its first step");
        }
        return core;
    }

    ScriptedTransport transport() {
        return transport;
    }

    /** Sets the transcript number of the next request to the core. */
    void asks(long request) {
        requests.add(request);
    }

    /** Records that the node answered the last request itself, without passing it to the core. */
    void answers(Effect.Result result) {
        cluster.tell(replica.name() + " answers request " + requests.removeLast() + ": " + result);
    }

    /** Tokens of the writes that are not durable, the oldest first. */
    List<Long> unsynced() {
        return List.copyOf(unsynced);
    }

    // ---- time

    long deadline() {
        return deadline == Outcome.NEVER ? Outcome.NEVER : started + deadline;
    }

    /** Fires the node's timer: wakes its loop and makes the deadline appear to have passed. */
    void ring() {
        loopNanos += Duration.ofSeconds(1).toNanos();
        readingsUntilDue = 2;
        noticed = false;
        LockSupport.unpark(loop);
        cluster.settle();
        if (!noticed) {
            throw new ScriptException(replica.name() + " did not notice its deadline");
        }
    }

    /** After {@link #ring}, the loop reads the clock three times: for its tick, to check its deadline, and to timestamp the step. */
    @Override
    public long nanoTime() {
        boolean due = readingsUntilDue == 1;
        readingsUntilDue = Math.max(0, readingsUntilDue - 1);
        return due ? started + ON_COMMAND : cluster.now();
    }

    @Override
    public long currentTimeMillis() {
        return cluster.now();
    }

    @Override
    public void parkNanos(long nanos) {
        LockSupport.park(this);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    // ---- threads

    @Override
    public ScheduledExecutorService newLoop(String name) {
        return new VirtualLoop(this, name, () -> loopNanos);
    }

    @Override
    public Thread newThread(String name, Runnable task) {
        int urgent = URGENT.indexOf(name.substring(0, name.lastIndexOf('-')));
        int rank = urgent < 0 ? URGENT.size() : urgent;
        Thread thread = Turns.threads(turn -> offer(rank, turn)).name(name).unstarted(task);
        if (rank == 0) {
            loop = thread;
        }
        return thread;
    }

    private void offer(int rank, Runnable turn) {
        if (!ended) {
            cluster.offer(rank, () -> {
                if (!ended) {
                    turn.run();
                    lines.tellRest();
                }
            });
        }
    }

    /** Whether the calling thread is a node's thread of this name. */
    static boolean isOn(String name) {
        return Thread.currentThread().getName().startsWith(name);
    }

    // ---- steps

    @Override
    public Outcome start(RaftCore fresh, long nowNanos) {
        core = fresh;
        return report(fresh.start(nowNanos));
    }

    @Override
    public Outcome step(RaftCore stepping, Input input) {
        noticed |= input instanceof Input.TimeReached;
        if (input instanceof Input.Persisted durable) {
            unsynced.removeIf(token -> token <= durable.token().sequence());
        }
        String before = replica.state();
        Outcome outcome = stepping.step(input);
        if (!before.equals(replica.state())) {
            lines.add(replica.name() + " " + before + " becomes " + replica.state());
        }
        return report(outcome);
    }

    private Outcome report(Outcome outcome) {
        outcome.effects().forEach(this::report);
        deadline = outcome.nextDeadlineNanos();
        return new Outcome(outcome.effects(), ON_COMMAND);
    }

    private void report(Effect effect) {
        String name = replica.name() + " ";
        switch (effect) {
            case Effect.Persist write -> {
                unsynced.addLast(write.token().sequence());
                if (replica.store().isSlow()) {
                    lines.add(name + "writes " + words(write) + ", not synced");
                }
            }
            case Effect.Send send -> lines.add(send);
            case Effect.ReadLog read -> {
                if (replica.store().hasSlowReads()) {
                    lines.add(name + "reads " + read.from() + " to " + read.to() + " for " + read.peer().nodeId());
                }
            }
            case Effect.Apply apply -> lines.add(name + "applies " + apply.from() + " to " + apply.to());
            case Effect.Complete complete ->
                lines.add(name + "answers request " + requests.get((int) complete.requestId() - 1) + ": " + complete.result());
            case Effect.RoleChanged changed -> {}
            case Effect.RoundEnded over ->
                lines.add(name + "ends round " + over.round().id() + ": " + over.round().ending() + ", "
                        + over.round().granted() + " of " + over.round().needed());
            case Effect.Refused refused -> lines.add(name + "refuses " + refused.from().nodeId() + ", which " + refused.what());
            case Effect.SendSnapshot send -> {}
            case Effect.InstallSnapshot install ->
                lines.add(name + "is to install the snapshot up to " + install.base().position());
            case Effect.Halt halt -> {}
        }
    }

    private static String words(Effect.Persist write) {
        String truncated = write.log().truncateFrom() > 0 ? ", drops from " + write.log().truncateFrom() : "";
        String entries = write.log().entries().isEmpty()
                ? ""
                : ", entries " + write.log().entries().getFirst().index() + " to "
                        + write.log().entries().getLast().index();
        LogBase later = write.log().base();
        String base = later == null ? "" : ", begins after " + later.position();
        return write.state() + truncated + entries + base;
    }

    /** Fails the script, because no script expects a node to halt. */
    @Override
    public void halted(String reason) {
        cluster.fail(replica.name() + " halts: " + reason);
    }
}
