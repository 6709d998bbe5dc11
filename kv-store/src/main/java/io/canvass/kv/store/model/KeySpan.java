package io.canvass.kv.store.model;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;

import io.canvass.raft.core.Bytes;

/**
 * A half-open range of keys, compared as unsigned bytes. It is empty unless the end is after the start.
 *
 * @param end empty for no upper bound
 * @param prefixBytes the length of the requested prefix; folder separators are searched for after it
 */
public record KeySpan(Bytes start, Optional<Bytes> end, int prefixBytes) {
    public static final KeySpan ALL = from(Bytes.EMPTY);

    public KeySpan {
        if (prefixBytes < 0 || prefixBytes > start.size()) {
            throw new IllegalArgumentException("The prefix length must be from 0 to " + start.size()
                    + " (the length of the start key), but is "
                    + prefixBytes);
        }
    }

    /** All keys that begin with {@code prefix}, even if it ends in 0xff bytes. */
    public static KeySpan prefix(Bytes prefix) {
        return new KeySpan(prefix, endOf(prefix.array()).map(Bytes::wrap), prefix.size());
    }

    /** From {@code start}, inclusive, to {@code end}, exclusive. */
    public static KeySpan between(Bytes start, Bytes end) {
        return new KeySpan(start, Optional.of(end), 0);
    }

    /** From {@code start}, inclusive, to the end. */
    public static KeySpan from(Bytes start) {
        return new KeySpan(start, Optional.empty(), 0);
    }

    public static KeySpan only(Bytes key) {
        return between(key, Bytes.wrap(after(key.array())));
    }

    /** The first key after {@code key}. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** The exclusive upper bound of the keys with this prefix; empty if there is no bound. */
    public static Optional<byte[]> endOf(byte[] prefix) {
        int length = prefix.length;
        while (length > 0 && prefix[length - 1] == (byte) 0xff) {
            length--;
        }
        if (length == 0) {
            return Optional.empty();
        }
        byte[] end = Arrays.copyOf(prefix, length);
        end[length - 1]++;
        return Optional.of(end);
    }

    /** Whether the span contains exactly one possible key. */
    public boolean isOnly() {
        return end.isPresent() && Arrays.equals(end.get().array(), after(start.array()));
    }

    /** Whether this span contains all of {@code other} or, if {@code other} is empty, its start. */
    public boolean covers(KeySpan other) {
        if (Arrays.compareUnsigned(other.start.array(), start.array()) < 0 || !endsAfter(other.start.array())) {
            return false;
        }
        return end.isEmpty()
                || other.isEmpty()
                || (other.end.isPresent()
                        && Arrays.compareUnsigned(other.end.get().array(), end.get().array()) <= 0);
    }

    public boolean overlaps(KeySpan other) {
        return endsAfter(other.start.array()) && other.endsAfter(start.array()) && !isEmpty() && !other.isEmpty();
    }

    /** Whether the span can contain no key. */
    public boolean isEmpty() {
        return end.isPresent() && Arrays.compareUnsigned(start.array(), end.get().array()) >= 0;
    }

    public boolean contains(Bytes key) {
        return Arrays.compareUnsigned(key.array(), start.array()) >= 0 && endsAfter(key.array());
    }

    /** The part of this span from {@code first} on. */
    public KeySpan startingAt(byte[] first) {
        return Arrays.compareUnsigned(first, start.array()) > 0 ? new KeySpan(Bytes.wrap(first), end, 0) : this;
    }

    /** The part of this span before {@code key}. */
    public KeySpan endingBefore(byte[] key) {
        return endsAfter(key) ? between(start, Bytes.wrap(key)) : this;
    }

    /** A view of the map's part that lies in this span. */
    public <T> NavigableMap<byte[], T> within(NavigableMap<byte[], T> map) {
        NavigableMap<byte[], T> rest = map.tailMap(start.array(), true);
        return end.isEmpty() ? rest : rest.headMap(isEmpty() ? start.array() : end.get().array(), false);
    }

    public boolean endsAfter(byte[] key) {
        return end.isEmpty() || Arrays.compareUnsigned(key, end.get().array()) < 0;
    }
}
