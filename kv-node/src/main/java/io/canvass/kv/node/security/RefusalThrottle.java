package io.canvass.kv.node.security;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Limits the denials logged per second for each caller and address. The excess is only counted. Not thread-safe. */
final class RefusalThrottle {
    /** Maximum number of denials logged per second for each caller and address. */
    static final int MAX_PER_SECOND = 100;

    /** Maximum number of sources tracked in one second. Further sources share one counter. */
    static final int MAX_SOURCES = 1000;

    private static final long MILLIS = 1000;
    private static final Source OTHERS = new Source("others", "");

    private final Map<Source, Count> counts = new LinkedHashMap<>();
    private long second;

    private record Source(String caller, String remote) {}

    private static final class Count {
        private long all;
        private Call last;

        private Count(Call last) {
            this.last = last;
        }
    }

    /**
     * Denials that were not logged individually.
     *
     * @param last the most recent one
     * @param count positive
     */
    record Dropped(Call last, long count) {}

    /** Whether to log this denial. Call {@link #over} first to collect the previous second's dropped denials. */
    boolean admits(Call call) {
        Source source = new Source(call.caller().name(), call.remote());
        Source known = counts.containsKey(source) || counts.size() < MAX_SOURCES ? source : OTHERS;
        Count count = counts.computeIfAbsent(known, _ -> new Count(call));
        count.all++;
        count.last = call;
        return count.all <= MAX_PER_SECOND;
    }

    /** Returns and clears the dropped denials, if their second has ended. */
    List<Dropped> over(long nowMillis) {
        long now = Math.floorDiv(nowMillis, MILLIS);
        if (now == second) {
            return List.of();
        }
        second = now;
        List<Dropped> dropped = new ArrayList<>();
        for (Count count : counts.values()) {
            if (count.all > MAX_PER_SECOND) {
                dropped.add(new Dropped(count.last, count.all - MAX_PER_SECOND));
            }
        }
        counts.clear();
        return dropped;
    }
}
