package io.canvass.kv.node.service;

import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;

/** The state machine refused one of the commands of an operation that takes several. */
public final class RefusedCommand extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Refused refused;

    private RefusedCommand(Refused refused) {
        super(refused.getDetail(), null, false, false);
        this.refused = refused;
    }

    public static Result accepted(Result result) {
        if (result.hasRefused()) {
            throw new RefusedCommand(result.getRefused());
        }
        return result;
    }

    public Refused refused() {
        return refused;
    }
}
