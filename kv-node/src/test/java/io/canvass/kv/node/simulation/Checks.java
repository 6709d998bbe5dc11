package io.canvass.kv.node.simulation;

import java.util.function.Supplier;

import io.canvass.raft.simulation.InvariantViolation;

final class Checks {
    private Checks() {}

    static void require(boolean holds, String guarantee, Supplier<String> otherwise) {
        if (!holds) {
            throw new InvariantViolation(guarantee, otherwise.get());
        }
    }
}
