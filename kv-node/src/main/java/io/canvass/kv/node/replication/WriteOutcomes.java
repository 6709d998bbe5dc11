package io.canvass.kv.node.replication;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

import io.canvass.kv.node.replication.ReplicationException.Reason;

/** Counts the outcomes of the writes that this node has received since startup. Thread-safe. */
public final class WriteOutcomes {
    private final LongAdder applied = new LongAdder();
    private final Map<Reason, LongAdder> failed = new ConcurrentHashMap<>();

    public WriteOutcomes() {}

    /** The counters by the name of their outcome: {@code APPLIED} or a {@link Reason}. */
    public static Map<String, ToDoubleFunction<WriteOutcomes>> counters() {
        Map<String, ToDoubleFunction<WriteOutcomes>> counters = new TreeMap<>();
        counters.put("APPLIED", WriteOutcomes::countApplied);
        for (Reason reason : Reason.values()) {
            counters.put(reason.name(), outcomes -> outcomes.count(reason));
        }
        return counters;
    }

    /** Includes writes whose precondition failed. */
    long countApplied() {
        return applied.sum();
    }

    public long countFailed() {
        return failed.values().stream().mapToLong(LongAdder::sum).sum();
    }

    long count(Reason reason) {
        return adder(reason).sum();
    }

    void applied() {
        applied.increment();
    }

    void failed(Reason reason) {
        adder(reason).increment();
    }

    private LongAdder adder(Reason reason) {
        return failed.computeIfAbsent(reason, _ -> new LongAdder());
    }
}
