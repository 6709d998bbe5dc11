package io.canvass.kv.node.cluster.membership;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Holds this node's membership status, which discovery and then the running node supply. Thread-safe. */
final class MembershipStatus implements Members {
    private volatile Supplier<MemberState> state = () -> new MemberState.Forming(Map.of());
    private volatile Optional<Removal> removal = Optional.empty();
    private volatile Optional<String> outside = Optional.empty();

    @Override
    public MemberState state() {
        return removal.<MemberState>map(MemberState.Removed::new)
                .or(() -> outside.map(MemberState.Outside::new))
                .orElseGet(state);
    }

    /** @param now supplies the current status */
    void begun(Supplier<MemberState> now) {
        state = now;
    }

    /** Permanently overrides any other status. */
    void removed(Removal why) {
        removal = Optional.of(why);
    }

    /** @param why a sentence without a full stop */
    void outside(String why) {
        outside = Optional.of(why);
    }
}
