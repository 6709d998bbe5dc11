package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.kv.node.cluster.reports.Tolerance.Fault;
import io.canvass.kv.node.replication.Impairments;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminReply.Refusal;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.ClusterDescription;
import io.canvass.proto.kv.v1.StatusReport;
import io.canvass.proto.kv.v1.TransferLeadership;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.RaftException;
import io.canvass.raft.runtime.RaftStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs admin requests on the leader. Thread-safe; blocks the calling thread. */
final class LeaderAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderAdmin.class);
    /** The retry interval while waiting for voters that a new leader has not heard from yet. */
    private static final long AGAIN_MILLIS = 50;
    private static final Duration BACKUP_WAIT = Duration.ofSeconds(1);

    private final Host host;
    private final RaftAccess raft;
    private final Map<String, String> urls;
    private final VoterHealth health;
    private final VoterFaults faults;
    private final BrokenLinks links;
    private final Function<String, CompletableFuture<StatusReport.Backup.Stored>> backups;

    /**
     * @param urls fallback base URLs by node ID, for members whose configuration has none
     * @param backups begins or finds the backup for a request's ID
     */
    LeaderAdmin(Host host, RaftAccess raft, Map<String, String> urls, VoterHealth health, VoterFaults faults,
            BrokenLinks links, Function<String, CompletableFuture<StatusReport.Backup.Stored>> backups) {
        this.host = host;
        this.backups = backups;
        this.faults = faults;
        this.links = links;
        this.raft = raft;
        this.urls = Map.copyOf(urls);
        this.health = health;
    }

    /** Runs a request, taking about {@code timeout} at most. Refuses it if this node is not the leader. */
    AdminReply answer(AdminRequest request, Duration timeout) throws InterruptedException {
        Deadline deadline = new Deadline(host, host.nanoTime() + timeout.toNanos());
        try {
            if (!raft.leadership().here()) {
                throw new RefusedException(Refusal.NOT_LEADER, raft.status().self().nodeId() + " is not the leader");
            }
            return done(request, deadline);
        } catch (RefusedException e) {
            return reply(0).setRefusal(e.refusal()).setDetail(e.detail()).build();
        }
    }

    private AdminReply done(AdminRequest request, Deadline deadline) throws InterruptedException {
        ChangePlanner changes = new ChangePlanner(raft.status());
        return switch (request.getKindCase()) {
            case DESCRIBE -> AdminReply.newBuilder().setCluster(describe(faults.askBriefly(replicating().healthy()))).build();
            case ADD -> change(changes.add(request.getAdd()), request, deadline);
            case UPDATE -> change(changes.update(request.getUpdate()), request, deadline);
            case REPLACE -> change(
                    changes.replace(request.getReplace(), request.getForce() ? ChangePlanner.Force.YES : ChangePlanner.Force.NO),
                    request,
                    deadline);
            case PROMOTE -> change(
                    new MemberChange.Promote(changes.member(request.getPromote().getId()).key(), health.maxLag()),
                    request,
                    deadline);
            case REMOVE -> {
                Member member = changes.member(request.getRemove().getId());
                yield leave(new MemberChange.Remove(member.key()), member, request, deadline);
            }
            case DEMOTE -> demote(changes, changes.member(request.getDemote().getId()), request, deadline);
            case TRANSFER -> transfer(changes, request.getTransfer(), request, deadline);
            case SAFE_TO_STOP -> safeToStop(changes.member(request.getSafeToStop().getId()).key().nodeId(), deadline);
            case BACK_UP -> backUp(request.getBackUp().getId(), deadline);
            case KIND_NOT_SET ->
                throw new RefusedException(Refusal.NOT_SUPPORTED, "The leader's version does not support this request");
        };
    }

    /** Waits briefly, so that the answer arrives before the caller's deadline, and the caller notices a new leader. */
    private AdminReply backUp(String id, Deadline deadline) throws InterruptedException {
        AdminReply.Builder reply = AdminReply.newBuilder();
        try {
            long waitNanos = Math.min(deadline.leftNanos() / 2, BACKUP_WAIT.toNanos());
            return reply.setBackup(host.get(backups.apply(id), waitNanos)).build();
        } catch (TimeoutException _) {
            return reply.setBackupPending(true).build();
        } catch (CancellationException _) {
            throw new RefusedException(Refusal.STOPPING, "The leader stopped during the backup");
        } catch (ExecutionException e) {
            throw new RefusedException(
                    Refusal.BACKUP_FAILED, String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
        }
    }

    /** Turns off automatic promotion first. Otherwise the leader would promote the member again. */
    private AdminReply demote(ChangePlanner changes, Member member, AdminRequest request, Deadline deadline)
            throws InterruptedException {
        MemberChange demotion = new MemberChange.Demote(member.key());
        Optional<MemberChange> before = changes.keepObserver(member);
        if (before.isPresent() && !request.getDryRun()) {
            begin(demotion, Try.CHECK, request, deadline);
            begin(before.get(), Try.CHANGE, request, deadline);
        }
        return leave(demotion, member, request, deadline);
    }

    /**
     * A leader that is being removed or demoted first tries to transfer leadership. The caller then retries on the new
     * leader.
     */
    private AdminReply leave(MemberChange change, Member member, AdminRequest request, Deadline deadline)
            throws InterruptedException {
        if (member.key().matches(raft.status().self()) && !request.getDryRun()) {
            begin(change, Try.CHECK, request, deadline);
            Optional<ReplicaKey> successor = successor(askVoters());
            if (successor.isPresent() && handedOver(successor.get(), deadline)) {
                throw new RefusedException(Refusal.NOT_LEADER, member.key().nodeId() + " has handed leadership over");
            }
        }
        return change(change, request, deadline);
    }

    private boolean handedOver(ReplicaKey successor, Deadline deadline) throws InterruptedException {
        try {
            await(raft.transfer(successor, deadline.atMost(health.electionTimeout())), deadline, Refusal.NOT_READY);
            return true;
        } catch (RefusedException e) {
            LOG.info("Could not transfer leadership to {} ({}); making the change while still the leader", successor.nodeId(), e.detail());
            return false;
        }
    }

    private AdminReply change(MemberChange change, AdminRequest request, Deadline deadline) throws InterruptedException {
        long index = begin(change, request.getDryRun() ? Try.CHECK : Try.CHANGE, request, deadline);
        return reply(index).build();
    }

    private enum Try {
        CHECK,
        CHANGE
    }

    /**
     * Makes a membership change, or only checks it. If too few voters are reachable, this method retries for one election
     * timeout, because a new leader may not have heard from them yet.
     *
     * @return the log index of the change; 0 for a check
     * @throws RefusedException if the change was refused or its outcome is unknown
     */
    private long begin(MemberChange change, Try what, AdminRequest request, Deadline deadline) throws InterruptedException {
        Deadline patience = new Deadline(host, host.nanoTime() + deadline.atMost(health.electionTimeout()).toNanos());
        while (true) {
            try {
                if (!request.getForce()) {
                    requireMajority(change, deadline);
                }
                return switch (what) {
                    case CHECK -> checked(change, request, deadline);
                    case CHANGE -> await(
                            raft.changeMembers(change, request.getForce()), deadline, Refusal.OUTCOME_UNKNOWN);
                };
            } catch (RaftException.ChangeRefused e) {
                if (e.refusal() != MemberChange.Refusal.WOULD_LOSE_QUORUM || patience.isOver()) {
                    throw new RefusedException(
                            AdminRefusals.of(e.refusal()), new ChangePlanner(raft.status()).explain(e.refusal(), change, health));
                }
            }
            host.sleep(Duration.ofMillis(AGAIN_MILLIS));
        }
    }

    private void requireMajority(MemberChange change, Deadline deadline) throws InterruptedException {
        List<String> voters = new ChangePlanner(raft.status()).votersAfter(change);
        awaitLinks(health.reachable(raft.status(), voters), deadline);
        Tolerance answering = health.reachable(raft.status(), voters);
        if (answering.failures() < 0) {
            throw new RaftException.ChangeRefused(MemberChange.Refusal.WOULD_LOSE_QUORUM);
        }
        Tolerance linked = answering.withBroken(links.missing());
        // Allow a change that keeps the same voters, such as a new address, because it may repair the link.
        if (linked.failures() < 0 && !Set.copyOf(voters).equals(Set.copyOf(replicating().voters()))) {
            throw new RefusedException(AdminRefusals.of(MemberChange.Refusal.WOULD_LOSE_QUORUM),
                    "After the change no voter would reach a majority: " + String.join("; ", linked.linkFaults()));
        }
    }

    /** Waits while the majority of these voters depends on a link that may be about to connect. */
    private void awaitLinks(Tolerance voters, Deadline deadline) throws InterruptedException {
        long waitNanos = Math.min(links.grace().toNanos(), deadline.leftNanos() / 2);
        Deadline patience = new Deadline(host, host.nanoTime() + waitNanos);
        while (voters.withBroken(links.missing()).failures() < 0
                && voters.withBroken(links.lasting()).failures() >= 0 && !patience.isOver()) {
            host.sleep(Duration.ofMillis(AGAIN_MILLIS));
        }
    }

    private long checked(MemberChange change, AdminRequest request, Deadline deadline) throws InterruptedException {
        Optional<MemberChange.Refusal> refusal =
                await(raft.checkChange(change, request.getForce()), deadline, Refusal.NOT_READY);
        if (refusal.isPresent()) {
            throw new RaftException.ChangeRefused(refusal.get());
        }
        return 0;
    }

    private AdminReply transfer(ChangePlanner changes, TransferLeadership transfer, AdminRequest request, Deadline deadline)
            throws InterruptedException {
        RaftStatus status = raft.status();
        ReplicaKey target = transfer.getTo().isEmpty()
                ? requireSuccessor()
                : changes.member(transfer.getTo()).key();
        String id = target.nodeId();
        if (!changes.isVoter(id)) {
            throw new RefusedException(Refusal.NOT_A_VOTER, id + " is an observer");
        }
        if (target.matches(status.self())) {
            throw new RefusedException(Refusal.NOTHING_TO_DO, id + " is already the leader");
        }
        Optional<String> fault = transfer.getTo().isEmpty() ? Optional.empty() : faultOf(id);
        if (fault.isPresent()) {
            throw new RefusedException(Refusal.TRANSFER_FAILED, fault.get());
        }
        if (!request.getDryRun()) {
            await(raft.transfer(target, deadline.atMost(health.electionTimeout())), deadline, Refusal.OUTCOME_UNKNOWN);
            ReplicaKey leader = raft.leadership().leader();
            if (leader.isKnown() && !leader.nodeId().equals(id)) {
                throw new RefusedException(Refusal.TRANSFER_FAILED, "The voters elected " + leader.nodeId() + ", not " + id);
            }
        }
        return reply(0).build();
    }

    /**
     * The tolerance, judged by replication alone. Only the voters that are healthy in it are asked for their faults.
     */
    private Tolerance replicating() {
        return health.tolerance(raft.status(), Map.of());
    }

    private Tolerance askVoters() throws InterruptedException {
        Tolerance before = replicating();
        Map<String, Fault> told = new HashMap<>(before.faults());
        told.putAll(faults.ask(before.healthy()));
        return health.tolerance(raft.status(), withImpairments(told));
    }

    private Optional<String> faultOf(String id) throws InterruptedException {
        Optional<String> behind = health.faultOf(raft.status(), id);
        return behind.isPresent()
                ? behind
                : Optional.ofNullable(withImpairments(faults.ask(List.of(id))).get(id)).map(Fault::text);
    }

    private Map<String, Fault> withImpairments(Map<String, Fault> told) {
        Map<String, Fault> all = new HashMap<>(told);
        Impairments.ofMembers(raft).forEach((id, text) -> all.putIfAbsent(id, Fault.of(text)));
        return all;
    }

    /** Only the voters themselves know whether they are stopping or have an alarm. */
    private Optional<ReplicaKey> successor(Tolerance voters) {
        return raft.successors().stream().filter(voters.healthy()::contains).findFirst().map(ReplicaKey::ofNode);
    }

    private ReplicaKey requireSuccessor() throws InterruptedException {
        Tolerance voters = askVoters();
        Map<String, String> why = new TreeMap<>();
        voters.faults().forEach((id, fault) -> why.put(id, fault.text()));
        why.remove(raft.status().self().nodeId());
        return successor(voters).orElseThrow(() -> new RefusedException(Refusal.TRANSFER_FAILED,
                why.isEmpty() ? "No other voter is connected" : "No other voter can take over: " + String.join("; ", why.values())));
    }

    private AdminReply safeToStop(String id, Deadline deadline) throws InterruptedException {
        awaitLinks(replicating().without(id), deadline);
        VoterHealth.Judgement judgement = VoterHealth.ifStopped(askVoters().withBroken(links.missing()), id);
        return reply(0)
                .setRefusal(judgement.safe() ? Refusal.NONE : Refusal.NOT_SAFE)
                .setDetail(judgement.reason())
                .build();
    }

    private AdminReply.Builder reply(long index) {
        return AdminReply.newBuilder().setIndex(index).setCluster(describe(Map.of()));
    }

    /**
     * This node's view, also if it does not lead.
     *
     * @param told the problems that members have reported, by node ID
     */
    ClusterDescription describe(Map<String, Fault> told) {
        RaftStatus status = raft.status();
        return ClusterDescriptions.of(status, urls, health.toReport(raft, status, links, told));
    }

    /**
     * @param late the refusal to report on a timeout
     * @throws RaftException.ChangeRefused if the future failed with it
     * @throws RefusedException for any other failure
     */
    private static <T> T await(CompletableFuture<T> future, Deadline deadline, Refusal late) throws InterruptedException {
        try {
            return deadline.host().get(future, deadline.leftNanos());
        } catch (TimeoutException e) {
            throw new RefusedException(late, "The request timed out on the leader");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RaftException.ChangeRefused refused -> throw refused;
                case RaftException failure ->
                    throw new RefusedException(AdminRefusals.of(failure), String.valueOf(failure.getMessage()));
                case null, default -> throw new RefusedException(
                        Refusal.OUTCOME_UNKNOWN, "The request failed unexpectedly: " + e.getCause());
            }
        }
    }

    /** A deadline on the host's monotonic clock. */
    private record Deadline(Host host, long atNanos) {
        long leftNanos() {
            return Math.max(1, atNanos - host.nanoTime());
        }

        boolean isOver() {
            return atNanos - host.nanoTime() <= 0;
        }

        Duration atMost(Duration limit) {
            return Duration.ofNanos(Math.min(leftNanos(), limit.toNanos()));
        }
    }
}
