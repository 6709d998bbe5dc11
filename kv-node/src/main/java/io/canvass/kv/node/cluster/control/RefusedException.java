package io.canvass.kv.node.cluster.control;

import io.canvass.proto.kv.v1.AdminReply.Refusal;

/** An admin request was refused. This is an expected outcome, so it has no stack trace. */
final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Refusal refusal;
    private final String detail;

    /** @param detail a sentence without a full stop */
    RefusedException(Refusal refusal, String detail) {
        super(detail, null, false, false);
        this.refusal = refusal;
        this.detail = detail;
    }

    Refusal refusal() {
        return refusal;
    }

    String detail() {
        return detail;
    }
}
