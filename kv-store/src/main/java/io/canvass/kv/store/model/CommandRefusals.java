package io.canvass.kv.store.model;

import io.canvass.proto.kv.v1.Refused;

/** Builds the results of refused commands. */
public final class CommandRefusals {
    private CommandRefusals() {}

    static Refused invalid(String detail) {
        return of(Refused.Reason.INVALID, detail).build();
    }

    public static Refused bound(Refused.Reason reason, long limit, long actual, String detail) {
        return of(reason, detail).setLimit(limit).setActual(actual).build();
    }

    public static Refused inFuture(long revision, long asked) {
        return bound(Refused.Reason.REVISION_IN_FUTURE, revision, asked, "The store has not reached that revision.");
    }

    public static Refused compacted(long compactRevision, long asked) {
        return bound(Refused.Reason.REVISION_COMPACTED, compactRevision, asked, "That revision has been compacted.");
    }

    public static Refused.Builder of(Refused.Reason reason, String detail) {
        return Refused.newBuilder().setReason(reason).setDetail(detail);
    }
}
