package io.canvass.kv.node.cluster.membership;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.PeerSecurity;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;

/** The parts that join a cluster, record and promote its members, and notice this node's removal. */
public final class Membership implements AutoCloseable {
    private final Host host;
    private final KvProperties settings;
    private final MembershipStatus status = new MembershipStatus();
    private final MembershipNotes notes;
    private final MembersService service = new MembersService();
    private final EtcdUrlService urlService = new EtcdUrlService();
    private final List<Runnable> stops = new ArrayList<>();

    public Membership(Host host, KvProperties settings) {
        this.host = host;
        this.settings = settings;
        notes = new MembershipNotes(settings.membershipFile(), settings.outsideFile());
    }

    /** Connects to the peer port at an address, whether a member has it or not. */
    public static Function<String, ManagedChannel> dialer(PeerSecurity security) {
        return address -> MemberCalls.dial(address, security);
    }

    /** For the peer port. */
    public List<BindableService> services() {
        return List.of(service, urlService);
    }

    public Members status() {
        return status;
    }

    /** Called once, when the replica is open. Returns the alarms about members. */
    public Alarms start(
            ClusterPlan plan, Replica replica, NodeGate gate, PeerSecurity security,
            Function<String, ManagedChannel> dialer) {
        try {
            notes.formatted();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write this node's membership file", e);
        }
        MemberMetadata self = MemberMetadata.self(plan, settings);
        boolean autoJoin = settings.cluster().autoJoin();
        boolean founder = MembershipController.memberOf(replica.bootstrap(), plan.nodeId()).isPresent();
        MemberCalls calls = new MemberCalls(host, security, dialer);
        PendingJoins joins =
                new PendingJoins(calls::discover, autoJoin, settings.cluster().replaceAfter(), host::nanoTime);
        MembershipController controller = new MembershipController(
                replica, joins, new PeerInfoCache(calls::discover, host::nanoTime), plan.address(), self,
                notes.initialVersion(), settings.raft().promotion().maxLag(), host::nanoTime);
        MembersNode.Parts parts = new MembersNode.Parts(
                plan, self, replica, gate, status, new RemovedMarker(settings.removedFile()), notes, calls, controller,
                joins,
                new Joiner(replica, calls::join, plan.address(), self, notes, autoJoin, founder),
                new RemovalInquiry(replica, calls::discover, host::nanoTime,
                        () -> Instant.ofEpochMilli(host.currentTimeMillis()), founder),
                new ForeignClusters((address, info) -> calls.discover(address, Optional.of(info)), host::nanoTime));
        MembersNode node = new MembersNode(host, parts, replica.bootstrap());
        stops.add(node::close);
        service.attach(node);
        node.start();
        return node::alarms;
    }

    /** Called once, when the replica is open. */
    public EtcdUrls startEtcdUrls(Replica replica) {
        EtcdUrls.Timing timing = new EtcdUrls.Timing(host::nanoTime, Duration.ofSeconds(1));
        EtcdUrls urls = new EtcdUrls(host, replica::status, replica, notes, urlService, timing);
        stops.add(urls::close);
        if (!settings.etcd().isOn()) {
            urls.advertiseNone();
        }
        return urls;
    }

    @Override
    public void close() {
        stops.reversed().forEach(Runnable::run);
    }
}
