package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.canvass.kv.node.cluster.control.ClusterAdmin;
import io.canvass.kv.node.cluster.control.ClusterAlarms;
import io.canvass.kv.node.cluster.reports.Overview;
import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.kv.node.cluster.reports.Surveys;
import io.canvass.kv.node.cluster.reports.Timeline;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.kv.node.service.ClusterRefusals.Attempt;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.BackUp;
import io.canvass.proto.kv.v1.ClusterDescription;
import io.canvass.raft.runtime.Host;
import org.springframework.stereotype.Component;

/**
 * Sends admin requests to the leader and waits for the reply. A {@link Refusal} states whether the membership may have
 * changed. Thread-safe.
 */
@Component
public final class ClusterOperations {
    /** If the leader takes longer than this, the node describes the cluster from its own state. */
    private static final Duration LOOK = Duration.ofSeconds(2);
    /** Leaves most places for admin requests to the others. */
    private static final int MAX_BACKUP_REQUESTS = 4;

    private final Host host;
    private final ClusterAdmin admin;
    private final ClusterAlarms alarms;
    private final Surveys surveys;
    private final Writes writes;
    private final Duration timeout;
    private final Duration backupLimit;
    private final Semaphore backupRequests = new Semaphore(MAX_BACKUP_REQUESTS);

    ClusterOperations(Host host, ClusterAdmin admin, ClusterAlarms alarms, Surveys surveys, Writes writes, KvProperties settings) {
        this.host = host;
        this.admin = admin;
        this.alarms = alarms;
        this.surveys = surveys;
        this.writes = writes;
        this.timeout = settings.request().timeout();
        // A backup in progress has to end first.
        this.backupLimit = settings.backup().maxDuration().multipliedBy(2).plus(timeout);
    }

    /** Returns the leader's reply, which may decline the request. */
    public AdminReply ask(AdminRequest request) {
        if (!request.hasSafeToStop()) {
            writes.requireStillOpen();
        }
        AdminReply reply;
        try {
            reply = admin.ask(request, timeout);
        } catch (ReplicationException e) {
            throw ClusterRefusals.of(Attempt.ADMIN, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ClusterRefusals.of(Attempt.ADMIN, Reason.OUTCOME_UNKNOWN, "This node stopped while it waited for the result");
        }
        if (reply.getRefusal() == AdminReply.Refusal.OUTCOME_UNKNOWN || reply.getRefusal() == AdminReply.Refusal.UNRECOGNIZED) {
            throw ClusterRefusals.of(Attempt.ADMIN, Reason.OUTCOME_UNKNOWN, reply.getDetail());
        }
        return reply;
    }

    /** Has the leader make a backup that contains every write acknowledged so far, and waits until it has ended. */
    public AdminReply backUp() {
        if (!backupRequests.tryAcquire()) {
            throw ClusterRefusals.of(
                    Attempt.ADMIN, Reason.OVERLOADED, MAX_BACKUP_REQUESTS + " requests wait for a backup on this node");
        }
        try {
            BackUp backUp = BackUp.newBuilder().setId(Uuids.random(host).toString()).build();
            return awaitBackup(AdminRequest.newBuilder().setBackUp(backUp).build());
        } finally {
            backupRequests.release();
        }
    }

    private AdminReply awaitBackup(AdminRequest request) {
        long startNanos = host.nanoTime();
        AdminReply reply = ask(request);
        String why = "It has taken more than twice kv.backup.max-duration.";
        try {
            while (reply.getBackupPending() && host.nanoTime() - startNanos < backupLimit.toNanos()) {
                reply = ask(request);
            }
        } catch (Refusal _) {
            why = "This node is stopping, or has lost contact with the leader.";
        }
        if (reply.getBackupPending()) {
            throw Refusal.unknown("The backup was requested, and may still succeed. " + why
                    + " GET /v1/cluster/status shows the last backup.", Repeat.SAFE);
        }
        return reply;
    }

    /** Returns the leader's view of the cluster, or this node's view as a fallback. */
    public ClusterDescription describe() {
        try {
            return admin.describe(timeout.compareTo(LOOK) < 0 ? timeout : LOOK);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusal.of(Refusal.Kind.DRAINING, "This node stopped while it waited for the leader. Ask another node.");
        }
    }

    /** Returns each member's own status. It needs no leader. */
    public Overview overview() {
        return new Overview(survey(Surveys.Topic.STATUS));
    }

    /** Returns the elections that the members remember. It needs no leader. */
    public Timeline timeline() {
        return Timeline.of(survey(Surveys.Topic.ELECTIONS));
    }

    private Survey survey(Surveys.Topic topic) {
        try {
            return surveys.ask(topic);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusal.of(Refusal.Kind.DRAINING, "This node stopped while it waited for the other members. Ask another node.");
        }
    }

    /**
     * Collects the alarms of all members.
     *
     * @param disarm whether to clear alarms whose cause has ended
     */
    public List<ClusterAlarms.Member> alarms(boolean disarm) {
        try {
            return alarms.ask(disarm);
        } catch (ReplicationException e) {
            throw ClusterRefusals.of(Attempt.ADMIN, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            String why = "This node stopped while it waited for the other members";
            throw disarm
                    ? Refusal.unknown(why + ". Send the request to another node.", Repeat.SAFE)
                    : Refusal.of(Refusal.Kind.DRAINING, why + ". Ask another node.");
        }
    }
}
