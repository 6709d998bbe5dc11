package io.canvass.kv.node.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.canvass.kv.node.cluster.control.BrokenLinks;
import io.canvass.kv.node.cluster.control.VoterHealth;
import io.canvass.kv.node.cluster.membership.Members;
import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.NodeAlarms;
import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.service.Outages;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.KvReader;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.progress.Impairment;
import io.canvass.raft.runtime.Election;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftStatus;
import io.canvass.raft.system.ListeningClock;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Computes liveness, readiness, cluster health and alarms from in-memory state. */
public final class NodeHealth implements NodeAlarms, Outages, AutoCloseable {

    private static final long OBSERVE_MILLIS = 250;
    /** A node that has started keeps its waiting clients if it catches up within this many election timeouts. */
    private static final int CATCH_UP_TIMEOUTS = 5;

    private final RaftAccess raft;
    private final NodeGate gate;
    private final Members members;
    private final KvReader store;
    private final Map<String, String> urls;
    private final KvProperties properties;
    private final List<Alarms> others;
    private final VoterHealth voters;
    private final BrokenLinks links;
    private final LastingFault lasting;
    private final ObservedAge silence = new ObservedAge();
    private final ObservedAge hang = new ObservedAge();
    /** Stands still while the whole process does. The replica's clock also stands still while its loop hangs. */
    private final ListeningClock awake;
    private final GuardedScheduler thread;
    /** The number of rejected messages that an operator has acknowledged. */
    private final AtomicLong seenMessages = new AtomicLong();
    /** How long the node has been catching up after its start, while its cluster had a leader. */
    private final AtomicLong catchingUpMillis = new AtomicLong();

    public NodeHealth(
            Host host,
            RaftAccess raft,
            NodeGate gate,
            Members members,
            KvReader store,
            Map<String, String> urls,
            KvProperties properties,
            List<Alarms> others) {
        this.thread = new GuardedScheduler(host, "kv-health");
        this.raft = raft;
        this.gate = gate;
        this.members = members;
        this.store = store;
        this.urls = Map.copyOf(urls);
        this.properties = properties;
        this.others = List.copyOf(others);
        awake = new ListeningClock(TimeUnit.MILLISECONDS.toNanos(OBSERVE_MILLIS), host.nanoTime());
        voters = VoterHealth.of(properties);
        links = new BrokenLinks(raft, properties.raft().electionTimeout());
        lasting = new LastingFault(properties.raft().electionTimeout());
    }

    public void start() {
        var _ = thread.scheduleWithFixedDelay(this::tick, OBSERVE_MILLIS, OBSERVE_MILLIS, TimeUnit.MILLISECONDS);
    }

    void tick() {
        awake.tick(thread.host().nanoTime());
        long listenedNanos = raft.listeningNanos();
        RaftStatus status = raft.status();
        silence.observe(status.leaderContactAgeMillis(), listenedNanos);
        hang.observe(longestWaitMillis(status), awake.at(thread.host().nanoTime()));
        observe(listenedNanos);
    }

    void observe(long nowNanos) {
        NodeStatus node = nodeStatus();
        lasting.observe(raft.impairment().filter(_ -> !isStallShared(node.status())).flatMap(node::outageBy).or(node::cutOff), nowNanos);
        links.observe(nowNanos);
        boolean catchingUp = !node.status().caughtUp() && node.knowsOfALeader();
        catchingUpMillis.updateAndGet(millis -> catchingUp ? millis + OBSERVE_MILLIS : 0);
    }

