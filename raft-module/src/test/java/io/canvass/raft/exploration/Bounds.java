package io.canvass.raft.exploration;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Defines the model to explore, with a value for each {@link Bound}. */
final class Bounds {
    private static final int MAX_SPENT = 15;

    private final Map<Bound, Integer> values;
    /** The bits of each budget in the packed number. A budget takes only as many as its bound needs. */
    private final Map<Bound, Integer> masks = new EnumMap<>(Bound.class);

    private Bounds(Map<Bound, Integer> values) {
        this.values = values;
        int used = 0;
        for (Bound bound : Bound.SPENT) {
            int bits = Integer.SIZE - Integer.numberOfLeadingZeros(of(bound));
            masks.put(bound, ((1 << bits) - 1) << used);
            used += bits;
        }
        if (used > Integer.SIZE) {
            throw new IllegalArgumentException("The bounds are too large together. Lower one of them");
        }
    }

    static Bounds usual() {
        Map<Bound, Integer> values = new EnumMap<>(Bound.class);
        for (Bound bound : Bound.values()) {
            values.put(bound, bound.usual);
        }
        return new Bounds(values);
    }

    int of(Bound bound) {
        return values.getOrDefault(bound, bound.usual);
    }

    boolean has(Bound bound) {
        return of(bound) > 0;
    }

    Bounds with(Bound bound, int value) {
        for (Bound spent : Bound.SPENT) {
            if (spent == bound && value > MAX_SPENT) {
                throw new IllegalArgumentException(bound.option() + " takes a number up to " + MAX_SPENT + ", not "
                        + value);
            }
        }
        Map<Bound, Integer> changed = new EnumMap<>(values);
        changed.put(bound, value);
        return new Bounds(changed);
    }

    /** Parses alternating options and numbers, as on a command line. */
    static Bounds parse(List<String> words) {
        Bounds bounds = usual();
        for (int i = 0; i < words.size(); i += 2) {
            if (i + 1 == words.size()) {
                throw new IllegalArgumentException(words.get(i) + " takes a number");
            }
            bounds = bounds.with(named(words.get(i)), Integer.parseInt(words.get(i + 1)));
        }
        return bounds;
    }

    private static Bound named(String option) {
        for (Bound bound : Bound.values()) {
            if (bound.option().equals(option)) {
                return bound;
            }
        }
        throw new IllegalArgumentException("No such option: " + option);
    }

    /** The non-default values, as command-line options. */
    @Override
    public String toString() {
        List<String> words = new ArrayList<>();
        values.forEach((bound, value) -> {
            if (value != bound.usual) {
                words.add(bound.option() + " " + value);
            }
        });
        return String.join(" ", words);
    }

    // ---- remaining budgets, packed into one number

    int budget() {
        int budget = 0;
        for (Bound bound : Bound.SPENT) {
            budget |= of(bound) * Integer.lowestOneBit(maskOf(bound));
        }
        return budget;
    }

    boolean isLeft(int budget, Bound bound) {
        return (budget & maskOf(bound)) != 0;
    }

    int spend(int budget, Bound bound) {
        if (!isLeft(budget, bound)) {
            throw new IllegalStateException("Budget exhausted: " + bound);
        }
        return budget - Integer.lowestOneBit(maskOf(bound));
    }

    private int maskOf(Bound bound) {
        return masks.getOrDefault(bound, 0);
    }
}
