package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.replication.NodeGate;
import io.canvass.kv.node.replication.PeerAccess;
import io.canvass.kv.node.replication.PeerCall;
import io.canvass.kv.node.replication.PeerReply;
import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.proto.kv.v1.AdminGrpc;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminReply.Refusal;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.ClusterDescription;
import io.canvass.proto.kv.v1.DescribeCluster;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.runtime.Leadership;

/** Runs admin requests locally on the leader, and otherwise forwards them over the peer port. */
final class RoutedAdmin implements ClusterAdmin {
    /** Maximum concurrent admin requests that start on this node. */
    static final int MAX_IN_FLIGHT = 32;

    private static final long FIRST_PAUSE_MILLIS = 25;
    private static final long LAST_PAUSE_MILLIS = 200;
    /** An attempt needs at least this much time left, or a quarter of the timeout if that is less. */
    private static final long LAST_TRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Give up connecting after this time, because the peer may no longer be the leader. */
    private static final Duration MAX_CONNECT = Duration.ofSeconds(1);

    private final Host host;
    private final RaftAccess raft;
    private final NodeGate gate;
    private final LeaderAdmin here;
    private final PeerAccess peers;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

    RoutedAdmin(Host host, RaftAccess raft, NodeGate gate, LeaderAdmin here, PeerAccess peers) {
        this.host = host;
        this.raft = raft;
        this.gate = gate;
        this.here = here;
        this.peers = peers;
    }

    @Override
    public AdminReply ask(AdminRequest request, Duration timeout) throws InterruptedException {
        requireOpen();
        if (!inFlight.tryAcquire()) {
            throw new ReplicationException(
                    Reason.OVERLOADED, MAX_IN_FLIGHT + " admin requests are in progress on this node");
        }
        try {
            return untilAnswered(request, timeout.toNanos());
        } finally {
            inFlight.release();
        }
    }

    @Override
    public ClusterDescription describe(Duration timeout) throws InterruptedException {
        AdminRequest look = AdminRequest.newBuilder().setDescribe(DescribeCluster.getDefaultInstance()).build();
        if (raft.leadership().leader().isKnown()
                && inFlight.tryAcquire()) {
            try {
                if (tried(look, timeout.toNanos()) instanceof PeerReply.Answered<AdminReply> answered
                        && answered.response().getRefusal() == Refusal.NONE) {
                    return answered.response().getCluster();
                }
            } finally {
                inFlight.release();
            }
        }
        return here.describe(Map.of());
    }

    private AdminReply untilAnswered(AdminRequest request, long timeoutNanos) throws InterruptedException {
        long deadlineNanos = host.nanoTime() + timeoutNanos;
        long enough = Math.min(LAST_TRY_NANOS, timeoutNanos / 4);
        Optional<AdminReply> last = Optional.empty();
        String why = "no leader is known";
        long pauseMillis = FIRST_PAUSE_MILLIS;
        for (long left = timeoutNanos; left > enough; left = deadlineNanos - host.nanoTime()) {
            switch (tried(request, left)) {
                case PeerReply.Answered<AdminReply>(AdminReply reply) -> {
                    if (!AdminRefusals.isTemporary(reply.getRefusal())) {
                        return reply;
                    }
                    last = Optional.of(reply);
                    why = reply.getDetail();
                }
                case PeerReply.NotSent<AdminReply> notSent -> why = notSent.why();
                case PeerReply.Lost<AdminReply> lost -> {
                    requireHarmless(request, lost.why());
                    why = lost.why();
                }
            }
            requireOpen();
            host.sleep(Duration.ofNanos(Math.min(TimeUnit.MILLISECONDS.toNanos(pauseMillis), left)));
            pauseMillis = Math.min(2 * pauseMillis, LAST_PAUSE_MILLIS);
        }
        if (last.isPresent() && last.get().getRefusal() == Refusal.NOT_READY) {
            return last.get();
        }
        throw new ReplicationException(Reason.NO_QUORUM, "No leader accepted the request in time: " + why);
    }

    private PeerReply<AdminReply> tried(AdminRequest request, long leftNanos) throws InterruptedException {
        Leadership leadership = raft.leadership();
        if (leadership.here()) {
            return new PeerReply.Answered<>(here.answer(request, Duration.ofNanos(leftNanos)));
        }
        if (leadership.leader().isNone()) {
            return new PeerReply.NotSent<>("no leader is known in epoch " + leadership.epoch());
        }
        AdminRequest addressed = request.toBuilder()
                .setClusterId(Uuids.bytes(raft.status().clusterId()))
                .setRequestId(RequestScope.current())
                .setTimeoutMillis(Math.clamp(TimeUnit.NANOSECONDS.toMillis(leftNanos), 1, Integer.MAX_VALUE))
                .build();
        String leader = leadership.leader().nodeId();
        PeerCall<AdminReply> call = peers.ask(leader, AdminGrpc.getAskMethod(), addressed, Duration.ofNanos(leftNanos));
        return switch (call.awaitIfConnectedWithin(host, MAX_CONNECT)) {
            case PeerReply.Answered<AdminReply> answered -> answered;
            case PeerReply.NotSent<AdminReply> notSent -> new PeerReply.NotSent<>(leader + " cannot be reached: " + notSent.why());
            case PeerReply.Lost<AdminReply> lost -> new PeerReply.Lost<>(leader + " did not answer: " + lost.why());
        };
    }

    /** After a lost response, only a request that is read-only or has an ID may be retried. */
    private static void requireHarmless(AdminRequest request, String why) {
        boolean changes = switch (request.getKindCase()) {
            case DESCRIBE, SAFE_TO_STOP, BACK_UP, KIND_NOT_SET -> false;
            case ADD, PROMOTE, DEMOTE, REMOVE, UPDATE, REPLACE, TRANSFER -> !request.getDryRun();
        };
        if (changes) {
            throw new ReplicationException(Reason.OUTCOME_UNKNOWN, why);
        }
    }

    private void requireOpen() {
        Optional<ReplicationException> refusal = gate.refusal();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }
}
