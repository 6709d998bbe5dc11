package io.canvass.kv.http.keys;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.raft.core.Bytes;

/** Parses the range of a command: a prefix, a half-open interval, or all keys. A delete must name all keys explicitly. */
final class KeyRanges {
    static final String ALL = "all";
    static final List<String> PARAMETERS =
            Stream.concat(KeySpans.PARAMETERS.stream(), Stream.of(ALL)).toList();

    private KeyRanges() {}

    /** @throws ProblemException 400 {@code invalid-request}, {@code refusing-to-delete-everything} */
    static KeyRange of(QueryParameters query) {
        return of(
                KeySpans.bytes(query, KeySpans.PREFIX, KeyPath.MAX_KEY_BYTES),
                KeySpans.bytes(query, KeySpans.START, KeyPath.MAX_KEY_BYTES),
                KeySpans.bytes(query, KeySpans.END, KeyPath.MAX_KEY_BYTES),
                query.flag(ALL), predicate -> QueryParameters.invalid("The query " + predicate + "."));
    }

    /**
     * @param invalid builds the error from a phrase such as "names a prefix and a start"
     * @throws ProblemException that error, or 400 {@code refusing-to-delete-everything}
     */
    static KeyRange of(
            Optional<Bytes> prefix,
            Optional<Bytes> start,
            Optional<Bytes> end,
            boolean all,
            Function<String, ProblemException> invalid) {
        if (prefix.isPresent() && (start.isPresent() || end.isPresent())) {
            throw invalid.apply("cannot combine a prefix with a start or an end");
        }
        boolean bounded = isSomething(prefix) || isSomething(start) || end.isPresent();
        if (all) {
            if (bounded) {
                throw invalid.apply("cannot combine a range with 'all'");
            }
            return KeyRange.newBuilder().setUnbounded(true).build();
        }
        if (!bounded) {
            throw Problem.of(ProblemType.REFUSING_TO_DELETE_EVERYTHING, "Without a non-empty prefix, start or end, this"
                    + " request would delete every key. Nothing was done. Specify a prefix, or add all=true.")
                    .asException();
        }
        if (prefix.isPresent()) {
            return KeyRange.newBuilder().setStart(unsafe(prefix.get())).setPrefix(true).build();
        }
        Bytes from = start.orElse(Bytes.EMPTY);
        if (end.isPresent() && Arrays.compareUnsigned(from.array(), end.get().array()) >= 0) {
            throw invalid.apply("names an end that is not after the start, so the range is empty");
        }
        KeyRange.Builder range = KeyRange.newBuilder().setStart(unsafe(from));
        return (end.isPresent() ? range.setEnd(unsafe(end.get())) : range.setUnbounded(true)).build();
    }

    /** Like {@link #of}, but the default is all keys, and an end that equals the start gives an empty range, as in a query. */
    static KeyRange toRead(
            Optional<Bytes> prefix,
            Optional<Bytes> start,
            Optional<Bytes> end,
            boolean all,
            Function<String, ProblemException> invalid) {
        if (!all && prefix.isEmpty() && isSomething(end) && end.equals(start)) {
            return KeyRange.newBuilder().setStart(unsafe(end.get())).setEnd(unsafe(end.get())).build();
        }
        return of(prefix, start, end, all || !(isSomething(prefix) || isSomething(start) || end.isPresent()), invalid);
    }

    /** @param range a range created by this class */
    static KeySpan span(KeyRange range) {
        Bytes start = Bytes.wrap(range.getStart().toByteArray());
        if (range.hasEnd()) {
            return KeySpan.between(start, Bytes.wrap(range.getEnd().toByteArray()));
        }
        return range.hasPrefix() ? KeySpan.prefix(start) : KeySpan.from(start);
    }

    private static boolean isSomething(Optional<Bytes> bound) {
        return bound.isPresent() && bound.get().size() > 0;
    }

    private static ByteString unsafe(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }
}
