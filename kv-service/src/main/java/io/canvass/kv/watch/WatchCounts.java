package io.canvass.kv.watch;

import java.util.concurrent.atomic.LongAdder;

/** Counters for watch metrics. Thread-safe. */
final class WatchCounts {
    private final LongAdder events = new LongAdder();
    private final LongAdder lagging = new LongAdder();
    private final LongAdder compacted = new LongAdder();
    private final LongAdder goodbyes = new LongAdder();
    private final LongAdder refused = new LongAdder();

    WatchCounts() {}

    void event() {
        events.increment();
    }

    void overflowed() {
        lagging.increment();
    }

    void refused() {
        refused.increment();
    }

    void ended(WatchEnd end) {
        switch (end) {
            // Already counted when the buffer overflowed, because a stalled stream may never reach this code.
            case WatchEnd.Lagging lag -> {}
            case WatchEnd.Compacted gap -> compacted.increment();
            case WatchEnd.Goodbye goodbye -> goodbyes.increment();
        }
    }

    /** Revisions delivered, summed over all streams. */
    long events() {
        return events.sum();
    }

    /** Streams that were read too slowly. */
    long laggingEnds() {
        return lagging.sum();
    }

    /** Streams that ended because their next revision was compacted. */
    long compactedEnds() {
        return compacted.sum();
    }

    /** Streams that ended because the node stopped or could not read its state. */
    long goodbyeEnds() {
        return goodbyes.sum();
    }

    /** Watches and waits rejected because too many were open. */
    long refusals() {
        return refused.sum();
    }
}
