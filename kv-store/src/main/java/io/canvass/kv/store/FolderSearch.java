package io.canvass.kv.store;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.UnaryOperator;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.raft.core.Bytes;
import org.rocksdb.ReadOptions;

/**
 * Finds the folders directly below a prefix, with their estimated bytes, in slices. Not thread-safe.
 *
 * <p>It first walks the index, and skips each folder in one step. That misses the folders whose keys are all deleted,
 * and those beyond the walk's limits. So it then probes the gaps between the folders, largest first: it looks at a
 * gap's first and last key, and halves the rest. A large folder is thus found among any number of other keys.
 */
final class FolderSearch {
    /** A folder with a longer name could not be a prefix in a URL. Its keys belong to the folder above it. */
    static final int MAX_NAME_BYTES = ApplyLimits.MAX_SHORT_KEY_BYTES;

    // Costs are in short keys of the index. A slice takes about as long as one of a SlicedWalk.
    private static final int SLICE_COST = 10_000;
    private static final int ESTIMATE_COST = 100;
    private static final int BYTES_PER_COST = 512;

    private final KeySpan span;
    private final byte[] separator;
    private final DiskBytes sizes;
    private final Budget budget;
    private final Map<Bytes, Long> folders = new LinkedHashMap<>();
    private final Queue<Gap> gaps = new PriorityQueue<>(Comparator.comparingLong(Gap::bytes).reversed());
    /** The keys after the last folder that the walk has found. */
    private KeySpan afterFolders;
    /** Empty when the walk has ended. */
    private Optional<KeySpan> unwalked;

    private long cost;

    private record Gap(KeySpan keys, long bytes) {}

    /** The limits that all searches of one request share. */
    static final class Budget {
        static final int MAX_FOLDERS = 10_000;
        static final int MAX_KEYS = 250_000;
        private static final int MAX_NAMES_BYTES = 1 << 20;
        private static final int MAX_SMALL_PROBES = 2 * MAX_FOLDERS;
        /** Evenly spread keys need a few hundred for each level of folders. */
        private static final int MAX_LARGE_PROBES = 5000;
        /** A folder of a hundredth of all bytes may be halved once before it is found. */
        private static final int LARGE_SHARE = 200;

        private final long largeBytes;
        private int folders;
        private long namesBytes;
        private long keys;
        private int smallProbes;
        private int largeProbes;

        Budget(long allBytes) {
            largeBytes = allBytes / LARGE_SHARE;
        }

        private boolean hasTooManyFolders() {
            return folders > MAX_FOLDERS || namesBytes > MAX_NAMES_BYTES;
        }

        private boolean allows(Gap gap) {
            return gap.bytes() >= largeBytes
                    ? ++largeProbes <= MAX_LARGE_PROBES
                    : !hasTooManyFolders() && ++smallProbes <= MAX_SMALL_PROBES;
        }

        /** Whether a search has reached a limit. */
        boolean isExceeded() {
            return hasTooManyFolders() || keys > MAX_KEYS
                    || smallProbes > MAX_SMALL_PROBES || largeProbes > MAX_LARGE_PROBES;
        }
    }

    FolderSearch(Bytes prefix, Bytes separator, DiskBytes sizes, Budget budget) {
        this.span = KeySpan.prefix(prefix);
        this.separator = separator.array();
        this.sizes = sizes;
        this.budget = budget;
        afterFolders = span;
        unwalked = Optional.of(span);
    }

    /** The estimated bytes of each folder so far. */
    Map<Bytes, Long> folders() {
        return folders;
    }

    /** Returns whether more slices follow. */
    boolean slice(Database database, ReadView view) {
        cost = 0;
        if (unwalked.isPresent()) {
            unwalked = walk(database, view, unwalked.get());
            if (unwalked.isEmpty()) {
                offer(database, afterFolders, 1);
            }
        }
        while (unwalked.isEmpty() && !gaps.isEmpty() && cost < SLICE_COST) {
            Gap gap = gaps.remove();
            if (budget.allows(gap)) {
                probe(database, view, gap.keys());
            }
        }
        return unwalked.isPresent() || !gaps.isEmpty();
    }