    /** One long command stalls all appliers alike. Clients would then find no better node, so none leaves the service. */
    private boolean isStallShared(RaftStatus status) {
        if (!raft.impairment().equals(Optional.of(Impairment.APPLY_STALLED))) {
            return false;
        }
        Map<String, Impairment> reported = raft.impairments();
        List<RaftStatus.Peer> peers = status.peers().stream().filter(peer -> peer.voter() && peer.connected()).toList();
        return !peers.isEmpty() && peers.stream().allMatch(peer -> reported.get(peer.key().nodeId()) == Impairment.APPLY_STALLED);
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    /** Empty while the node is in service. */
    Optional<Outage> outage() {
        return nodeStatus().outage();
    }

    @Override
    public Optional<String> cannotServe() {
        NodeStatus node = nodeStatus();
        boolean justStarted = !node.status().caughtUp()
                && catchingUpMillis.get() < CATCH_UP_TIMEOUTS * node.electionTimeoutMillis();
        return node.outage()
                .filter(outage -> outage.shedsClients() && !(justStarted && outage.kind() == Outage.Kind.CATCHING_UP))
                .map(Outage::reason);
    }

    @Override
    public Optional<String> whyClientsAreRefused() {
        return gate.whyClientsAreRefused();
    }

    @Override
    public boolean hasCaughtUp() {
        return raft.status().caughtUp();
    }

    /** As far as this node knows without asking the others. */
    Tolerance tolerance(RaftStatus status) {
        return voters.toReport(raft, status, links, Map.of());
    }

    Host host() {
        return thread.host();
    }

    public BrokenLinks links() {
        return links;
    }

    NodeStatus nodeStatus() {
        RaftStatus status = raft.status();
        long hangMillis = hang.millis(longestWaitMillis(status), 0, awake.at(thread.host().nanoTime()));
        long loopHangMillis = Math.min(status.loopAgeMillis(), hangMillis);
        long silenceMillis = silence.millis(status.leaderContactAgeMillis(), loopHangMillis, raft.listeningNanos());
        Optional<Outage> outage =
                whyClientsAreRefused().map(why -> new Outage(Outage.Kind.EMPTY_START, why)).or(lasting::outage);
        return new NodeStatus(status, gate.state(), members.state(), properties, outage, silenceMillis, hangMillis);
    }

    private static long longestWaitMillis(RaftStatus status) {
        return Math.max(status.loopAgeMillis(), status.stalledWriteMillis());
    }

    List<Election> elections() {
        return raft.elections();
    }

    Map<String, Object> report(NodeStatus nodeStatus) {
        // Read the compact revision first. Both can rise between the reads, and it must not exceed the revision.
        long compactRevision = store.compactRevision();
        List<String> alarms = alarms(nodeStatus).stream().map(AlarmList::text).toList();
        Map<String, Object> report = RaftReport.of(nodeStatus, urls, store.revision(), compactRevision, alarms, tolerance(nodeStatus.status()));
        if (nodeStatus.status().leads()) {
            report.put("speed", SlowLeaderReport.of(raft.slowLeader()));
        }
        Map<String, String> relays = raft.relays();
        if (!relays.isEmpty()) {
            report.put("relays", new TreeMap<>(relays));
        }
        List<Election> elections = elections();
        if (!elections.isEmpty()) {
            report.put("lastElection", ElectionReport.summary(elections.getLast()));
        }
        return report;
    }

    @Override
    public List<Alarm> alarms() {
        return alarms(nodeStatus());
    }

    @Override
    public Optional<String> notReady() {
        return outage().map(Outage::reason);
    }

    List<Alarm> alarms(NodeStatus nodeStatus) {
        List<Alarm> more = others.stream().flatMap(each -> each.current().stream()).toList();
        List<Alarm> alarms = AlarmList.of(nodeStatus, seenMessages.get(), more);
        if (isStallShared(nodeStatus.status())) {
            alarms.add(Alarms.of("DISK_SLOW", "No voter is applying entries, because of a very long command or of storage that all share"));
        }
        raft.slowLeader().flatMap(SlowLeaderReport::alarm).ifPresent(alarms::add);
        alarms.addAll(links.current());
        alarms.addAll(remembered());
        return alarms;
    }

    private List<Alarm> remembered() {
        return others.stream()
                .flatMap(each -> each.remembered().stream())
                .map(AlarmList::remembered)
                .toList();
    }

    @Override
    public List<Alarm> disarm() {
        List<Alarm> disarmed = new ArrayList<>(remembered());
        others.forEach(Alarms::forget);
        RaftStatus status = raft.status();
        long before = seenMessages.getAndAccumulate(status.refusedMessages(), Math::max);
        AlarmList.strangeMessages(status, before).ifPresent(disarmed::add);
        return disarmed;
    }

    /** Whether this node sees a working cluster. */
    Health cluster() {
        NodeStatus nodeStatus = nodeStatus();
        return Health.status(clusterStatus(nodeStatus)).withDetails(report(nodeStatus)).build();
    }

    private static Status clusterStatus(NodeStatus nodeStatus) {
        if (!nodeStatus.hasFreshLeader()) {
            return Status.DOWN;
        }
        return nodeStatus.outage().map(outage -> switch (outage.kind()) {
            case STUCK, DAMAGED, REMOVED, STALLED, CUT_OFF, NO_LEADER -> Status.DOWN;
            case STARTING, JOINING, CATCHING_UP, EMPTY_START, AWAITING_PROMOTION, STOPPING -> Status.OUT_OF_SERVICE;
        }).orElse(Status.UP);
    }

    /** Whether this node should receive client requests. */
    Health readiness() {
        Optional<Outage> outage = outage();
        Status status = outage.map(found -> found.kind() == Outage.Kind.STUCK ? Status.DOWN : Status.OUT_OF_SERVICE).orElse(Status.UP);
        return answer(status, outage.map(Outage::reason));
    }

    /** DOWN only if a restart would help. Does not depend on a quorum, a leader or disk space. */
    Health liveness() {
        Optional<String> stuck = nodeStatus().stuck();
        return answer(stuck.isPresent() ? Status.DOWN : Status.UP, stuck);
    }

    private static Health answer(Status status, Optional<String> reason) {
        Health.Builder health = Health.status(status);
        reason.ifPresent(text -> health.withDetail("reason", text));
        return health.build();
    }
}
