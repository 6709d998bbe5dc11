package io.canvass.kv.node.config;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.runtime.RaftListener;
import io.canvass.raft.storage.RocksRaftStore;
import io.canvass.raft.transport.PeerTls;

/**
 * Decides who can act as a peer. The peer port has no tokens: any caller may join, and the leader trusts the requests
 * that a member forwards. So without TLS, the port may admit only callers that have full access to the API anyway: the
 * users of this machine, while there is no authentication. Thread-safe.
 *
 * <p>A single node with authentication accepts no peer. This rule never splits a running cluster: it refuses the start
 * or the request that would combine authentication with peers that have no TLS.
 */
public final class PeerExposure implements RaftListener {
    private static final String REMEDY = "set up TLS between nodes, with kvctl init or as in docs/operate/tls.md. If"
            + " the other nodes run without TLS, begin with kv.peer.tls.mode=accept. If only members can reach the"
            + " port, you can set kv.peer.insecure=true instead";
    private static final String NO_PEERS =
            "This node has authentication, so it accepts no peer until it has a certificate (kv.peer.tls.bundle)";

    private final String nodeId;
    private final boolean loopback;
    private final boolean requiresTls;
    /**
     * Whether the settings configure peer TLS or allow insecure peers. The modes {@code accept} and {@code dial} count
     * as TLS, because a running cluster needs them to move to TLS.
     */
    private final boolean settingsDecide;
    private final boolean alwaysAuthenticates;

    private volatile List<String> others = List.of();
    private volatile BooleanSupplier authEnabled = () -> false;
    private volatile BooleanSupplier replayed = () -> true;

    /** @throws InvalidSettingException if strangers could use a port without TLS, and no setting allows that */
    public PeerExposure(KvProperties properties, ClusterPlan plan, Exposure api) {
        KvProperties.Peer peer = properties.peer();
        nodeId = plan.nodeId();
        loopback = PeerAddresses.isThisMachineOnly(plan.bindHost());
        requiresTls = peer.tls().isOn() && peer.tls().mode() == PeerTls.Mode.REQUIRE;
        settingsDecide = peer.tls().isOn() || peer.insecure() || properties.security().insecure();
        alwaysAuthenticates = api.authentication() || api.admitsCertificates();
        if (!loopback && !settingsDecide) {
            throw refused("the peer port listens on " + plan.bindHost() + ", so any machine that reaches it");
        }
        // Once a node has a log, its list of initial voters may name members that have left.
        if (!alwaysAuthenticates || !RocksRaftStore.isFormatted(properties.raftDirectory())) {
            requireNoPlainPeers(plan.bootstrap());
        }
    }

    /**
     * Called once, when the stores are open and the port is not.
     *
     * @param members the latest configuration in the log
     * @param authEnabled whether the state says that etcd's {@code auth enable} has run
     * @param replayed whether the state includes all entries that the log had at startup
     * @throws InvalidSettingException if the node has authentication, and other members without TLS
     */
    public void opened(Configuration members, BooleanSupplier authEnabled, BooleanSupplier replayed) {
        this.authEnabled = authEnabled;
        requireNoPlainPeers(members);
        if (others.isEmpty()) {
            // Only a single node is sure to commit its whole log.
            this.replayed = replayed;
        }
    }

    @Override
    public void membersChanged(Configuration configuration) {
        others = configuration.members().stream()
                .map(member -> member.key().nodeId())
                .filter(id -> !id.equals(nodeId))
                .toList();
    }

    private boolean authenticates() {
        return alwaysAuthenticates || authEnabled.getAsBoolean();
    }

    /** @throws InvalidSettingException if the node must not start with these members */
    public void requireNoPlainPeers(Configuration members) {
        membersChanged(members);
        if (!settingsDecide && authenticates() && !others.isEmpty()) {
            throw refused("this node has authentication and other members (" + String.join(", ", others)
                    + "), so any user of this machine");
        }
    }

    private static InvalidSettingException refused(String who) {
        return new InvalidSettingException("kv.peer.tls.bundle", "",
                who + " could join the cluster and get full access. The node was not started", REMEDY);
    }

    /** Why a node without a certificate refuses a peer now; empty if it accepts one. Never blocks. */
    public Optional<String> whyPeersAreRefused() {
        if (settingsDecide || (!alwaysAuthenticates && !others.isEmpty())) {
            return Optional.empty();
        }
        // Asked first, because the state may lack 'auth enable' until the log has been applied again.
        boolean current = replayed.getAsBoolean();
        if (authenticates()) {
            return Optional.of(NO_PEERS);
        }
        return current ? Optional.empty() : Optional.of("This node is starting, and accepts no peer yet");
    }

    /** Why no member may be added; empty if one may. */
    public Optional<String> whyNoNewMember() {
        return !settingsDecide && authenticates() ? Optional.of(NO_PEERS + ".") : Optional.empty();
    }

    /** Why etcd's {@code auth enable} must be refused; empty if it may run. */
    public Optional<String> whyNoAuthentication() {
        return !settingsDecide && !others.isEmpty()
                ? Optional.of("The nodes have no TLS between them, so any user of this machine could still join the"
                        + " cluster and get full access. First " + REMEDY + ".")
                : Optional.empty();
    }

    /** Whether other machines, or local users whom the API refuses, can use the peer port without a certificate. */
    public boolean isOpen() {
        return !requiresTls && (!loopback || (authenticates() && whyPeersAreRefused().isEmpty()));
    }
}
