package io.canvass.kv.node.replication.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.config.PeerExposure;
import io.canvass.kv.node.config.RaftSettings;
import io.canvass.kv.node.replication.ObservedStore;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.WriteFates;
import io.canvass.kv.node.support.files.DataPermissions;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.StateCopies;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReadIndex;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.StoredState;
import io.canvass.raft.progress.HandoverSettings;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.progress.SlowLeader;
import io.canvass.raft.progress.internal.Links;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Election;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.Lapse;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.LogPolicy;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.runtime.RaftNode;
import io.canvass.raft.runtime.RaftNodeConfig;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.runtime.ReplicaQueues;
import io.canvass.raft.runtime.RoundOutcome;
import io.canvass.raft.runtime.VoteAnswer;
import io.canvass.raft.storage.Directories;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RaftStore;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.Transport;
import io.canvass.raft.transport.TransportConfig;
import io.canvass.raft.transport.TransportException;
import io.grpc.BindableService;
import io.grpc.Channel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's replica with its stores and transport. If startup fails, the parts already opened are closed. */
public final class Replica implements RaftAccess, PeerAccess {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    private final RaftNode<Result> node;
    private final Transport transport;
    private final Function<String, Channel> channels;
    private final ObservedStore machine;
    private final RaftStore raftStore;
    private final boolean offersLeaseReads;

    /** @param channels connects to a member's services, by node ID */
    public Replica(
            RaftNode<Result> node,
            Transport transport,
            Function<String, Channel> channels,
            ObservedStore machine,
            RaftStore raftStore,
            boolean offersLeaseReads) {
        this.node = node;
        this.transport = transport;
        this.channels = channels;
        this.machine = machine;
        this.raftStore = raftStore;
        this.offersLeaseReads = offersLeaseReads;
    }

    /**
     * Opens the stores, and starts the replica on them with the Raft library's builder.
     *
     * @param limits the state store's memory limits
     * @param begin called first, and may wait for other nodes
     * @throws RuntimeException if the data directory or the port is unusable; the message is for the operator
     */
    public static Replica open(
            Host host,
            ClusterPlan plan,
            KvProperties properties,
            Capacity capacity,
            StoreLimits limits,
            Bootstrapper begin,
            PeerSecurity security,
            PeerExposure exposure,
            List<BindableService> services,
            RaftListener listener,
            List<StartupHook> hooks,
            Consumer<KvStore> beforeApply) {
        createDataDirectory(properties);
        DataPaths.requireNoUnfinishedRestore(properties.dataDir());
        boolean hasLog = RocksRaftStore.isFormatted(properties.raftDirectory());
        Formation formation = begin.formation();
        int maxMessageBytes = new MessageLimit(DataPaths.messageLimit(Path.of(properties.dataDir())))
                .of(Math.toIntExact(properties.peer().maxMessageSize().toBytes()), hasLog);
        Map<String, String> peers = addresses(plan);
        peers.remove(plan.nodeId());
        if (hasLog) {
            // Restrict the permissions now, because healing receives a state before the stores open.
            hideData(properties);
        }
        hooks.forEach(hook -> hook.beforeOpen(formation, peers));
        RocksRaftStore raftStore = RocksRaftStore.open(properties.raftDirectory(), formation);
        try {
            StateCopies.dropTornEnd(properties.stateDirectory(), raftStore.baseIndex());
            KvStore store = KvStore.open(host, properties.stateDirectory(), limits);
            try {
                if (!hideData(properties)) {
                    LOG.warn("Other users can read the data in {}, and this node cannot change that. Restrict the directory with"
                            + " chmod o-rwx, or with the options of its mount", properties.dataDir());
                }
                follow(raftStore, store, exposure);
                beforeApply.accept(store);
                return open(host, plan, properties, capacity, maxMessageBytes, security, services, listener, raftStore,
                        store);
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
        } catch (RuntimeException e) {
            raftStore.close();
            throw e;
        }
    }

    private static void follow(RaftStore raftStore, KvStore store, PeerExposure exposure) {
        StoredState log = raftStore.recovered(store.appliedIndex());
        LogBase base = log.base();
        Configuration beforeLog = base == null ? raftStore.bootstrap() : base.configuration();
        Configuration members = log.configurations().isEmpty()
                ? beforeLog
                : Configuration.decode(log.configurations().getLast().data());
        long end = log.lastIndex();
        exposure.opened(members, () -> store.auth().isRequired(), () -> store.state().appliedIndex() >= end);
    }

    private static boolean hideData(KvProperties properties) {
        try {
            PrivateFiles.createDirectories(properties.snapshotDirectory());
        } catch (IOException _) {
            // The replica creates this directory too, and explains the failure.
        }
        return DataPermissions.restrict(Path.of(properties.dataDir()));
    }

    /** Does not create parent directories, so that an unmounted volume is noticed. */
    private static void createDataDirectory(KvProperties properties) {
        Path directory = Path.of(properties.dataDir()).toAbsolutePath().normalize();
        try {
            if (!Files.isDirectory(directory)) {
                PrivateFiles.createDirectory(directory);
                Directories.syncParentOf(directory);
            }
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "kv.data-dir",
                    properties.dataDir(),
                    "the directory " + directory + " is missing and cannot be created (" + e + ")",
                    "create it, or check that its volume is mounted, that its path is spelled right and that this user may"
                            + " write there");
        }
    }

