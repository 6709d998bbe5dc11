package io.canvass.kv.http.admin;

import java.time.Duration;
import java.util.List;

import io.canvass.kv.admin.ClusterAdmin;
import io.canvass.kv.admin.ClusterAlarms;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.ClusterProblems;
import io.canvass.kv.http.calls.ClusterProblems.Attempt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.replica.Replication;
import io.canvass.kv.replica.Replication.ClusterView;
import io.canvass.kv.replica.ReplicationException;
import io.canvass.kv.replica.ReplicationException.Reason;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.ClusterDescription;
import org.springframework.stereotype.Component;

/**
 * Sends admin requests to the leader, blocking the request's virtual thread. A failure becomes an HTTP error response that
 * states whether the membership may have changed.
 */
@Component
final class AdminCalls {
    /** If the leader takes longer than this, the node describes the cluster from its own state. */
    private static final Duration LOOK = Duration.ofSeconds(2);

    private final ClusterAdmin admin;
    private final Replication replication;
    private final KvProperties settings;
    private final ClusterAlarms alarms;

    AdminCalls(ClusterAdmin admin, ClusterAlarms alarms, Replication replication, KvProperties settings) {
        this.admin = admin;
        this.alarms = alarms;
        this.replication = replication;
        this.settings = settings;
    }

    ClusterView view() {
        return replication.view();
    }

    /** @throws ProblemException if the request is rejected or its outcome is unknown */
    AdminReply ask(AdminRequest request) {
        AdminReply reply;
        try {
            reply = admin.ask(request, settings.request().timeout());
        } catch (ReplicationException e) {
            throw ClusterProblems.of(Attempt.ADMIN, e).asException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ClusterProblems.of(Attempt.ADMIN, Reason.OUTCOME_UNKNOWN, "This node stopped while it waited for the result")
                    .asException();
        }
        if (reply.getRefusal() != AdminReply.Refusal.NONE) {
            throw refused(reply).asException();
        }
        return reply;
    }

    /** Returns the leader's view of the cluster, or this node's view as a fallback. */
    ClusterDescription describe() {
        try {
            return admin.describe(settings.request().timeout().compareTo(LOOK) < 0 ? settings.request().timeout() : LOOK);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Problem.of(ProblemType.DRAINING, "This node stopped while it waited for the leader. Ask another"
                    + " node.").asException();
        }
    }

    /**
     * Collects the alarms of all members.
     *
     * @param disarm whether to clear alarms whose cause has ended
     * @throws ProblemException 503 if the request was not sent
     */
    List<ClusterAlarms.Member> alarms(boolean disarm) {
        try {
            return alarms.ask(disarm);
        } catch (ReplicationException e) {
            throw ClusterProblems.of(Attempt.ADMIN, e).asException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            String why = "This node stopped while it waited for the other members";
            throw (disarm
                            ? Problem.of(ProblemType.OUTCOME_UNKNOWN, why + ". Send the request to another node.")
                                    .whenRepeated(Problem.Repeat.SAFE)
                            : Problem.of(ProblemType.DRAINING, why + ". Ask another node."))
                    .asException();
        }
    }

    private static Problem refused(AdminReply reply) {
        return switch (reply.getRefusal()) {
            case NOT_READY, NOT_LEADER, STOPPING, SUPERSEDED -> of(ProblemType.LEADER_NOT_READY, reply, "Retry after a second.");
            case OVERLOADED -> of(ProblemType.OVERLOADED, reply, "Retry after a second.");
            case INVALID -> of(ProblemType.INVALID_REQUEST, reply, "Correct the request.");
            case CHANGE_PENDING -> of(ProblemType.CHANGE_PENDING, reply, "Retry when that change is done.")
                    .withMembers(json -> {
                        json.writeObjectPropertyStart("pending");
                        json.writeNumberProperty("index", reply.getCluster().getConfigurationIndex());
                        json.writeEndObject();
                    });
            case WOULD_LOSE_QUORUM -> of(ProblemType.WOULD_LOSE_QUORUM, reply, "Restart the unavailable voters, or first"
                    + " remove those that are permanently lost. ?force=true skips this check, but cannot remove the last"
                    + " voter.");
            case ALREADY_A_MEMBER -> of(ProblemType.ALREADY_A_MEMBER, reply, "If the node came back with an empty disk,"
                    + " replace the member. Otherwise remove the member first.");
            case NOT_A_MEMBER -> of(ProblemType.MEMBER_NOT_FOUND, reply, "GET /v1/cluster/members lists the members.");
            case NOTHING_TO_DO -> of(ProblemType.NOTHING_TO_DO, reply, "");
            case TOO_FAR_BEHIND -> of(ProblemType.MEMBER_BEHIND, reply, "Wait until the member has caught up.");
            case DIRECTORY_UNKNOWN -> of(ProblemType.DIRECTORY_UNKNOWN, reply, "Start the node with an empty directory, or"
                    + " specify 'directoryId'.");
            case DIRECTORY_IN_USE -> of(ProblemType.DIRECTORY_IN_USE, reply, "Stop the node first, or add ?force=true to skip"
                    + " this check.");
            case NOT_A_VOTER -> of(ProblemType.NOT_A_VOTER, reply, "Promote the observer first, or name a voter.");
            case TRANSFER_FAILED -> of(ProblemType.TRANSFER_FAILED, reply, "Retry, or choose another voter.");
            case NOT_SAFE -> Problem.of(ProblemType.NOT_SAFE_TO_STOP, reply.getDetail() + ".");
            case TOO_MANY_MEMBERS -> of(ProblemType.TOO_MANY_MEMBERS, reply, "Remove a member first.");
            case NOT_SUPPORTED -> of(ProblemType.NOT_SUPPORTED, reply, "Upgrade all members first.");
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> ClusterProblems.of(Attempt.ADMIN, Reason.OUTCOME_UNKNOWN, reply.getDetail());
            case NONE -> throw new IllegalStateException("Expected a refusal, but the reply contains none");
        };
    }

    private static Problem of(ProblemType type, AdminReply reply, String advice) {
        return Problem.of(type, (reply.getDetail() + ". Nothing was changed. " + advice).strip());
    }
}
