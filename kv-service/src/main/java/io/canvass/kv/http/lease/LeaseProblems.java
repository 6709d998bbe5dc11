package io.canvass.kv.http.lease;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.proto.kv.v1.Refused;

/** Converts refused lease commands to HTTP error responses. */
final class LeaseProblems {
    private LeaseProblems() {}

    static Problem of(Refused refused) {
        return switch (refused.getReason()) {
            case LEASE_NOT_FOUND -> Problem.of(ProblemType.LEASE_NOT_FOUND, refused.getDetail()
                    + " Nothing was done. Create a new lease with POST /v1/leases, and attach your keys and locks to it.");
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
        return Problem.of(ProblemType.LEASE_NOT_FOUND, "There is no lease " + KvJson.lease(id)
                + ": it was never granted, was revoked, or has expired. Any attached keys and locks were deleted.");
    }
}
