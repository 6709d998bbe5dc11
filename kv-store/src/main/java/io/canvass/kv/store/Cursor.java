package io.canvass.kv.store;

import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/**
 * The store's only kind of iterator. It never leaves its span: without bounds, RocksDB would search past the span's end and step
 * over every tombstone there. Every move throws a {@link StoreException} if the read fails. Not thread-safe.
 */
final class Cursor implements AutoCloseable {
    /** The number of deleted rows after which a move consults its {@link Shortcuts}. */
    static final int LONG_RUN = 128;

    /** The known empty spans of the column family, and the applied index of the state that the cursor reads. */
    record Shortcuts(EmptySpans spans, long appliedIndex) {}

    private final RocksDB rocks;
    private final ColumnFamilyHandle family;
    private final ReadOptions unbounded;
    private final KeySpan span;
    private final @Nullable Shortcuts shortcuts;
    private final boolean stopsAtLongRun;
    private final Slice start;
    private final @Nullable Slice end;
    private final ReadOptions bounded;
    private final RocksIterator rows;
    private byte @Nullable [] key;

    Cursor(RocksDB rocks, ColumnFamilyHandle family, ReadOptions options, KeySpan span, @Nullable Shortcuts shortcuts) {
        this(rocks, family, options, span, shortcuts, shortcuts != null);
    }

    /** @param stopsAtLongRun without shortcuts, the cursor then becomes invalid, although rows may follow */
    Cursor(RocksDB rocks, ColumnFamilyHandle family, ReadOptions options, KeySpan span, @Nullable Shortcuts shortcuts, boolean stopsAtLongRun) {
        this.stopsAtLongRun = stopsAtLongRun;
        this.rocks = rocks;
        this.family = family;
        this.unbounded = options;
        this.span = span;
        this.shortcuts = shortcuts;
        start = new Slice(span.start().array());
        end = span.end().map(bytes -> new Slice(bytes.array())).orElse(null);
        bounded = new ReadOptions(options).setIterateLowerBound(start);
        if (end != null) {
            bounded.setIterateUpperBound(end);
        }
        if (stopsAtLongRun) {
            bounded.setMaxSkippableInternalKeys(LONG_RUN);
        }
        rows = rocks.newIterator(family, bounded);
    }

    void first() {
        seek(span.start().array());
    }

    /** Moves to the first row at or after {@code from}. */
    void seek(byte[] from) {
        key = null;
        if (!span.isEmpty() && span.endsAfter(from)) {
            rows.seek(from);
            if (!arrived()) {
                jumpForward(span.startingAt(from));
            }
        }
    }

    void next() {
        byte[] from = key();
        rows.next();
        if (!arrived()) {
            jumpForward(span.startingAt(KeySpan.after(from)));
        }
    }

    void last() {
        key = null;
        if (!span.isEmpty()) {
            rows.seekToLast();
            if (!arrived()) {
                jumpBackward(span);
            }
        }
    }

    /** Moves to the last row before {@code before}. */
    void lastBefore(byte[] before) {
        KeySpan rest = span.endingBefore(before);
        key = null;
        if (rest.isEmpty()) {
            return;
        }
        rows.seekForPrev(before);
        if (!arrived()) {
            jumpBackward(rest);
        } else if (key != null && !rest.endsAfter(key)) {
            previous();
        }
    }

    void previous() {
        byte[] before = key();
        rows.prev();
        if (!arrived()) {
            jumpBackward(span.endingBefore(before));
        }
    }

    boolean isValid() {
        return key != null;
    }

    byte[] key() {
        if (key == null) {
            throw new NoSuchElementException("The cursor is not at a row");
        }
        return key;
    }

    byte[] value() {
        return rows.value();
    }

    /** Copies as much of the value as fits, and returns its whole length. */
    int value(byte[] beginning) {
        return rows.value(beginning);
    }

    /** Returns false if RocksDB gave up the move at a long run of deleted rows, and a jump must finish it. */
    private boolean arrived() {
        key = rows.isValid() ? rows.key() : null;
        try {
            if (key == null) {
                rows.status();
            }
            return true;
        } catch (RocksDBException e) {
            if (stopsAtLongRun && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return shortcuts == null;
            }
            throw Database.cannotRead(e);
        }
    }

    private void jumpForward(KeySpan rest) {
        byte[] found = search(unknownParts(rest), Cursor::first);
        land(found, found == null ? rest : rest.endingBefore(found));
    }

    private void jumpBackward(KeySpan rest) {
        byte[] found = search(unknownParts(rest).reversed(), Cursor::last);
        land(found, found == null ? rest : rest.startingAt(KeySpan.after(found)));
    }

    private List<KeySpan> unknownParts(KeySpan rest) {
        return shortcuts == null ? List.of(rest) : shortcuts.spans().unknownParts(rest, shortcuts.appliedIndex());
    }

    private byte @Nullable [] search(List<KeySpan> parts, Consumer<Cursor> move) {
        for (KeySpan part : parts) {
            try (Cursor plain = new Cursor(rocks, family, unbounded, part, null)) {
                move.accept(plain);
                if (plain.isValid()) {
                    return plain.key();
                }
            }
        }
        return null;
    }

    private void land(byte @Nullable [] found, KeySpan passed) {
        if (shortcuts != null) {
            shortcuts.spans().foundEmpty(passed, shortcuts.appliedIndex());
        }
        if (found != null) {
            rows.seek(found);
            if (!arrived() || !Arrays.equals(key, found)) {
                throw new StoreException("The state store could not be read: a row was found once, but not again.");
            }
        }
    }

    @Override
    public void close() {
        rows.close();
        bounded.close();
        start.close();
        if (end != null) {
            end.close();
        }
    }
}
