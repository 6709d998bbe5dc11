package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

import io.canvass.kv.store.CountTable.Counted;
import io.canvass.kv.store.KnownCounts.Known;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;

/**
 * Counts the keys of a span at one revision, in slices. The {@link CountTable} knows most of them, so one step is
 * usually enough. Otherwise these ways take turns, and the first to finish wins. Not thread-safe.
 *
 * <ol>
 *   <li>A client that lists in pages asks for spans with the same end and ever later starts. If such a count is
 *       {@linkplain KnownCounts known}, only the keys between the two starts are counted.
 *   <li>Add the blocks that the table knows at the revision, and walk the other keys.
 *   <li>Add the blocks that it knows at a later revision, and take off the keys that were {@linkplain AddedKeys added}
 *       between the two.
 * </ol>
 */
public final class KeyCount {
    private static final KeySpan NON_EMPTY_KEYS = KeySpan.from(Bytes.wrap(new byte[1]));

    private final PinnedView view;
    private final KeySpan span;
    private final long revision;
    private final RequiredPermission need;
    private final Deque<Supplier<Optional<Way>>> untried = new ArrayDeque<>();
    private final Deque<Way> ways = new ArrayDeque<>();
    private long atLeast;

    /** The count is {@code known} plus {@code sign} times the keys of the walks, less the added keys. */
    private record Way(long known, int sign, List<SlicedWalk> walks, Optional<AddedKeys> added) {
        /** Returns whether the count is known. It stops at the first slice that leaves its part unfinished. */
        boolean advance() {
            for (SlicedWalk walk : walks) {
                if (!walk.isDone()) {
                    walk.scan(() -> true);
                }
                if (!walk.isDone()) {
                    return false;
                }
            }
            added.ifPresent(AddedKeys::scan);
            return added.map(AddedKeys::isDone).orElse(true);
        }

        long count() {
            long walked = walks.stream().mapToLong(SlicedWalk::visited).sum();
            return known + sign * (walked - added.map(AddedKeys::added).orElse(0L));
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
        untried.add(() -> view.counts().atOrBefore(span, revision)
                .filter(_ -> !span.isEmpty())
                .map(before -> direct(before.count(), -1, KeySpan.between(before.start(), span.start()))));
        Optional<Known> after = view.counts().after(span, revision);
        long rest = after.map(Known::count).orElse(0L);
        KeySpan unknown = after.map(known -> KeySpan.between(span.start(), known.start())).orElse(span);
        untried.add(() -> Optional.of(direct(rest, 1, unknown)));
        untried.add(() -> rewound(rest, unknown));
    }

    private Way direct(long known, int sign, KeySpan keys) {
        return view.countTable().within(keys, view.state(), revision, revision)
                .map(blocks -> new Way(known + sign * blocks.keys(), sign, ends(keys, blocks), Optional.empty()))
                .orElseGet(() -> new Way(known, sign, List.of(walk(keys)), Optional.empty()));
    }

    /** Empty if the blocks have fewer keys than the feed has revisions to read. */
    private Optional<Way> rewound(long known, KeySpan keys) {
        return view.countTable().within(keys, view.state(), revision, view.revision())
                .filter(blocks -> blocks.revision() > revision && blocks.revision() - revision < blocks.keys())
                .map(blocks -> new Way(known + blocks.keys(), 1, ends(keys, blocks),
                        Optional.of(new AddedKeys(view, blocks.span(), revision, blocks.revision(), need))));
    }

    private List<SlicedWalk> ends(KeySpan keys, Counted blocks) {
        SlicedWalk first = walk(keys.endingBefore(blocks.span().start().array()));
        return blocks.span().end()
                .map(end -> List.of(first, walk(keys.startingAt(end.array()))))
                .orElse(List.of(first));
    }

    /** The caller needs the right for its own span only, because the result says nothing about other keys. */
    private SlicedWalk walk(KeySpan keys) {
        return new SlicedWalk(view, keys, revision, Order.ASCENDING, need);
    }

    /** Gives one way its turn, and returns the count if it is then known. */
    public OptionalLong step() {
        if (revision == view.revision() && span.covers(NON_EMPTY_KEYS)) {
            return OptionalLong.of(view.state().keyCount());
        }
        Way way = next();
        if (way.advance()) {
            view.counts().add(span, revision, way.count());
            return OptionalLong.of(way.count());
        }
        if (way.sign() > 0 && way.added().isEmpty()) {
            atLeast = way.count();
        }
        ways.add(way);
        return OptionalLong.empty();
    }

    private Way next() {
        while (!untried.isEmpty()) {
            Optional<Way> way = untried.remove().get();
            if (way.isPresent()) {
                return way.get();
            }
        }
        return ways.remove();
    }

    public long revision() {
        return revision;
    }

    /** A lower bound, from the steps so far. */
    public long atLeast() {
        return atLeast;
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
