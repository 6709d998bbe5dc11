package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.RangeComparisons;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import org.springframework.stereotype.Component;

/**
 * Deletes ranges of any size. Outside a transaction, one with more keys than a log entry may delete is deleted in
 * parts, which is not atomic. Large previous values are sent from history, as a list is. Their memory is reserved
 * before the deletion, and no compaction affects them. Methods throw a {@link Refusal} of an unknown outcome if they
 * fail after keys were deleted. Thread-safe.
 */
@Component
public final class LargeDeletes {
    private final Writes writes;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final Duration sendTime;

    /** @param paged the previous values that the result lacks, for each operation that ran, depth first; or empty */
    public record Outcome(Result result, List<ReadResult.Entries> paged) {
        Outcome(Result result) {
            this(result, List.of());
        }
    }

    LargeDeletes(Writes writes, ReadBarrier reads, GuardedQueries queries, KvProperties settings) {
        this.writes = writes;
        this.reads = reads;
        this.queries = queries;
        sendTime = settings.request().bodyTimeout().multipliedBy(RangeReads.SEND_TIMEOUTS);
    }

    /** Returns the results of all parts as one, at the last part's revision. */
    public Result delete(KeyRange range) {
        return inParts(range, new ArrayList<>());
    }

    /** Like {@link #delete}, with the previous values. */
    public Outcome take(KeyRange range, RangeRead.Encoding encoding) {
        Command whole = Command.newBuilder()
                .setDeleteRange(DeleteRange.newBuilder().setRange(range).setReturnPrevious(true)).build();
        return wholeOr(whole, () -> {
            reserve(_ -> List.of(range), 0, encoding);
            List<Result> parts = new ArrayList<>();
            return fromHistory(() -> inParts(range, parts), (view, _) -> List.of(
                    new PreviousValues(view, encoding).ofParts(Validity.span(range), parts, queries.unguarded())));
        });
    }

    /** Runs a transaction that may return the previous values of ranges. */
    public Outcome txn(Txn txn, RangeRead.Encoding encoding) {
        Command whole = Command.newBuilder().setTxn(txn).build();
        if (Branches.everyOperation(txn).stream().noneMatch(Operation::hasTakeRange)) {
            return new Outcome(writes.write(whole, Repeat.UNSAFE));
        }
        return wholeOr(whole, () -> {
            Command bare = Command.newBuilder().setTxn(withoutTaking(txn)).build();
            reserve(view -> takenRanges(txn, view), writes.resultBytes(bare), encoding);
            return fromHistory(
                    () -> writes.write(bare, Repeat.UNSAFE),
                    (view, result) -> new PreviousValues(view, encoding).ofTxn(txn, result));
        });
    }

    /** A small result comes from the log, so it never waits for lists. A node that is behind may estimate too low. */
    private Outcome wholeOr(Command whole, Supplier<Outcome> large) {
        if (writes.resultBytes(whole) <= RangeReads.MAX_HEAP_BYTES) {
            Result result = writes.write(whole, Repeat.UNSAFE);
            Refused.Reason reason = result.getRefused().getReason();
            if (reason != Refused.Reason.TOO_MANY_KEYS && reason != Refused.Reason.RESULT_TOO_LARGE) {
                return new Outcome(result);
            }
            reads.awaitRevision(result.getRevision());
        }
        return large.get();
    }

    private static Txn withoutTaking(Txn txn) {
        Txn.Builder bare = txn.toBuilder();
        for (List<Operation.Builder> branch : List.of(bare.getThenBuilderList(), bare.getOtherwiseBuilderList())) {
            for (Operation.Builder operation : branch) {
                if (operation.hasTakeRange()) {
                    operation.setDeleteRange(operation.getTakeRange());
                } else if (operation.hasTxn()) {
                    operation.setTxn(withoutTaking(operation.getTxn()));
                }
            }
        }
        return bare.build();
    }

    private static List<KeyRange> takenRanges(Txn txn, PinnedView view) {
        Branches branches = new Branches(txn, compare -> RangeComparisons.holds(view, compare));
        return branches.operations().stream().filter(Operation::hasTakeRange).map(Operation::getTakeRange).toList();
    }

    /** Waits for the memory of one page of the ranges as they are now, and for that of the write's own result. */
    private void reserve(Function<PinnedView, List<KeyRange>> ranges, long resultBytes, RangeRead.Encoding encoding) {
        Admitted request = Admitted.current().orElseThrow();
        RangeRead.Size size;
        try (PinnedView view = queries.pin(() -> RangeReads.requireClient(request))) {
            size = survey(ranges.apply(view).stream()
                    .map(range -> new RangeRead(view, Range.newBuilder().setRange(range).build(), encoding))
                    .toList(), "Nothing was deleted. Delete smaller ranges, or do not ask for the values.");
        }
        request.holdResponse(resultBytes + ReadResult.PAGE_BYTES + size.largestBytes());
        RangeReads.requireClient(request);
    }

    private static RangeRead.Size survey(List<RangeRead> ranges, String advice) {
        RangeRead.Size size = RangeRead.Size.NONE;
        for (RangeRead range : ranges) {
            range.survey(0, RangeReads.MAX_ENCODED_BYTES - size.encodedBytes());
            size = size.plus(range.size());
            if (size.encodedBytes() > RangeReads.MAX_ENCODED_BYTES) {
                throw Refusal.of(Refusal.Kind.INVALID, "The previous values have more than "
                        + RangeReads.MAX_ENCODED_BYTES + " bytes, which is the limit of a gRPC message. " + advice);
            }
        }
        return size;
    }

    private Outcome fromHistory(
            Supplier<Result> deletion, BiFunction<PinnedView, Result, List<List<RangeRead>>> previous) {
        try (PinnedView before = queries.pin()) {
            before.keepHistory();
            Result result = deletion.get();
            if (result.hasRefused()) {
                return new Outcome(result);
            }
            try {
                reads.awaitRevision(result.getRevision());
                PinnedView after = queries.pin();
                List<List<RangeRead>> groups = previous.apply(after, result);
                RangeRead.Size _ = survey(groups.stream().flatMap(List::stream).toList(), "Read them from history.");
                Admitted request = Admitted.current().orElseThrow();
                return new Outcome(result, ReadResult.entries(after, groups, request, sendTime));
            } catch (RuntimeException e) {
                throw Refusal.unknown(
                        "The keys were deleted, but their values could not be read. " + detailOf(e), Repeat.UNSAFE);
            }
        }
    }

    /** @param parts receives the result of each part */
    private Result inParts(KeyRange range, List<Result> parts) {
        Command delete = Command.newBuilder()
                .setDeleteRange(DeleteRange.newBuilder().setRange(range).setPartial(true)).build();
        Result part = writes.write(delete, Repeat.UNSAFE);
        if (part.hasRefused()) {
            return part;
        }
        int deleted = 0;
        String why;
        try {
            for (; !part.hasRefused(); part = writes.write(delete, Repeat.UNSAFE)) {
                parts.add(part);
                deleted += part.getDeleted().getDeleted();
                if (!part.getDeleted().getMore()) {
                    return part.toBuilder().setDeleted(Deleted.newBuilder().setDeleted(deleted)).build();
                }
                Admitted.current().orElseThrow().madeProgress();
            }
            why = part.getRefused().getDetail();
        } catch (RuntimeException e) {
            why = detailOf(e);
        }
        throw Refusal.unknown("The request failed after it had deleted " + deleted + " keys. " + why, Repeat.UNSAFE);
    }

    private static String detailOf(RuntimeException failure) {
        return Refusal.from(failure).orElseThrow(() -> failure).detail();
    }
}