    /** Returns the keys for the next slice. */
    private Optional<KeySpan> walk(Database database, ReadView view, KeySpan rest) {
        try (Cursor keys = view.keys(rest)) {
            keys.first();
            while (keys.isValid() && cost < SLICE_COST && !budget.hasTooManyFolders()) {
                Optional<Bytes> folder = folderOf(keys.key());
                if (folder.isPresent()) {
                    add(database, view, folder.get());
                    offer(database, afterFolders.endingBefore(folder.get().array()), 1);
                    afterFolders = after(span, KeySpan.prefix(folder.get()));
                    keys.seek(afterFolders.start().array());
                } else {
                    int keyCost = 1 + keys.key().length / BYTES_PER_COST;
                    cost += keyCost;
                    budget.keys += keyCost;
                    if (budget.keys > Budget.MAX_KEYS) {
                        return Optional.empty();
                    }
                    keys.next();
                }
            }
            boolean goesOn = keys.isValid() && !budget.hasTooManyFolders();
            return goesOn ? Optional.of(rest.startingAt(keys.key())) : Optional.empty();
        }
    }

    private Optional<Bytes> folderOf(byte[] key) {
        for (int at = span.prefixBytes(); at + separator.length <= Math.min(key.length, MAX_NAME_BYTES); at++) {
            if (Arrays.equals(key, at, at + separator.length, separator, 0, separator.length)) {
                return Optional.of(Bytes.wrap(Arrays.copyOf(key, at + separator.length)));
            }
        }
        return Optional.empty();
    }

    private void add(Database database, ReadView view, Bytes folder) {
        if (!folders.containsKey(folder)) {
            folders.put(folder, sizes.ofFolder(database, view, folder));
            budget.folders++;
            budget.namesBytes += folder.size();
            cost += ESTIMATE_COST;
        }
    }

    private void offer(Database database, KeySpan keys, long minBytes) {
        long bytes = sizes.ofVersions(database, keys);
        cost += ESTIMATE_COST;
        if (bytes >= Math.max(1, minBytes)) {
            gaps.add(new Gap(keys, bytes));
        }
    }

    /** Only a gap without a live key is looked up in {@code versions}, whose blocks hold the values. */
    private void probe(Database database, ReadView view, KeySpan gap) {
        cost += ESTIMATE_COST;
        try (Cursor keys = view.keys(gap)) {
            if (divide(database, view, gap, keys, UnaryOperator.identity())) {
                return;
            }
        }
        try (ReadOptions once = new ReadOptions(view.options()).setFillCache(false);
                Cursor versions = database.cursor(database.versions(), once, KeyLayout.versionsOf(gap))) {
            boolean _ = divide(database, view, gap, versions, KeyLayout::keyOf);
        }
    }

    /** Returns false if the cursor has no row. */
    private boolean divide(Database database, ReadView view, KeySpan gap, Cursor rows, UnaryOperator<byte[]> keyOf) {
        rows.first();
        if (!rows.isValid()) {
            return false;
        }
        int known = folders.size();
        KeySpan first = take(database, view, keyOf.apply(rows.key()));
        rows.last();
        KeySpan last = take(database, view, keyOf.apply(rows.key()));
        // A folder is likely to have others beside it. Among plain keys, only a large one is worth the search.
        long minBytes = folders.size() > known && !budget.hasTooManyFolders() ? 1 : budget.largeBytes;
        offer(database, gap.endingBefore(first.start().array()), minBytes);
        offer(database, after(gap, last), minBytes);
        KeySpan inner = after(gap, first).endingBefore(last.start().array());
        if (!inner.isEmpty()) {
            byte[] middle = middle(inner.start().array(), last.start().array());
            offer(database, inner.endingBefore(middle), minBytes);
            offer(database, inner.startingAt(middle), minBytes);
        }
        return true;
    }

    /** Notes the key's folder, and returns the keys that then need no search. */
    private KeySpan take(Database database, ReadView view, byte[] key) {
        Optional<Bytes> folder = folderOf(key);
        folder.ifPresent(name -> add(database, view, name));
        return folder.map(KeySpan::prefix).orElseGet(() -> key.length < MAX_NAME_BYTES
                ? KeySpan.only(Bytes.wrap(key))
                : KeySpan.prefix(Bytes.wrap(Arrays.copyOf(key, MAX_NAME_BYTES))));
    }

    private static KeySpan after(KeySpan all, KeySpan part) {
        return part.end().map(end -> all.startingAt(end.array()))
                .orElseGet(() -> all.endingBefore(all.start().array()));
    }

    private static byte[] middle(byte[] low, byte[] high) {
        int length = Math.max(low.length, high.length);
        byte[] number = new BigInteger(1, Arrays.copyOf(low, length))
                .add(new BigInteger(1, Arrays.copyOf(high, length)))
                .shiftRight(1)
                .setBit(length * Byte.SIZE)
                .toByteArray();
        // The extra bit keeps the leading zeros.
        return Arrays.copyOfRange(number, 1, number.length);
    }
}
