package io.canvass.kv.store;

import io.canvass.proto.kv.v1.Refused;

/** Builds the results of refused commands. */
final class CommandRefusals {
    private CommandRefusals() {}

    static Refused invalid(String detail) {
        return of(Refused.Reason.INVALID, detail).build();
    }

    static Refused bound(Refused.Reason reason, long limit, long actual, String detail) {
        return of(reason, detail).setLimit(limit).setActual(actual).build();
    }

    static Refused inFuture(long revision, long asked) {
        return bound(Refused.Reason.REVISION_IN_FUTURE, revision, asked, "The store has not reached that revision.");
    }

    static Refused compacted(long compactRevision, long asked) {
        return bound(Refused.Reason.REVISION_COMPACTED, compactRevision, asked, "That revision has been compacted.");
    }

    static Refused.Builder of(Refused.Reason reason, String detail) {
        return Refused.newBuilder().setReason(reason).setDetail(detail);
    }
}
