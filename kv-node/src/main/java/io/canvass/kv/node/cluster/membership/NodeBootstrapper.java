package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.startup.Bootstrapper;
import io.canvass.kv.node.support.tasks.Systemd;
import io.canvass.kv.store.StateCopies;
import io.canvass.raft.bootstrap.Bootstrap;
import io.canvass.raft.bootstrap.BootstrapDecision;
import io.canvass.raft.bootstrap.BootstrapSettings;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.storage.Formation;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.PeerSecurity;
import io.canvass.raft.transport.ServicePort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how this node starts. It reuses a formatted directory. For an empty one, it runs discovery and follows the
 * decision of {@link Bootstrap}.
 */
final class NodeBootstrapper implements Bootstrapper {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBootstrapper.class);

    private final ClusterPlan plan;
    private final KvProperties properties;
    private final MembershipNotes notes;
    private final CopiedMarker copied;
    private final PeerSecurity security;

    NodeBootstrapper(
            ClusterPlan plan,
            KvProperties properties,
            MembershipNotes notes,
            CopiedMarker copied,
            PeerSecurity security) {
        this.security = security;
        this.plan = plan;
        this.properties = properties;
        this.notes = notes;
        this.copied = copied;
    }

    @Override
    public Formation formation() {
        new RemovedMarker(properties.removedFile()).requireMissing(plan.nodeId(), dataDirectory());
        copied.requireMissing(plan.nodeId(), dataDirectory());
        if (RocksRaftStore.isFormatted(properties.raftDirectory())) {
            StateCopies.requireKnownFormat(properties.stateDirectory());
            return Formation.existing(plan.nodeId(), explicitId());
        }
        BootstrapSettings settings = plan.bootstrapSettings(properties.cluster());
        UUID directoryId = notes.nextDirectoryId();
        return switch (discover(settings, directoryId)) {
            case BootstrapDecision.Form form -> {
                LOG.info("{} forms cluster {} with the initial voters {}", plan.nodeId(), form.clusterId(),
                        Bootstrap.list(form.first()));
                if (!plan.others().isEmpty() && !properties.cluster().confirmNew()) {
                    LOG.warn("This cluster starts empty, because no initial voter has data. That is right for a new"
                            + " cluster. Otherwise stop all nodes, and mount the volume of {} or restore a backup",
                            dataDirectory());
                }
                yield Formation.founding(plan.nodeId(), form.clusterId(), plan.clusterIdIsExplicit(), form.first());
            }
            case BootstrapDecision.Join join -> {
                LOG.info("{} joins cluster {}, whose members are {}", plan.nodeId(), join.clusterId(), Bootstrap.list(join.known()));
                yield Formation.joining(plan.nodeId(), join.clusterId(), join.known(), Optional.of(directoryId));
            }
            case BootstrapDecision.Refuse refuse -> throw BootstrapMessages.refused(refuse.reason(), settings, dataDirectory());
            case BootstrapDecision.Wait _ -> throw new IllegalStateException("Discovery ended without a decision");
        };
    }

    private Path dataDirectory() {
        return Path.of(properties.dataDir()).toAbsolutePath().normalize();
    }

    private Optional<UUID> explicitId() {
        return plan.clusterIdIsExplicit() ? Optional.of(plan.clusterId()) : Optional.empty();
    }

    private void note(BootstrapDecision decision, int initialVersion) {
        try {
            if (decision instanceof BootstrapDecision.Form) {
                notes.formed(System.currentTimeMillis());
            }
            if (!(decision instanceof BootstrapDecision.Refuse)) {
                notes.initialVersion(initialVersion);
            }
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "kv.data-dir", properties.dataDir(), "it cannot be written to (" + e + ")",
                    "check free space, inodes (df -i) and permissions, and start this node again");
        }
    }

    private BootstrapDecision discover(BootstrapSettings settings, UUID directoryId) {
        MembersService service = new MembersService();
        CompletableFuture<Discovery> opened = new CompletableFuture<>();
        EarlyHandshakes greetings = new EarlyHandshakes(greeting -> {
            CompletableFuture<?> _ = opened.thenAccept(one -> one.greeted(greeting));
        });
        try (MemberCalls calls = new MemberCalls(Host.SYSTEM, security);
                ServicePort _ = listen(service, greetings);
                Discovery discovery = new Discovery(settings, self(directoryId), calls)) {
            service.attach(discovery);
            opened.complete(discovery);
            discovery.start();
            BootstrapDecision decision = await(discovery);
            note(decision, discovery.initialVersion());
            return decision;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InvalidSettingException(
                    "kv.cluster.voters", String.join(",", Bootstrap.list(plan.bootstrap())),
                    "startup was interrupted before all of these nodes answered",
                    "start this node again, and start the other nodes");
        } catch (ExecutionException e) {
            throw new IllegalStateException("The other nodes could not be asked", e.getCause());
        }
    }

    /** Needs no timeout: Spring interrupts this thread when the process is asked to stop. */
    private static BootstrapDecision await(Discovery discovery) throws InterruptedException, ExecutionException {
        do {
            try {
                return discovery.decision().get(1, TimeUnit.SECONDS);
            } catch (TimeoutException _) {
                // Do not report the start yet: an answer from a running node may still refuse it.
            }
        } while (discovery.waitsFor().isEmpty());
        // Report the start now, because the operator may wait for it before starting the next node.
        Systemd.reportStarted();
        return discovery.decision().get();
    }

    private ServicePort listen(MembersService service, EarlyHandshakes greetings) {
        try {
            return new ServicePort(plan.bindHost(), plan.bindPort(), security, List.of(service, greetings));
        } catch (RuntimeException e) {
            throw plan.explainListenFailure(e);
        }
    }

    /** This node's description during discovery. */
    private NodeInfo self(UUID directoryId) {
        NodeInfo.State state = plan.isListed()
                ? new NodeInfo.Unformed(plan.bootstrap(), directoryId)
                : new NodeInfo.Joining();
        return new NodeInfo(
                ReplicaKey.ofNode(plan.nodeId()),
                plan.isListed() ? Optional.of(plan.clusterId()) : Optional.empty(),
                plan.clusterIdIsExplicit(),
                state,
                MemberMetadata.self(plan, properties));
    }
}
