package io.canvass.kv.http.admin;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.proto.kv.v1.AdminReply;

/** Turns the leader's refusal of an admin request into an HTTP error response. */
final class AdminProblems {
    private AdminProblems() {}

    /** @throws ProblemException if the leader declined the request */
    static AdminReply requireAccepted(AdminReply reply) {
        if (reply.getRefusal() != AdminReply.Refusal.NONE) {
            throw refused(reply).asException();
        }
        return reply;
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
            case BACKUP_FAILED -> Problem.of(ProblemType.BACKUP_FAILED, ReportFields.sentence(reply.getDetail()));
            case NONE, OUTCOME_UNKNOWN, UNRECOGNIZED ->
                throw new IllegalStateException("Expected a definite refusal, but got " + reply.getRefusal());
        };
    }

    private static Problem of(ProblemType type, AdminReply reply, String advice) {
        return Problem.of(type, (reply.getDetail() + ". Nothing was changed. " + advice).strip());
    }
}
