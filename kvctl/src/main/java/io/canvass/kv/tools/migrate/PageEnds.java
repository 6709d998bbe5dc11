package io.canvass.kv.tools.migrate;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.etcd.RangeResponse;

/**
 * Chooses the end of the range for each page of etcd's keys. etcd counts the whole range for every page, so without an
 * end, the time of a listing grows with the square of its size. A range therefore ends with the prefix that the keys of
 * the last full page shared, and widens when that is used up. A poor choice costs only time. Not thread-safe.
 */
final class PageEnds {
    /** After so many ranges in a row were used up, the prefix is halved, because a key can have thousands of bytes. */
    private static final int SMALL_STEPS = 4;

    private int prefixBytes;
    private int usedUp;

    /**
     * Returns the next keys. Its count has no meaning, and the last page can be empty.
     *
     * @param read reads the first keys after {@code after}, up to an exclusive end if there is one
     */
    RangeResponse page(ByteString after, Function<Optional<ByteString>, RangeResponse> read) {
        byte[] previous = after.toByteArray();
        while (true) {
            prefixBytes = Math.min(prefixBytes, previous.length);
            Optional<ByteString> end = KeySpan.endOf(Arrays.copyOf(previous, prefixBytes)).map(ByteString::copyFrom);
            RangeResponse page = read.apply(end);
            if (page.getMore()) {
                prefixBytes = Arrays.mismatch(previous, page.getKvsList().getLast().getKey().toByteArray());
                usedUp = 0;
                return page;
            }
            if (end.isEmpty()) {
                return page;
            }
            prefixBytes = ++usedUp <= SMALL_STEPS ? prefixBytes - 1 : prefixBytes / 2;
            if (page.getKvsCount() > 0) {
                return page.toBuilder().setMore(true).build();
            }
        }
    }
}
