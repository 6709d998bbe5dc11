package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.store.KnownCounts.Known;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;

/**
 * Counts the keys of a span at one revision, in slices. Not thread-safe.
 *
 * <p>A client that lists in pages asks for spans with the same end and ever later starts. If such a count is {@linkplain
 * KnownCounts known}, only the keys between the two starts are visited, so a whole list takes linear time on every node. The
 * known start may also be far away. Counting from it and counting forward therefore take turns, and the first to finish wins.
 */
public final class KeyCount {
    private static final KeySpan NON_EMPTY_KEYS = KeySpan.from(Bytes.wrap(new byte[1]));

    private final PinnedView view;
    private final KeySpan span;
    private final long revision;
    private final RequiredPermission need;
    private final Way forward;
    private final Deque<Way> ways = new ArrayDeque<>();

    /** The count is {@code known} plus {@code sign} times the keys of the walk. */
    private record Way(long known, int sign, SlicedWalk walk) {
        long count() {
            return known + sign * walk.visited();
        }
    }

    /** @param asked as in {@link PinnedView#readable} */
    public KeyCount(PinnedView view, KeySpan span, OptionalLong asked) {
        this.view = view;
        this.span = span;
        // A delete returns the number of keys, so permission to delete also allows counting.
        need = new RequiredPermission(List.of(Right.READ, Right.WRITE), span, false);
        view.guard().require(need);
        revision = view.readable(asked);
        view.counts().atOrBefore(span, revision)
                .filter(_ -> !span.isEmpty())
                .ifPresent(before -> ways.add(new Way(before.count(), -1, walk(KeySpan.between(before.start(), span.start())))));
        Optional<Known> after = view.counts().after(span, revision);
        forward = new Way(after.map(Known::count).orElse(0L), 1,
                walk(after.map(known -> KeySpan.between(span.start(), known.start())).orElse(span)));
        ways.add(forward);
    }

    /** The caller needs the right for its own span only, because the result says nothing about other keys. */
    private SlicedWalk walk(KeySpan keys) {
        return new SlicedWalk(view, keys, revision, Order.ASCENDING, need);
    }

    /** Visits one slice, and returns the count if it is then known. */
    public OptionalLong step() {
        if (revision == view.revision() && span.covers(NON_EMPTY_KEYS)) {
            return OptionalLong.of(view.state().keyCount());
        }
        Way way = ways.remove();
        way.walk().scan(() -> true);
        if (!way.walk().isDone()) {
            ways.add(way);
            return OptionalLong.empty();
        }
        view.counts().add(span, revision, way.count());
        return OptionalLong.of(way.count());
    }

    public long revision() {
        return revision;
    }

    /** A lower bound, from the steps so far. */
    public long atLeast() {
        return forward.count();
    }

    /** Takes all remaining steps. */
    public long get() {
        OptionalLong count = step();
        while (count.isEmpty()) {
            count = step();
        }
        return count.getAsLong();
    }
}
