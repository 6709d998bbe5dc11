package io.canvass.kv.http.lease;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.proto.kv.v1.Refused;

/** Converts refused lease commands to HTTP error responses. */
final class LeaseProblems {
    private static final String CREATE_ANOTHER =
            " Nothing was done. Create a new lease with POST /v1/leases, and attach your keys and locks to it.";

    private LeaseProblems() {}

    static Problem of(Refused refused) {
        return switch (refused.getReason()) {
            case LEASE_NOT_FOUND -> Problem.of(ProblemType.LEASE_NOT_FOUND, refused.getDetail() + CREATE_ANOTHER);
            case TOO_MANY_LEASES -> Problem.of(ProblemType.TOO_MANY_LEASES,
                            "Too many leases. Nothing was done. Revoke unused leases, or attach several keys to one lease.")
                    .withMembers(json -> {
                        json.writeNumberProperty("limit", refused.getLimit());
                        json.writeNumberProperty("actual", refused.getActual());
                    });
            default -> throw new IllegalStateException("The store refused a lease command for an unexpected reason: "
                    + refused.getReason());
        };
    }

    static Problem notFound(long id) {
        return Problem.of(ProblemType.LEASE_NOT_FOUND, missing(id) + " Any attached keys and locks were deleted.");
    }

    static Problem notRenewed(long id) {
        return Problem.of(ProblemType.LEASE_NOT_FOUND, missing(id) + CREATE_ANOTHER);
    }

    private static String missing(long id) {
        return "There is no lease " + KvJson.lease(id) + ": it was never granted, was revoked, or has expired.";
    }
}
