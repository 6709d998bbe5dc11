package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.PeerCall;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.SpaceGuard;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.CheckGrpc;
import io.canvass.proto.kv.v1.DiskSpace;
import io.canvass.proto.kv.v1.LookRequest;
import io.canvass.proto.kv.v1.LookResponse;
import io.canvass.proto.kv.v1.StateSample;
import io.canvass.proto.kv.v1.TellRequest;
import io.canvass.raft.runtime.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's periodic check of the members' disks and states. It queries all connected members, compares their state
 * hashes and notifies any that differ. Runs on one thread.
 */
final class ReplicaChecks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaChecks.class);
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long CLOSE_MILLIS = 5_000;
    /**
     * How often the last disk reports are combined with the current connections. This runs independently of the full check,
     * because losing a voter can make the majority depend on a nearly full disk.
     */
    private static final long DISKS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RaftAccess raft;
    private final PeerAccess peers;
    private final LocalState own;
    private final CheckService service;
    private final SpaceGuard space;
    private final Duration interval;
    private final ScheduledExecutorService executor;
    /** This node's applied index at the previous check, which the others should have reached by now. */
    private long earlierIndex;
    /** The voters that reported low disk space in the last round. */
    private Set<String> disksLow = Set.of();
    /** The peers' disks, by node ID. Empty unless this node is the leader. */
    private volatile Map<String, DiskSpace> peerDisks = Map.of();

    ReplicaChecks(
            RaftAccess raft,
            PeerAccess peers,
            LocalState own,
            CheckService service,
            SpaceGuard space,
            Duration interval,
            ScheduledExecutorService executor) {
        this.raft = raft;
        this.peers = peers;
        this.own = own;
        this.service = service;
        this.space = space;
        this.interval = interval;
        this.executor = executor;
    }

    void start() {
        Future<?> _ = executor.scheduleWithFixedDelay(this::round, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        Future<?> _ = executor.scheduleWithFixedDelay(this::countDisks, DISKS_NANOS, DISKS_NANOS, TimeUnit.NANOSECONDS);
    }

    /** Runs one round and waits for the responses. */
    void round() {
        RaftStatus status = raft.status();
        long index = earlierIndex;
        earlierIndex = own.appliedIndex();
        if (!status.leads()) {
            disksLow = Set.of();
            peerDisks = Map.of();
            space.votersShort(Optional.empty(), List.of());
            return;
        }
        Map<String, LookResponse> answers = ask(status, index);
        disksLow = disksLow(status, answers);
        peerDisks = peerDisks(status, answers);
        collectLeaseBudgets(status, answers);
        countDisks();
        compare(status, answers);
    }

    // ---- queries

    private Map<String, LookResponse> ask(RaftStatus status, long index) {
        LeaseLimit.Budget smallest = own.leases().smallest();
        LookRequest request = LookRequest.newBuilder()
                .setClusterId(Uuids.bytes(status.clusterId()))
                .setIndex(index)
                .setMaxLeases(smallest.leases())
                .setSmallestMember(smallest.nodeId())
                .build();
        Map<String, PeerCall<LookResponse>> asked = new TreeMap<>();
        for (RaftStatus.Peer peer : status.peers()) {
            if (peer.connected()) {
                asked.put(peer.key().nodeId(), peers.ask(peer.key().nodeId(), CheckGrpc.getLookMethod(), request, timeout()));
            }
        }
        Map<String, LookResponse> answers = new TreeMap<>();
        asked.forEach((node, call) -> {
            if (call.reply().join() instanceof PeerReply.Answered<LookResponse> answered) {
                answers.put(node, answered.response());
            }
        });
        return answers;
    }

    private Duration timeout() {
        return Duration.ofNanos(Math.min(MAX_WAIT_NANOS, interval.toNanos()));
    }

    private void collectLeaseBudgets(RaftStatus status, Map<String, LookResponse> answers) {
        Map<String, Integer> budgets = new TreeMap<>();
        answers.forEach((node, answer) -> budgets.put(node, answer.getMaxLeases()));
        own.leases().collected(status.peers().stream().map(peer -> peer.key().nodeId()).toList(), budgets);
    }

    // ---- disks

    /** The disks that hold the state, by node ID: this node's, and on the leader its peers'. Thread-safe. */
    Map<String, DiskSpace> disks() {
        Map<String, DiskSpace> disks = new TreeMap<>(peerDisks);
        own.disk().ifPresent(disk -> disks.put(raft.status().self().nodeId(), disk));
        return disks;
    }

    /** A silent member does not count, because a compaction would free nothing there. */
    private static Map<String, DiskSpace> peerDisks(RaftStatus status, Map<String, LookResponse> answers) {
        Map<String, DiskSpace> disks = new HashMap<>();
        for (RaftStatus.Peer peer : status.peers()) {
            String node = peer.key().nodeId();
            LookResponse answer = answers.get(node);
            if (answer != null && answer.hasStateDisk()) {
                disks.put(node, answer.getStateDisk());
            }
        }
        return disks;
    }

    private static Set<String> disksLow(RaftStatus status, Map<String, LookResponse> answers) {
        Set<String> low = new TreeSet<>();
        for (RaftStatus.Peer peer : status.peers()) {
            LookResponse answer = answers.get(peer.key().nodeId());
            if (peer.voter() && answer != null && !answer.getDiskAlarm().isEmpty()) {
                low.add(peer.key().nodeId());
            }
        }
        return low;
    }

    /** Combines the last disk reports with the current connections. */
    void countDisks() {
        RaftStatus status = raft.status();
        space.votersShort(status.leads() ? shortage(status, disksLow) : Optional.empty(),
                disksLow.stream().map(node -> peerDisks.getOrDefault(node, DiskSpace.getDefaultInstance())).toList());
    }

    /** Reports a shortage if the connected voters with free space are not a majority. */
    private static Optional<String> shortage(RaftStatus status, Set<String> disksLow) {
        if (disksLow.isEmpty()) {
            return Optional.empty();
        }
        Set<String> lost = new TreeSet<>();
        for (RaftStatus.Peer peer : status.peers()) {
            if (peer.voter() && !peer.connected() && !disksLow.contains(peer.key().nodeId())) {
                lost.add(peer.key().nodeId());
            }
        }
        int others = status.quorum().voters() - disksLow.size() - lost.size();
        return others < status.quorum().needed()
                ? Optional.of("the disks of " + String.join(", ", disksLow) + " are nearly full, "
                        + (lost.isEmpty() ? "" : String.join(", ", lost) + " cannot be reached, ") + "and the other " + others
                        + " voters are not a majority")
                : Optional.empty();
    }

    // ---- states

    private void compare(RaftStatus status, Map<String, LookResponse> answers) {
        Map<String, Map<Long, Long>> reported = new HashMap<>();
        Set<Long> indices = new HashSet<>();
        answers.forEach((node, answer) -> {
            Map<Long, Long> hashes = new HashMap<>();
            answer.getSamplesList().forEach(sample -> hashes.put(sample.getIndex(), sample.getHash()));
            reported.put(node, hashes);
            indices.addAll(hashes.keySet());
        });
        reported.put(status.self().nodeId(), own.hashes(indices));
        switch (StateComparator.judge(reported, voters(status))) {
            case StateComparator.Verdict.Nothing _, StateComparator.Verdict.Same _ -> {}
            case StateComparator.Verdict.Diverged diverged -> markDamaged(status, diverged);
            case StateComparator.Verdict.Undecided undecided -> doubt(status, undecided);
        }
    }

    private static Set<String> voters(RaftStatus status) {
        Set<String> voters = new HashSet<>();
        if (status.voter()) {
            voters.add(status.self().nodeId());
        }
        status.peers().stream().filter(RaftStatus.Peer::voter).forEach(peer -> voters.add(peer.key().nodeId()));
        return voters;
    }

    private void markDamaged(RaftStatus status, StateComparator.Verdict.Diverged diverged) {
        StateSample majority = LocalState.message(diverged.index(), diverged.majority());
        diverged.diverged().forEach((node, hash) -> {
            String finding = "After log index " + diverged.index() + " the state of " + node + " has the hash " + hex(hash)
                    + ", but the majority (" + String.join(", ", diverged.agreed()) + ") has " + hex(diverged.majority()) + ".";
            LOG.error("{} {} is taken out of service", finding, node);
            tell(status, node, told(status, diverged.index(), hash, finding).setMajority(majority).build());
        });
    }

    private void doubt(RaftStatus status, StateComparator.Verdict.Undecided undecided) {
        List<String> parts = new ArrayList<>();
        undecided.hashes().forEach((node, hash) -> parts.add(node + " " + hex(hash)));
        String finding = "after log index " + undecided.index() + " the states have different hashes ("
                + String.join(", ", parts) + "), and no majority of the voters agrees";
        LOG.error("States differ: {}", finding);
        undecided.hashes()
                .forEach((node, hash) -> tell(status, node, told(status, undecided.index(), hash, finding).build()));
    }

    private static TellRequest.Builder told(RaftStatus status, long index, long hash, String finding) {
        return TellRequest.newBuilder()
                .setClusterId(Uuids.bytes(status.clusterId()))
                .setFrom(status.self().nodeId())
                .setYours(LocalState.message(index, hash))
                .setFinding(finding);
    }

    private void tell(RaftStatus status, String node, TellRequest request) {
        if (!node.equals(status.self().nodeId())) {
            // No retry is needed: the next round repeats the finding.
            peers.ask(node, CheckGrpc.getTellMethod(), request, timeout());
        } else if (request.hasMajority()) {
            own.applyFinding(request);
        } else {
            service.recordMismatch(request.getFinding());
        }
    }

    private static String hex(long hash) {
        return String.format("%016x", hash);
    }

    @Override
    public void close() {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("Replica comparison did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
