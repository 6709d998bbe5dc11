package io.canvass.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;

/** Returns scripted values, then a constant or the highest allowed value, so that tests know every timer. Counts its calls. */
final class ScriptedRandom implements RandomGenerator {
    private final long usual;
    private final Deque<Long> script = new ArrayDeque<>();
    private int draws;

    ScriptedRandom(long usual) {
        this.usual = usual;
    }

    void next(long... values) {
        for (long value : values) {
            script.addLast(value);
        }
    }

    int draws() {
        return draws;
    }

    @Override
    public long nextLong(long bound) {
        draws++;
        long value = script.isEmpty() ? Math.min(usual, bound - 1) : script.removeFirst();
        if (value < 0 || value >= bound) {
            throw new IllegalStateException("Scripted value " + value + " is not below " + bound);
        }
        return value;
    }

    @Override
    public long nextLong() {
        throw new UnsupportedOperationException("The core draws bounded numbers only");
    }
}
