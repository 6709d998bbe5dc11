package io.canvass.kv.etcd.call;

import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Translates the state machine's refusals into etcd's errors. A limit that etcd lacks keeps its own explanation. */
public final class StoreRefusals {
    private StoreRefusals() {}

    /** @throws StatusRuntimeException if the command was refused */
    public static Result accepted(Result result) {
        if (result.hasRefused()) {
            throw of(result.getRefused());
        }
        return result;
    }

    public static StatusRuntimeException of(Refused refused) {
        return switch (refused.getReason()) {
            case KEY_NOT_FOUND -> EtcdError.KEY_NOT_FOUND.exception();
            case DUPLICATE_KEY -> EtcdError.DUPLICATE_KEY.exception();
            case LEASE_NOT_FOUND -> EtcdError.LEASE_NOT_FOUND.exception();
            case LEASE_EXISTS -> EtcdError.LEASE_EXISTS.exception();
            case REVISION_COMPACTED -> EtcdError.COMPACTED.exception();
            case REVISION_IN_FUTURE -> EtcdError.FUTURE_REVISION.exception();
            case PRINCIPAL_EXISTS -> EtcdError.USER_EXISTS.exception();
            case PRINCIPAL_NOT_FOUND -> EtcdError.USER_NOT_FOUND.exception();
            case ROLE_EXISTS -> EtcdError.ROLE_EXISTS.exception();
            case ROLE_NOT_FOUND -> EtcdError.ROLE_NOT_FOUND.exception();
            case ROLE_NOT_GRANTED -> EtcdError.ROLE_NOT_GRANTED.exception();
            case PERMISSION_NOT_GRANTED -> EtcdError.PERMISSION_NOT_GRANTED.exception();
            case NO_ROOT_USER -> EtcdError.NO_ROOT_USER.exception();
            case NO_ROOT_ROLE -> EtcdError.NO_ROOT_ROLE.exception();
            case FORBIDDEN -> EtcdError.PERMISSION_DENIED.exception();
            case INVALID -> own(Status.INVALID_ARGUMENT, refused.getDetail());
            case TOO_MANY_KEYS -> tooLarge("deleted keys", refused);
            case RESULT_TOO_LARGE -> tooLarge("transaction result", refused);
            case SCAN_TOO_LARGE -> tooLarge("transaction reads", refused);
            case TOO_MANY_LEASES -> own(Status.RESOURCE_EXHAUSTED.withCause(new LimitReached("leases")), refused.getDetail());
            case TOO_MANY_REPORTS -> own(Status.RESOURCE_EXHAUSTED.withCause(new LimitReached("reports")), refused.getDetail());
            default -> own(Status.FAILED_PRECONDITION, refused.getDetail());
        };
    }

    private static StatusRuntimeException tooLarge(String limit, Refused refused) {
        return own(Status.INVALID_ARGUMENT.withCause(new LimitReached(limit)), refused.getDetail() + " The limit is " + refused.getLimit() + ".");
    }

    private static StatusRuntimeException own(Status code, String detail) {
        return code.withDescription("canvass: " + detail + " Nothing was changed.").asRuntimeException();
    }
}
