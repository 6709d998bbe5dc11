package io.canvass.kv.store.model;

import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.raft.core.Bytes;

/**
 * A range read. To page through a consistent snapshot, pass the first page's revision and the previous page's last key.
 *
 * @param limit maximum number of items and folders; positive
 * @param maxBytes maximum total size of keys, values and folders; ignored for counts and for the first result
 * @param separator groups keys into folders that end at its first occurrence after the prefix; at least one byte
 * @param revision empty for the current revision
 * @param after resumes after this key or folder, in the query's order
 */
public record RangeQuery(
        KeySpan span,
        int limit,
        long maxBytes,
        Order order,
        Content content,
        Optional<Bytes> separator,
        OptionalLong revision,
        Optional<Bytes> after) {
    /** Keys compare as unsigned bytes. */
    public enum Order {
        ASCENDING,
        DESCENDING
    }

    /** What the query returns. */
    public enum Content {
        ENTRIES,
        /** Entries with empty values. */
        KEYS,
        /** Entries with empty values, and the lengths of their values. */
        SIZES,
        /** Only the number of results, up to the limit. */
        COUNT
    }

    public RangeQuery {
        if (limit < 1 || maxBytes < 0) {
            throw new IllegalArgumentException("The range limit must be positive and the maximum size must not be negative:"
                    + " limit " + limit + ", maximum size " + maxBytes + " bytes");
        }
        if (separator.isPresent() && separator.get().size() == 0) {
            throw new IllegalArgumentException("The separator must not be empty");
        }
        if (revision.isPresent() && revision.getAsLong() < 0) {
            throw new IllegalArgumentException("The revision must not be negative: " + revision.getAsLong());
        }
    }

    /** A query for the current entries, in ascending order. */
    public static RangeQuery of(KeySpan span, int limit, long maxBytes) {
        return new RangeQuery(
                span, limit, maxBytes, Order.ASCENDING, Content.ENTRIES, Optional.empty(), OptionalLong.empty(),
                Optional.empty());
    }

    public RangeQuery ordered(Order newOrder) {
        return new RangeQuery(span, limit, maxBytes, newOrder, content, separator, revision, after);
    }

    public RangeQuery only(Content newContent) {
        return new RangeQuery(span, limit, maxBytes, order, newContent, separator, revision, after);
    }

    public RangeQuery foldedAt(Bytes newSeparator) {
        return new RangeQuery(span, limit, maxBytes, order, content, Optional.of(newSeparator), revision, after);
    }

    public RangeQuery at(long newRevision) {
        return new RangeQuery(
                span, limit, maxBytes, order, content, separator, OptionalLong.of(newRevision), after);
    }

    public RangeQuery after(Bytes last) {
        return new RangeQuery(span, limit, maxBytes, order, content, separator, revision, Optional.of(last));
    }
}
