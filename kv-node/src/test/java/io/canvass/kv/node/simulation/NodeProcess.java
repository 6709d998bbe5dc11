package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.canvass.kv.node.Node;
import io.canvass.kv.node.Platform;
import io.canvass.kv.node.cluster.control.AlarmService;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.Resources;
import io.canvass.kv.node.lease.ExpiryListener;
import io.canvass.kv.node.maintenance.state.HistoryLimit;
import io.canvass.kv.node.replication.AgreedVersion;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.simulation.Server;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;

/** A production {@link Node} on one simulated process. This is the simulator's {@link Platform}. */
final class NodeProcess {
    private static final Resources RESOURCES = new Resources(1L << 30, 65_536);

    final Server server;
    final KvProperties settings;
    /** Stands for the peer port's thread. */
    final Executor loop;
    /** Stands for an event loop of the etcd port or the fast path. */
    final Executor clientLoop;
    final Capacity capacity;
    final Map<Integer, SimulatedChannel> channels = new TreeMap<>();
    /** The clients' requests that are in progress. */
    final Map<Long, CompletableFuture<?>> requests = new TreeMap<>();
    final NodeState state;
    final Node node;
    private final NodeCluster cluster;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private long begun;

    NodeProcess(NodeCluster cluster, Server server, KvProperties settings, HistoryLimit history) {
        this.cluster = cluster;
        this.server = server;
        this.settings = settings;
        Host host = server.host();
        loop = new GuardedScheduler(host, "peer-io");
        clientLoop = new GuardedScheduler(host, "client-io");
        capacity = Capacity.of(settings, Capacity.Port.DEFAULT, RESOURCES);
        state = new NodeState(cluster, server, settings.stateDirectory());
        String id = settings.node().id();
        ClusterPlan plan = new ClusterPlan(id, server.config().clusterId(), true, server.log().bootstrap(),
                Map.of(id, "http://" + id), id, 7000, id + ":7000");
        Platform platform = new Platform(
                host,
                this::openReplica,
                PeerSecurity.plain(),
                address -> channelTo(address.substring(0, address.indexOf(':'))),
                _ -> new FreeSpace.Capacity(cluster.freeBytes(server), NodeCluster.DISK_BYTES),
                () -> OptionalLong.of((cluster.run.now() - cluster.starvedNanos[server.number()]) / 10));
        node = new Node(
                platform,
                new Node.Settings(settings, plan, capacity, history),
                new Node.Observers(Spans.OFF, ExpiryListener.NONE, List.of(), new AlarmService(host)));
        node.gate.start();
    }

    private Replica openReplica(List<BindableService> services, RaftListener listener, Consumer<KvStore> beforeApply) {
        services.forEach(service -> service.bindService().getMethods()
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method)));
        beforeApply.accept(state.machine().store());
        return new Replica(server.startReplica(state, listener), server.transport(), this::channelTo, state.machine(),
                server.log(), server.config().leaseNanos() > 0);
    }

    private SimulatedChannel channelTo(String nodeId) {
        return channels.computeIfAbsent(Integer.parseInt(nodeId.substring(1)), to -> new SimulatedChannel(cluster, this, to));
    }

    @SuppressWarnings("unchecked") // A method's name determines its types.
    <Q, R> ServerMethodDefinition<Q, R> served(MethodDescriptor<Q, R> method) {
        return (ServerMethodDefinition<Q, R>) Objects.requireNonNull(methods.get(method.getFullMethodName()));
    }

    int number() {
        return server.number();
    }

    boolean hasEnded() {
        return server.hasEnded();
    }

    /** A storm can add a node again that was removed, or is too old by now. In production, neither can join. */
    boolean isMember() {
        return cluster.run.isMember(number()) && !node.gate.isRemoved()
                && server.version() >= AgreedVersion.of(node.replica.configuration());
    }

    boolean isReady() {
        return !hasEnded() && node.health.notReady().isEmpty();
    }

    /** Runs the work on a new thread of this process. The result fails if the process ends first. */
    <T> CompletableFuture<T> run(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        long number = begun++;
        requests.put(number, result);
        server.host().execute(() -> {
            try {
                result.complete(work.call());
            } catch (RefusedCommand e) {
                result.completeExceptionally(e);
            } catch (ReplicationException e) {
                result.completeExceptionally(Refusal.unknown(String.valueOf(e.getMessage()), Repeat.SAFE));
            } catch (Exception e) {
                result.completeExceptionally(Refusal.from(e).orElseThrow(() -> new IllegalStateException(e)));
            } finally {
                var _ = requests.remove(number);
            }
        });
        return result;
    }

    /** Stops the node in the order in which Spring does. */
    CompletableFuture<Boolean> stop() {
        return run(() -> {
            node.services.waits.nodeStops();
            node.handover.stop();
            server.host().sleep(Duration.ofMillis(500));
            node.gate.stop();
            node.close();
            return true;
        });
    }
}
