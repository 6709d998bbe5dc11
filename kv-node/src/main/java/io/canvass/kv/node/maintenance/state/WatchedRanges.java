package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.WatchedRange;
import io.canvass.proto.kv.v1.WatchedResponse;
import io.canvass.raft.core.Bytes;

/** The ranges of keys that were recently watched on any node. Thread-safe. */
final class WatchedRanges {
    /** A range that stays watched is told again after this time. */
    static final Duration REFRESH = Duration.ofMinutes(5);
    /** A watcher may take an hour to return. What a node knows through another peer can be two refreshes old. */
    static final Duration MEMORY = Duration.ofHours(1).plus(REFRESH.multipliedBy(2));
    /** The store tells keys apart only by fewer bytes. */
    private static final int MAX_KEY_BYTES = 257;
    private static final long MAX_BYTES = 2 << 20;
    private static final int RANGE_BYTES = 20;

    private final LongSupplier millis;
    private final Map<KeySpan, Seen> lastWatched = new HashMap<>();
    /** Begins at random, so that a position from before a restart lies below or above all of this run. */
    private long position;

    /** @param toldMillis the value of {@code millis} when the range got its position */
    private record Seen(long millis, long toldMillis, long position) {}

    /** @param millis a monotonic clock */
    WatchedRanges(LongSupplier millis, RandomGenerator random) {
        this.position = random.nextLong(1, Long.MAX_VALUE / 2);
        this.millis = millis;
    }

    synchronized void addOwn(List<KeySpan> spans) {
        long now = millis.getAsLong();
        spans.forEach(span -> add(new KeySpan(span.start(), span.end(), 0), now));
        forgetOldest();
    }

    synchronized void addTold(WatchedResponse told) {
        long now = millis.getAsLong();
        for (WatchedRange range : told.getRangesList()) {
            Bytes start = Bytes.wrap(range.getStart().toByteArray());
            add(range.getEnd().isEmpty() ? KeySpan.from(start) : KeySpan.between(start, Bytes.wrap(range.getEnd().toByteArray())),
                    now - range.getUnwatchedMillis());
        }
        forgetOldest();
    }

    private void add(KeySpan span, long when) {
        if (!span.isEmpty() && span.start().size() <= MAX_KEY_BYTES && end(span).size() <= MAX_KEY_BYTES) {
            Seen before = lastWatched.get(span);
            lastWatched.put(span, before == null || when - before.toldMillis() >= REFRESH.toMillis()
                    ? new Seen(when, when, ++position)
                    : new Seen(Math.max(when, before.millis()), before.toldMillis(), before.position()));
        }
    }

    private void forgetOldest() {
        long oldest = millis.getAsLong() - MEMORY.toMillis();
        lastWatched.values().removeIf(seen -> seen.millis() < oldest);
        long bytes = 0;
        Comparator<Map.Entry<KeySpan, Seen>> byTime = Comparator.comparingLong(entry -> entry.getValue().millis());
        for (KeySpan span : lastWatched.entrySet().stream().sorted(byTime).map(Map.Entry::getKey).toList().reversed()) {
            bytes += RANGE_BYTES + span.start().size() + end(span).size();
            if (bytes > MAX_BYTES) {
                lastWatched.remove(span);
            }
        }
    }

    synchronized List<KeySpan> spans() {
        return List.copyOf(lastWatched.keySet());
    }

    /** Includes what peers have told, so that a node learns its own watchers' ranges again after a restart. */
    synchronized WatchedResponse tell(long after) {
        long now = millis.getAsLong();
        WatchedResponse.Builder told = WatchedResponse.newBuilder().setPosition(position);
        lastWatched.forEach((span, seen) -> {
            if (seen.position() > after || after > position) {
                told.addRanges(WatchedRange.newBuilder()
                        .setStart(ByteString.copyFrom(span.start().array()))
                        .setEnd(ByteString.copyFrom(end(span).array()))
                        .setUnwatchedMillis(now - seen.millis()));
            }
        });
        return told.build();
    }

    private static Bytes end(KeySpan span) {
        return span.end().orElse(Bytes.EMPTY);
    }
}
