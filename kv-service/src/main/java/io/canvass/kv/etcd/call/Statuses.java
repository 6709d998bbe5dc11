package io.canvass.kv.etcd.call;

import io.canvass.kv.node.service.Refusal;
import io.grpc.Status;

/** Translates the service layer's refusals into etcd's errors, and gRPC's codes into HTTP's. */
public final class Statuses {
    private Statuses() {}

    /** A refusal that etcd lacks keeps its own explanation. */
    static Status of(Refusal refusal) {
        return switch (refusal.kind()) {
            case INVALID, KEY_TOO_LARGE -> own(Status.INVALID_ARGUMENT, refusal);
            case UNAUTHENTICATED -> EtcdError.INVALID_TOKEN.status();
            case FORBIDDEN -> EtcdError.PERMISSION_DENIED.status();
            case VALUE_TOO_LARGE -> EtcdError.REQUEST_TOO_LARGE.status();
            case TRANSACTION_TOO_LARGE ->
                (refusal.limit().equals("kv.txn.max-ops") ? EtcdError.TOO_MANY_OPERATIONS : EtcdError.REQUEST_TOO_LARGE).status();
            case REVISION_COMPACTED -> EtcdError.COMPACTED.status();
            case REVISION_IN_FUTURE -> EtcdError.FUTURE_REVISION.status();
            case RATE_LIMITED, TOO_MANY_WATCHES, OVERLOADED -> EtcdError.TOO_MANY_REQUESTS.status();
            case LEASE_BUDGET_EXCEEDED -> own(Status.RESOURCE_EXHAUSTED, refusal);
            case TOO_STALE, COUNT_TIMED_OUT, OUTCOME_UNKNOWN -> EtcdError.TIMED_OUT.status();
            case NO_QUORUM, STARTING -> EtcdError.NO_LEADER.status();
            case QUOTA_EXCEEDED, READ_ONLY -> EtcdError.NO_SPACE.status();
            case DAMAGED -> EtcdError.CORRUPT.status();
            case DRAINING, OUT_OF_SERVICE, REMOVED -> EtcdError.STOPPED.status();
            case MIGRATING, PROTECTED_KEY, PROTECTED_RANGE, UNSUPPORTED, CHANGE_UNSUPPORTED, IDEMPOTENCY_IN_FLIGHT, IDEMPOTENCY_KEY_REUSED,
                    IDEMPOTENCY_EXPIRED, RESULT_DISCARDED, SINCE_UNKNOWN, EARLIER_LINE_FAILED ->
                own(Status.FAILED_PRECONDITION, refusal);
        };
    }

    private static Status own(Status code, Refusal refusal) {
        return code.withDescription("canvass: " + refusal.detail());
    }

    /** The status of the JSON gateway, which the audit log also shows. */
    public static int http(Status.Code code) {
        return switch (code) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }
}
