package io.canvass.raft.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.VirtualHost;
import io.canvass.raft.runtime.VirtualLoop;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.transport.Transport;

/** One process of a simulated server, as its {@link Application} sees it. */
public final class Server {
    private static final long MAX_LAG_NANOS = 3 * RunOptions.TIMEOUT_NANOS;

    private final Simulation simulation;
    private final SimulatedReplica replica;
    private final SimulatedNode node;
    private final MachineClock clock;
    private final List<VirtualLoop> loops = new ArrayList<>();
    private final VirtualHost host;

    Server(Simulation simulation, SimulatedReplica replica, SimulatedNode node, MachineClock clock) {
        this.simulation = simulation;
        this.replica = replica;
        this.node = node;
        this.clock = clock;
        this.host = new ApplicationHost();
    }

    public int number() {
        return replica.number();
    }

    /** The protocol version of the node, which can be newer than that of its {@link #config}. */
    public int version() {
        return replica.version();
    }

    public RaftConfig config() {
        return replica.config();
    }

    /** Its clocks include the time that {@link ClusterRun#skip} has skipped. */
    public Host host() {
        return host;
    }

    /** The entries that the state must have before the replica starts. */
    public List<Entry> stored() {
        return node.stored();
    }

    public <R> RaftNode<R> startReplica(Application.State<R> state, RaftListener listener) {
        return node.start(state, listener);
    }

    public RaftStore log() {
        return node.store();
    }

    public Transport transport() {
        return node.transport();
    }

    public boolean hasEnded() {
        return node.process().hasEnded();
    }

    /** False once the replica has begun to close, or its disk has failed. */
    public boolean isReplicaRunning() {
        return !node.isClosing() && !replica.disk().isBroken();
    }

    public boolean isDiskFull() {
        return replica.application().isUnfit();
    }

    /** The threads, and the tasks and timers that wait. */
    public int threadsAndTimers() {
        return node.process().alive() + loops.stream().mapToInt(VirtualLoop::waiting).sum();
    }

    /** See {@link SimulatedProcess#runBlocking}. */
    public void runBlocking(Runnable work) {
        node.process().runBlocking(work);
    }

    private final class ApplicationHost extends VirtualHost {
        private final RandomGenerator random = node.process().random();

        @Override
        public long nanoTime() {
            return clock.read() + simulation.skippedNanos();
        }

        @Override
        public long currentTimeMillis() {
            return clock.wallMillis();
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public Thread newThread(String name, Runnable task) {
            // The pool that reads the store for forwarded writes also waits for the disk.
            double factor = name.startsWith("kv-forwarded") ? 30 : 1;
            return node.process().newThread(name, task, () -> simulation.threadLagShare() > 0
                    && random.nextDouble() < factor * simulation.threadLagShare() ? random.nextLong(MAX_LAG_NANOS) : 0);
        }

        @Override
        public void execute(Runnable task) {
            node.process().execute(task);
        }

        @Override
        public ScheduledExecutorService newLoop(String name) {
            loops.add(new VirtualLoop(this, name, this::nanoTime));
            return loops.getLast();
        }

        @Override
        public void parkNanos(long nanos) {
            node.process().parkNanos(nanos);
        }
    }
}
