package io.canvass.kv.node.cluster.membership;

import java.util.Optional;

/** Reports this node's membership status. Thread-safe and does no I/O. */
public interface Members {
    MemberState state();

    /** Empty until this node learns that a committed configuration has removed it. From then on, the result is always present. */
    default Optional<Removal> removed() {
        return state() instanceof MemberState.Removed(Removal removal) ? Optional.of(removal) : Optional.empty();
    }
}
