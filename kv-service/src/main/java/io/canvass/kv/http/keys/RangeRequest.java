package io.canvass.kv.http.keys;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RangeQuery.Content;
import io.canvass.kv.store.model.RangeQuery.Order;
import io.canvass.raft.core.Bytes;

/** The keys, order and content of a range read, without its page size and revision. */
record RangeRequest(KeySpan span, Order order, Content content, Optional<Bytes> separator) {
    static final String REVERSE = "reverse";
    static final String KEYS_ONLY = "keys-only";
    static final String COUNT_ONLY = "count-only";
    static final String SIZES = "sizes";
    static final String SEPARATOR = "separator";
    static final List<String> PARAMETERS = Stream.concat(
                    KeySpans.PARAMETERS.stream(), Stream.of(REVERSE, KEYS_ONLY, SIZES, COUNT_ONLY, SEPARATOR))
            .toList();

    /** @throws ProblemException 400 {@code invalid-request} */
    static RangeRequest of(QueryParameters query) {
        return new RangeRequest(
                KeySpans.of(query),
                query.flag(REVERSE) ? Order.DESCENDING : Order.ASCENDING,
                content(query),
                query.text(SEPARATOR).map(text -> separator(text, KeyPath.MAX_KEY_BYTES)));
    }

    private static Content content(QueryParameters query) {
        boolean keys = query.flag(KEYS_ONLY);
        boolean sizes = query.flag(SIZES);
        if (!query.flag(COUNT_ONLY)) {
            return sizes ? Content.SIZES : keys ? Content.KEYS : Content.ENTRIES;
        }
        if (keys || sizes) {
            throw QueryParameters.invalid("The query parameters '" + (keys ? KEYS_ONLY : SIZES) + "' and '" + COUNT_ONLY
                    + "' cannot both be true.");
        }
        return Content.COUNT;
    }

    static Bytes separator(String text, int maxBytes) {
        Bytes separator = Bytes.ofUtf8(text);
        if (separator.size() == 0 || separator.size() > maxBytes) {
            throw QueryParameters.invalid("The query parameter '" + SEPARATOR + "' is " + separator.size()
                    + " bytes long. Its length must be 1 to " + maxBytes + ".");
        }
        return separator;
    }

    /** @param revision empty for the latest revision */
    RangeQuery query(int limit, long maxBytes, OptionalLong revision) {
        return new RangeQuery(span, limit, maxBytes, order, content, separator, revision, Optional.empty());
    }
}
