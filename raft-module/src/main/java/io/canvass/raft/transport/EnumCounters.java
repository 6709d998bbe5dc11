package io.canvass.raft.transport;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** One increasing counter per enum constant. Thread-safe. */
final class EnumCounters<E extends Enum<E>> {
    private final EnumMap<E, LongAdder> counters;

    EnumCounters(Class<E> reasons) {
        counters = new EnumMap<>(reasons);
        for (E reason : reasons.getEnumConstants()) {
            counters.put(reason, new LongAdder());
        }
    }

    void count(E reason) {
        adder(reason).increment();
    }

    /** All counts, including zeros, keyed by the constant's lower-case name. */
    Map<String, Long> snapshot() {
        Map<String, Long> snapshot = new LinkedHashMap<>();
        counters.forEach((reason, adder) -> snapshot.put(reason.name().toLowerCase(Locale.ROOT), adder.sum()));
        return snapshot;
    }

    private LongAdder adder(E reason) {
        LongAdder adder = counters.get(reason);
        if (adder == null) {
            throw new IllegalStateException("No counter for " + reason);
        }
        return adder;
    }
}
