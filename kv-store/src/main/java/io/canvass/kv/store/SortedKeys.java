package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

import io.canvass.kv.store.model.KeyState;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Range;
import io.canvass.raft.core.Bytes;

/**
 * Finds the first keys of a range in the order of {@link RangeSelection}, for ranges whose entries do not fit on the heap. It
 * keeps a key and two numbers for each entry, and no values. Not thread-safe.
 *
 * <p>Values are sorted in rounds. A round ranks each value by the place where it differs from a random pivot, and by its next
 * bytes. Values that tie get another round, so long common prefixes cost nothing, and few rounds are expected.
 */
final class SortedKeys {
    /** Estimated heap overhead per key, in bytes. */
    static final int ENTRY_BYTES = 64;

    private static final int MIN_BATCH = 64;
    private static final int SLICE_VALUES = 2000;
    private static final long SLICE_BYTES = 8 << 20;
    private static final int RANKED_BYTES = 3;
    /** A byte, or the end of the value. */
    private static final int BITS_PER_BYTE = 9;

    private final PinnedView view;
    private final Range range;
    private final RequiredPermission need;
    private final long wanted;
    private final Comparator<Ranked> order;
    private final List<Ranked> keys = new ArrayList<>();

    static final class Ranked {
        private final byte[] key;
        private final long modRevision;
        private long rank;

        private Ranked(byte[] key, long modRevision, long rank) {
            this.key = key;
            this.modRevision = modRevision;
            this.rank = rank;
        }

        StoredValue entry(Database database, ReadView state) {
            return Reads.version(database, state.options(), Bytes.wrap(key), modRevision);
        }
    }

    /** @param wanted the number of keys to find */
    SortedKeys(PinnedView view, Range range, RequiredPermission need, long wanted) {
        this.view = view;
        this.range = range;
        this.need = need;
        this.wanted = wanted;
        Comparator<Ranked> byRank = Comparator.comparingLong(ranked -> ranked.rank);
        order = (range.getDescending() ? byRank.reversed() : byRank).thenComparing(ranked -> ranked.key, Arrays::compareUnsigned);
    }

    /** The most keys that are kept at once. */
    static long capacity(long wanted) {
        return wanted + Math.max(wanted, MIN_BATCH);
    }

    /** Returns false if {@link #trim} must be called before the next key. */
    boolean add(byte[] key, KeyState state) {
        keys.add(new Ranked(key, state.modRevision(), switch (range.getOrder()) {
            case VERSION -> state.version();
            case CREATE_REVISION -> state.createRevision();
            case MOD_REVISION -> state.modRevision();
            case VALUE -> 0;
            case KEY, UNRECOGNIZED -> throw new IllegalArgumentException("Cannot sort by " + range.getOrder());
        }));
        return !isFull();
    }

    boolean isFull() {
        return keys.size() >= capacity(wanted);
    }

    /** Sorts the keys so far, and drops all but the wanted ones. Do not call it inside a slice. */
    List<Ranked> trim() {
        if (range.getOrder() == Range.Order.VALUE) {
            sortByValue();
        } else {
            keys.sort(order);
        }
        keys.subList((int) Math.min(wanted, keys.size()), keys.size()).clear();
        return keys;
    }

    /** Keys from {@code from} to {@code to}, exclusive, whose values are not in order yet. */
    private record Tie(int from, int to) {}

    private void sortByValue() {
        Deque<Tie> ties = new ArrayDeque<>(List.of(new Tie(0, keys.size())));
        while (!ties.isEmpty()) {
            Tie tie = ties.pop();
            if (tie.to() - tie.from() < 2 || tie.from() >= wanted) {
                continue;
            }
            rankByValue(tie);
            keys.subList(tie.from(), tie.to()).sort(order);
            int from = tie.from();
            for (int to = from + 1; to <= tie.to(); to++) {
                if (to == tie.to() || keys.get(to).rank != keys.get(from).rank) {
                    if (to - from > 1 && keys.get(from).rank != 0) {
                        ties.push(new Tie(from, to));
                    }
                    from = to;
                }
            }
        }
    }

    private void rankByValue(Tie tie) {
        // The state's hash scatters the pivots, so that no order of the values takes quadratic time.
        long scattered = HashChain.raise(HashChain.raise(view.state().stateHash(), tie.from()), tie.to());
        Ranked pivot = keys.get(tie.from() + Math.floorMod(scattered, tie.to() - tie.from()));
        int next = tie.from();
        while (next < tie.to()) {
            int from = next;
            view.guard().giveWay();
            next = view.guard().scan(() -> view.read(need, (database, state) -> {
                byte[] pivotValue = pivot.entry(database, state).value().array();
                long bytes = 0;
                int at = from;
                for (; at < Math.min(tie.to(), from + SLICE_VALUES) && bytes < SLICE_BYTES; at++) {
                    byte[] value = keys.get(at).entry(database, state).value().array();
                    keys.get(at).rank = rank(value, pivotValue);
                    bytes += value.length;
                }
                return at;
            }));
        }
    }

    /** A value with a lower rank sorts first. Only the pivot's value has the rank 0. */
    private static long rank(byte[] value, byte[] pivot) {
        int common = Arrays.mismatch(value, pivot);
        if (common < 0) {
            return 0;
        }
        // The more a value has in common with the pivot, the closer it sorts to it.
        long distance = (long) Integer.MAX_VALUE - common;
        long rank = byteAt(value, common) < byteAt(pivot, common) ? -distance : distance;
        for (int at = common; at < common + RANKED_BYTES; at++) {
            rank = (rank << BITS_PER_BYTE) + byteAt(value, at);
        }
        return rank;
    }

    private static int byteAt(byte[] value, int at) {
        return at < value.length ? Byte.toUnsignedInt(value[at]) + 1 : 0;
    }
}
