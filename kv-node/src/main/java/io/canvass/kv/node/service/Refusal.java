package io.canvass.kv.node.service;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.replication.Replication.Staleness;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.MigratingException;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.RevisionInFutureException;
import io.canvass.kv.store.model.ViewLostException;

/** Why a request failed. It has no stack trace, because it does not indicate a bug. Immutable. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;
    private final String detail;
    private final Repeat repeat;
    private final String limit;
    private final transient Map<String, Object> facts;

    /** Except for {@link #OUTCOME_UNKNOWN}, this attempt of the request had no effect. */
    public enum Kind {
        INVALID,
        UNAUTHENTICATED,
        FORBIDDEN,
        KEY_TOO_LARGE,
        VALUE_TOO_LARGE,
        TRANSACTION_TOO_LARGE,
        PROTECTED_KEY,
        PROTECTED_RANGE,
        IDEMPOTENCY_IN_FLIGHT,
        IDEMPOTENCY_KEY_REUSED,
        /** The retry is too late. An earlier attempt may have been applied. */
        IDEMPOTENCY_EXPIRED,
        /** An earlier attempt ran at the fact {@code revision}, but its result is no longer stored. */
        RESULT_DISCARDED,
        /** The write must name a log time that the cluster has reached. */
        SINCE_UNKNOWN,
        /** The write belongs to a {@link Series}, and would run out of order. */
        EARLIER_LINE_FAILED,
        REVISION_COMPACTED,
        REVISION_IN_FUTURE,
        TOO_STALE,
        RATE_LIMITED,
        TOO_MANY_WATCHES,
        /** The new leases do not fit the heap of some member. */
        LEASE_BUDGET_EXCEEDED,
        OVERLOADED,
        /** The range is too large to count within the request's time. */
        COUNT_TIMED_OUT,
        NO_QUORUM,
        QUOTA_EXCEEDED,
        READ_ONLY,
        /** A migration is loading the store. */
        MIGRATING,
        DAMAGED,
        STARTING,
        DRAINING,
        /** The node cannot serve, so the client must wait on another. */
        OUT_OF_SERVICE,
        REMOVED,
        /** Some members are too old for this command. */
        UNSUPPORTED,
        /** Some members are too old for this change of the membership. */
        CHANGE_UNSUPPORTED,
        /** The write may have been applied, or may be applied later. */
        OUTCOME_UNKNOWN
    }

    private Refusal(Kind kind, String detail, Repeat repeat, String limit, Map<String, Object> facts) {
        super(detail, null, false, false);
        this.kind = kind;
        this.detail = detail;
        this.repeat = repeat;
        this.limit = limit;
        this.facts = facts;
    }

    /** @param detail what happened and what to do, in whole sentences */
    public static Refusal of(Kind kind, String detail) {
        return new Refusal(kind, detail, Repeat.SAFE, "", Map.of());
    }

    public static Refusal unknown(String detail, Repeat repeat) {
        return new Refusal(Kind.OUTCOME_UNKNOWN, detail, repeat, "", Map.of());
    }

    /** Translates any expected failure of this layer or of the layers below. Empty if the exception indicates a bug. */
    public static Optional<Refusal> from(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return Optional.ofNullable(switch (failure) {
            case Refusal refusal -> refusal;
            case DeniedException denied -> of(switch (denied.why()) {
                case UNAUTHENTICATED -> Kind.UNAUTHENTICATED;
                case FORBIDDEN -> Kind.FORBIDDEN;
                case BUSY -> Kind.OVERLOADED;
                case ISSUER_DOWN -> Kind.OUT_OF_SERVICE;
                case BEHIND -> Kind.STARTING;
            }, message);
            case DamagedStateException _ -> ClusterRefusals.of(ClusterRefusals.Attempt.READ, Reason.DAMAGED, message);
            case BusyStoreException _ ->
                of(Kind.OVERLOADED, message + " Nothing was done. Use another node, or retry after a second.")
                        .ofLimit(Budgets.STORE_READS, BusyStoreException.LIMIT);
            case ViewLostException _ -> of(Kind.STARTING, message + " Send the request again.");
            case MigratingException _ -> of(Kind.MIGRATING, message);
            case RevisionCompactedException compacted ->
                of(Kind.REVISION_COMPACTED, message).with("compactRevision", compacted.compactRevision());
            case RevisionInFutureException _ -> of(Kind.REVISION_IN_FUTURE,
                    message + " Use a revision from an earlier response, or wait for this one with min-revision.");
            default -> null;
        });
    }

    /** Returns a copy that names the exceeded limit and its value. */
    public Refusal ofLimit(String name, long value) {
        return with("limit", value).ofLimit(name);
    }

    Refusal ofLimit(String name) {
        return new Refusal(kind, detail, repeat, name, facts).with("property", name);
    }

    /** Returns a copy with one more fact. */
    public Refusal with(String name, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(facts);
        more.put(name, value);
        return new Refusal(kind, detail, repeat, limit, Collections.unmodifiableMap(more));
    }

    public Refusal withDetail(String other) {
        return new Refusal(kind, other, repeat, limit, facts);
    }

    public Kind kind() {
        return kind;
    }

    public String detail() {
        return detail;
    }

    /** Whether the same request can be sent again without being applied twice. */
    public Repeat repeat() {
        return repeat;
    }

    /** The name of the exceeded setting or budget, or empty. */
    public String limit() {
        return limit;
    }

    /** Details for programs, in order. A value is a {@link Long}, a {@link String} or a {@link Staleness}. */
    public Map<String, Object> facts() {
        return facts;
    }

    public boolean isDenial() {
        return kind == Kind.FORBIDDEN || kind == Kind.UNAUTHENTICATED;
    }
}
