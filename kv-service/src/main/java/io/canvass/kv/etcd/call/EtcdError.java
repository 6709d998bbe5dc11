package io.canvass.kv.etcd.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** etcd's own errors. Clients compare the texts, so nothing may be added to them. */
public enum EtcdError {
    EMPTY_KEY(Status.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Status.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Status.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Status.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(Status.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Status.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT_OPTION(Status.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(Status.INVALID_ARGUMENT, "request is too large"),
    NO_USER(Status.INVALID_ARGUMENT, "user name is empty"),
    AUTHENTICATION_FAILED(Status.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    NO_ROLE(Status.INVALID_ARGUMENT, "role name is empty"),
    NO_PERMISSION(Status.INVALID_ARGUMENT, "permission not given"),
    INVALID_AUTH_CHANGE(Status.INVALID_ARGUMENT, "invalid auth management"),
    LEASE_NOT_FOUND(Status.NOT_FOUND, "requested lease not found"),
    PERMISSION_DENIED(Status.PERMISSION_DENIED, "permission denied"),
    NO_SPACE(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(Status.RESOURCE_EXHAUSTED, "too many requests"),
    LEASE_EXISTS(Status.FAILED_PRECONDITION, "lease already exists"),
    AUTHENTICATION_OFF(Status.FAILED_PRECONDITION, "authentication is not enabled"),
    USER_EXISTS(Status.FAILED_PRECONDITION, "user name already exists"),
    USER_NOT_FOUND(Status.FAILED_PRECONDITION, "user name not found"),
    ROLE_EXISTS(Status.FAILED_PRECONDITION, "role name already exists"),
    ROLE_NOT_FOUND(Status.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(Status.FAILED_PRECONDITION, "role is not granted to the user"),
    PERMISSION_NOT_GRANTED(Status.FAILED_PRECONDITION, "permission is not granted to the role"),
    NO_ROOT_USER(Status.FAILED_PRECONDITION, "root user does not exist"),
    NO_ROOT_ROLE(Status.FAILED_PRECONDITION, "root user does not have root role"),
    BAD_TRANSFEREE(Status.FAILED_PRECONDITION, "bad leader transferee"),
    COMPACTED(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    TTL_TOO_LARGE(Status.OUT_OF_RANGE, "too large lease TTL"),
    NO_LEADER(Status.UNAVAILABLE, "no leader"),
    LEADER_CHANGED(Status.UNAVAILABLE, "leader changed"),
    STOPPED(Status.UNAVAILABLE, "server stopped"),
    /** A write may have been applied. */
    TIMED_OUT(Status.UNAVAILABLE, "request timed out"),
    CORRUPT(Status.DATA_LOSS, "corrupt cluster"),
    INVALID_TOKEN(Status.UNAUTHENTICATED, "invalid auth token");

    @SuppressWarnings("ImmutableEnumChecker") // A Status without a cause is immutable.
    private final Status status;

    EtcdError(Status code, String text) {
        status = code.withDescription("etcdserver: " + text);
    }

    public Status status() {
        return status;
    }

    /** The same status for the client. The node counts and logs the limit. */
    public Status ofLimit(String limit) {
        return status.withCause(new LimitReached(limit));
    }

    public StatusRuntimeException exception() {
        return status.asRuntimeException();
    }
}