    private static Replica open(
            Host host,
            ClusterPlan plan,
            KvProperties properties,
            Capacity capacity,
            int maxMessageBytes,
            PeerSecurity security,
            List<BindableService> services,
            RaftListener listener,
            RaftStore raftStore,
            KvStore store) {
        KvProperties.Raft settings = properties.raft();
        RaftConfig raft = RaftSettings.of(
                RaftSettings.fitted(settings, capacity),
                properties.read().lease(),
                raftStore.identity().clusterId(),
                raftStore.identity().replica());
        LeasePromise.in(DataPaths.leasePromise(Path.of(properties.dataDir())))
                .begin(Duration.ofNanos(raft.leaseReads() ? raft.electionTimeoutNanos() : 0));
        TransportConfig port = transportConfig(plan, maxMessageBytes, raft, settings.protocolVersion());
        RequiredVersion required = new RequiredVersion(settings.protocolVersion(), store::versionInUse);
        RaftNodeConfig config = new RaftNodeConfig(raft, settings.diskStallLimit(),
                RaftNodeConfig.MAX_PENDING_PROPOSALS, addresses(plan), logPolicy(properties));
        ObservedStore machine = new ObservedStore(store, new WriteFates<>(host.random().nextLong()));
        try {
            var started = io.canvass.raft.embed.Replica.builder(plan.nodeId(), Path.of(properties.dataDir()))
                    .security(security)
                    .listener(required)
                    .crashDetection(settings.crashDetection())
                    .detours(settings.detours())
                    .handovers(new HandoverSettings(settings.priority(), settings.handOverWhenSlow()))
                    .startNode(raftStore, machine, config, port, services,
                            peers -> peers.requireVersion(required::toSend, required::toReceive), listener, host);
            store.onDamage(started.node()::quarantine);
            return new Replica(started.node(), started.transport(), started.transport()::channelTo, machine, raftStore,
                    raft.leaseNanos() > 0);
        } catch (RuntimeException e) {
            throw plan.explainListenFailure(e);
        }
    }

    private static LogPolicy logPolicy(KvProperties properties) {
        KvProperties.Log log = properties.raft().log();
        return new LogPolicy(
                properties.snapshotDirectory(),
                log.compactSize().toBytes(),
                log.compactEntries(),
                log.keepSize().toBytes(),
                log.keepEntries(),
                log.holdSize().toBytes(),
                log.holdEntries(),
                properties.raft().snapshot().bytesPerSecond());
    }

    private static TransportConfig transportConfig(ClusterPlan plan, int maxMessageBytes, RaftConfig raft, int protocolVersion) {
        return new TransportConfig(
                raft.clusterId(),
                raft.self(),
                plan.bindHost(),
                plan.bindPort(),
                maxMessageBytes,
                TransportConfig.DEFAULT_CONNECT_TIMEOUT,
                TransportConfig.MIN_KEEP_ALIVE_INTERVAL,
                TransportConfig.DEFAULT_KEEP_ALIVE_TIMEOUT,
                protocolVersion);
    }

    /** The addresses in the settings, which may have changed since bootstrap. */
    private static Map<String, String> addresses(ClusterPlan plan) {
        Map<String, String> addresses = new HashMap<>();
        for (Configuration.Member member : plan.bootstrap().members()) {
            addresses.put(member.key().nodeId(), member.address());
        }
        return addresses;
    }

    /**
     * The configuration that the directory was formatted with: the initial members, or the members that were reported to this
     * node when it joined.
     */
    public Configuration bootstrap() {
        return raftStore.bootstrap();
    }

