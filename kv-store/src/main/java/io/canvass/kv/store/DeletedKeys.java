package io.canvass.kv.store;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.KeyState;
import io.canvass.raft.core.Bytes;

/**
 * Remembers the rows that recent deletions removed from {@code index}. With them, the index also tells which keys existed at a past
 * revision, and no values need to be read for that. Forgetting a deletion changes no result. Only the apply thread writes, and any
 * thread may read.
 */
final class DeletedKeys {
    static final long MAX_BYTES = 4 << 20;

    /** Estimated heap overhead per deletion. */
    private static final int ENTRY_BYTES = 128;
    private static final int MAX_GAPS = 128;
    private static final int GAP_KEY_BYTES = 256;
    private static final Comparator<Deletion> ORDER =
            Comparator.comparing(Deletion::key, Arrays::compareUnsigned).thenComparingLong(Deletion::revision);

    private final long maxBytes;
    private final Deque<Deletion> oldestFirst = new ArrayDeque<>();
    private long bytes;
    private volatile Known known = Known.after(Long.MAX_VALUE);

    /** @param state the key's last row in the index */
    @SuppressWarnings("ArrayRecordComponent") // Compared only by ORDER.
    record Deletion(byte[] key, KeyState state, long revision) {}

    /**
     * All deletions after a revision, except in the gaps. Deletions are added but never removed, so a reader may keep it.
     *
     * @param gaps where each revision's forgotten keys lie, so that deleting a large range does not slow down reads of the others
     */
    private record Known(long revision, NavigableSet<Deletion> deletions, NavigableMap<Long, Gap> gaps) {
        static Known after(long revision) {
            return new Known(revision, new ConcurrentSkipListSet<>(ORDER), new TreeMap<>());
        }
    }

    /** The beginnings of the lowest and the highest key. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Gap(byte[] first, byte[] last) {
        Gap with(Gap other) {
            return new Gap(Arrays.compareUnsigned(first, other.first) < 0 ? first : other.first,
                    Arrays.compareUnsigned(last, other.last) > 0 ? last : other.last);
        }

        boolean overlaps(KeySpan span) {
            return span.endsAfter(first) && Arrays.compareUnsigned(beginning(span.start().array()), last) <= 0;
        }
    }

    DeletedKeys(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    private static byte[] beginning(byte[] key) {
        return key.length <= GAP_KEY_BYTES ? key : Arrays.copyOf(key, GAP_KEY_BYTES);
    }

    /**
     * Call it for every batch, before any view can show the batch.
     *
     * @param deletions all deletions after {@code revision}, oldest first
     */
    void beforeWrite(long revision, List<Deletion> deletions) {
        if (known.revision() == Long.MAX_VALUE) {
            known = Known.after(revision);
        }
        for (Deletion deletion : deletions) {
            oldestFirst.add(deletion);
            bytes += ENTRY_BYTES + deletion.key().length;
        }
        if (bytes <= maxBytes) {
            known.deletions().addAll(deletions);
        } else {
            forgetOldest();
        }
    }

    /** In place of {@link #beforeWrite}, for a batch that changes keys without reporting its deletions. */
    void clear() {
        known = Known.after(Long.MAX_VALUE);
        oldestFirst.clear();
        bytes = 0;
    }

    private void forgetOldest() {
        long revision = known.revision();
        NavigableMap<Long, Gap> gaps = new TreeMap<>(known.gaps());
        while (bytes > maxBytes / 2) {
            Deletion oldest = oldestFirst.remove();
            bytes -= ENTRY_BYTES + oldest.key().length;
            byte[] key = beginning(oldest.key());
            gaps.merge(oldest.revision(), new Gap(key, key), Gap::with);
            if (gaps.size() > MAX_GAPS) {
                revision = gaps.pollFirstEntry().getKey();
            }
        }
        NavigableSet<Deletion> kept = new ConcurrentSkipListSet<>(ORDER);
        kept.addAll(oldestFirst);
        known = new Known(revision, kept, gaps);
    }

    /** A set that has all of the span's deletions after the revision, and others; empty if some are unknown. Take the view first. */
    Optional<NavigableSet<Deletion>> after(long revision, KeySpan span) {
        Known now = known;
        return revision >= now.revision() && now.gaps().tailMap(revision, false).values().stream().noneMatch(gap -> gap.overlaps(span))
                ? Optional.of(now.deletions())
                : Optional.empty();
    }

    /** The part of such a set that lies in the span. */
    static NavigableSet<Deletion> within(NavigableSet<Deletion> deletions, KeySpan span) {
        NavigableSet<Deletion> rest = deletions.tailSet(before(span.start()), true);
        return span.end().map(end -> rest.headSet(before(span.isEmpty() ? span.start() : end), false)).orElse(rest);
    }

    private static Deletion before(Bytes key) {
        return new Deletion(key.array(), KeyState.ABSENT, 0);
    }
}
