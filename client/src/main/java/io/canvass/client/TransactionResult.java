package io.canvass.client;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction.
 *
 * @param succeeded whether all conditions held
 * @param revision the store revision after the transaction
 * @param read the results of its reads of single keys, in order; empty where there is no such key
 */
public record TransactionResult(boolean succeeded, long revision, List<Optional<Entry>> read) {
    static TransactionResult of(JsonObject json) {
        long revision = json.number("revision");
        List<Optional<Entry>> read = json.objects("results").stream()
                .filter(result -> result.has("get"))
                .map(result -> result.object("get").map(entry -> Entry.of(entry, revision)))
                .toList();
        List<RangeResult> ranges = new ArrayList<>();
        for (JsonObject result : json.objects("results")) {
            result.object("range").ifPresent(range -> ranges.add(RangeResult.ofRead(range, revision)));
            result.object("delete").filter(delete -> delete.has("prevItems"))
                    .ifPresent(delete -> ranges.add(RangeResult.ofDelete(delete, revision)));
        }
        return new TransactionResult(json.isTrue("succeeded"), revision, ranges.isEmpty() ? read : new Reads(read, ranges));
    }

    /**
     * The results of {@link Transaction#list}, {@link Transaction#count} and {@link Transaction#getAndDelete}, in order. They are
     * not part of {@link #equals}.
     */
    public List<RangeResult> ranges() {
        return read instanceof Reads reads ? reads.ranges : List.of();
    }

    /** Carries the ranges, because a fourth component would break programs that match this record with a pattern. */
    private static final class Reads extends AbstractList<Optional<Entry>> {
        private final List<Optional<Entry>> keys;
        private final List<RangeResult> ranges;

        Reads(List<Optional<Entry>> keys, List<RangeResult> ranges) {
            this.keys = keys;
            this.ranges = List.copyOf(ranges);
        }

        @Override
        public Optional<Entry> get(int index) {
            return keys.get(index);
        }

        @Override
        public int size() {
            return keys.size();
        }
    }
}
