package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.OperationResult;
import io.canvass.proto.kv.v1.Ranged;
import io.canvass.proto.kv.v1.TxnDone;

/**
 * What {@link RangeReads} found.
 *
 * @param revision the store's revision when the transaction ran
 * @param done has the entries, unless {@code paged} has them
 * @param paged for a large result, the entries of each range in {@code done}, depth first; otherwise empty
 */
public record ReadResult(long revision, TxnDone done, List<Entries> paged) {
    static final long PAGE_BYTES = 256 << 10;

    /** The entries of one range, which are still in the store. */
    public interface Entries {
        long encodedBytes();

        /** Reads the entries. Call it once, inside the request, and for the ranges in their order. */
        void forEach(Consumer<StoredValue> action);
    }

    static ReadResult whole(PinnedView view, Branches branches, List<RangeRead> reads, Admitted request) {
        List<OperationResult> results = new ArrayList<>();
        for (RangeRead read : reads) {
            Ranged.Builder ranged = read.summary().toBuilder();
            drain(read, request, entry -> ranged.addEntries(entry.message()));
            results.add(OperationResult.newBuilder().setRanged(ranged).build());
        }
        view.close();
        return new ReadResult(view.revision(), branches.done(results.iterator()), List.of());
    }

    /** @param sendTime the caller must take all entries within this time */
    static ReadResult paged(PinnedView view, Branches branches, List<RangeRead> reads, Admitted request, Duration sendTime) {
        TxnDone outline = branches.done(
                reads.stream().map(read -> OperationResult.newBuilder().setRanged(read.summary()).build()).iterator());
        List<Entries> paged = entries(view, reads.stream().map(List::of).toList(), request, sendTime);
        return new ReadResult(view.revision(), outline, paged);
    }

    /** Joins the reads of each group. The view is closed after the last one. */
    static List<Entries> entries(PinnedView view, List<List<RangeRead>> groups, Admitted request, Duration sendTime) {
        long startNanos = request.host().nanoTime();
        List<Entries> paged = new ArrayList<>();
        for (List<RangeRead> reads : groups) {
            boolean isLast = paged.size() == groups.size() - 1;
            paged.add(new Entries() {
                @Override
                public long encodedBytes() {
                    return reads.stream().mapToLong(read -> read.size().encodedBytes()).sum();
                }

                @Override
                public void forEach(Consumer<StoredValue> action) {
                    reads.forEach(read -> drain(read, request, action.andThen(_ -> requireTime(request, startNanos, sendTime))));
                    if (isLast) {
                        view.close();
                    }
                }
            });
        }
        return List.copyOf(paged);
    }

    private static void requireTime(Admitted request, long startNanos, Duration sendTime) {
        if (request.host().nanoTime() - startNanos > sendTime.toNanos()) {
            throw Refusal.of(Refusal.Kind.TOO_STALE, "The client did not take the response within " + DurationText.format(sendTime) + ".")
                    .ofLimit("kv.request.body-timeout", sendTime.toMillis());
        }
    }

    private static void drain(RangeRead read, Admitted request, Consumer<StoredValue> action) {
        while (read.hasMorePages()) {
            read.nextPage(PAGE_BYTES).forEach(action);
            request.madeProgress();
        }
    }
}
