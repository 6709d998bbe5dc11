package io.canvass.kv.node.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LivenessExitTest {
    private final List<String> exits = new ArrayList<>();
    private Optional<String> failure = Optional.empty();
    private final LivenessExit watch = new LivenessExit(() -> failure, exits::add);

    @Test
    void onlyAFailureThatLastsEndsTheProcess() {
        check(LivenessExit.FAILED_CHECKS - 1, Optional.of("a sync hangs"));
        check(100, Optional.empty());
        check(LivenessExit.FAILED_CHECKS - 1, Optional.of("halted"));
        assertThat(exits).isEmpty();
        check(1, Optional.of("halted"));
        assertThat(exits).containsExactly("halted");
    }

    private void check(int times, Optional<String> found) {
        failure = found;
        for (int i = 0; i < times; i++) {
            watch.check();
        }
    }
}