    /**
     * For the methods that {@link RaftAccess} lacks. Commands must use {@link #propose}, which checks their results.
     */
    public RaftNode<?> node() {
        return node;
    }

    /** The store is closed together with this replica. */
    public KvStore store() {
        return machine.store();
    }

    public ObservedStore machine() {
        return machine;
    }

    @Override
    public int versionInUse() {
        return machine.store().versionInUse();
    }

    /** The approximate size of the log on disk. */
    public long logSizeBytes() {
        return raftStore.sizeBytes();
    }

    @Override
    public CompletableFuture<Applied<Result>> propose(Bytes command) {
        CompletableFuture<Applied<Result>> proposal = node.propose(command);
        // A follower refuses each write before it forwards it. A dependent future would record a stack trace for that.
        return proposal.isCompletedExceptionally() ? proposal : proposal.thenApply(Replica::requireResult);
    }

    @Override
    public CompletableFuture<Applied<Result>> proposeInEpoch(Bytes command, long epoch) {
        return node.proposeInEpoch(command, epoch).thenApply(Replica::requireResult);
    }

    public static Applied<Result> requireResult(Applied<Result> applied) {
        if (applied.result().getRevision() == KvStore.OUTCOME_UNKNOWN.getRevision()) {
            throw new RaftException.OutcomeUnknown("Applying the command failed because of a fault in Canvass (log index "
                    + applied.index() + "). The leader's log has the cause; please report it");
        }
        return applied;
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return node.readIndex();
    }

    @Override
    public Optional<ReadIndex> readIndexFor(ReplicaKey follower, long epoch) {
        return node.readIndexFor(follower, epoch);
    }

    @Override
    public CompletableFuture<Long> awaitApplied(ReadIndex answer) {
        return node.awaitApplied(answer);
    }

    @Override
    public CompletableFuture<Boolean> leaseRead() {
        return node.leaseRead();
    }

    @Override
    public void reportWaiters() {
        node.reportWaiters();
    }

    @Override
    public boolean offersLeaseReads() {
        return offersLeaseReads;
    }

    @Override
    public Leadership leadership() {
        return node.leadership();
    }

    @Override
    public RaftStatus status() {
        return node.status();
    }

    @Override
    public boolean isDamaged() {
        return node.isDamaged();
    }

    @Override
    public Optional<Impairment> impairment() {
        return node.impairment();
    }

    @Override
    public Map<String, Impairment> impairments() {
        return node.impairments();
    }

    @Override
    public Links links() {
        return node.links();
    }

    @Override
    public List<String> successors() {
        return node.successors();
    }

    @Override
    public Map<String, String> relays() {
        return node.relays();
    }

    @Override
    public Map<RoundOutcome, Long> rounds() {
        return node.rounds();
    }

    @Override
    public List<Lapse> lapses() {
        return node.lapses();
    }

    @Override
    public List<Election> elections() {
        return node.elections();
    }

    @Override
    public Optional<SlowLeader> slowLeader() {
        return node.slowLeader();
    }

    @Override
    public List<VoteAnswer> voteAnswers() {
        return node.voteAnswers();
    }

    @Override
    public ReplicaQueues queues() {
        return node.queues();
    }

    @Override
    public long listeningNanos() {
        return node.listeningNanos();
    }

    @Override
    public long stalenessMillis() {
        return node.stalenessMillis();
    }

    @Override
    public long reportedCommitIndex() {
        return node.reportedCommitIndex();
    }

    @Override
    public CompletableFuture<Void> resign() {
        return node.resign();
    }

    @Override
    public CompletableFuture<Long> changeMembers(MemberChange change, boolean force) {
        return node.changeMembers(change, force);
    }

    @Override
    public CompletableFuture<Optional<MemberChange.Refusal>> checkChange(MemberChange change, boolean force) {
        return node.checkChange(change, force);
    }

    @Override
    public CompletableFuture<Void> transfer(ReplicaKey target, Duration timeout) {
        return node.transfer(target, timeout);
    }

    @Override
    public Configuration configuration() {
        return node.configuration();
    }

    @Override
    public Channel channelTo(String nodeId) {
        try {
            return channels.apply(nodeId);
        } catch (TransportException e) {
            // During a membership change, the transport may have no link to a listed member.
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public Map<String, Long> refusals() {
        return transport.refusals();
    }

    @Override
    public Map<String, String> duplicates() {
        return transport.duplicates();
    }

    @Override
    public void forgetDuplicates() {
        transport.forgetDuplicates();
    }

    @Override
    public void close() {
        node.close();
    }
}
