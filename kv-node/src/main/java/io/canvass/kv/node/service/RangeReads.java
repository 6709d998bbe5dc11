package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.RangeComparisons;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.Branches;
import io.canvass.kv.store.model.Comparisons;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Txn;
import org.springframework.stereotype.Component;

/**
 * Runs a transaction without writes on this node, at one revision and over any number of keys. A compaction during the read does
 * not affect it. Thread-safe.
 *
 * <p>The result is measured first. Then its memory is reserved at once, so two large reads never wait for each other's half.
 * That takes two passes. While memory is plentiful, a page of a list borrows some, and needs only one. A large result
 * is read while it is sent, and reserves only one page and its sorted keys, from the budget for lists.
 */
@Component
public final class RangeReads {
    /** A result that needs more heap is read page by page while it is encoded. */
    static final long MAX_HEAP_BYTES = 2 << 20;
    /** A page borrows this much for each entry of its limit, and at most one of this many shares of the budget. */
    private static final long LOAN_PER_ENTRY = 16 << 10;

    /** A gRPC message has less than 2 GiB, as in etcd. This leaves room for the headers of a transaction's ranges. */
    static final long MAX_ENCODED_BYTES = 2047L << 20;

    /** A large result pins a state of the store, so its client must take it within this many {@code kv.request.body-timeout}. */
    static final int SEND_TIMEOUTS = 10;

    private static final int LOAN_SHARES = 8;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final GuardedQueries queries;
    private final Security security;
    private final Budgets budgets;
    private final Duration sendTime;

    RangeReads(GuardedQueries queries, Security security, Budgets budgets, KvProperties settings) {
        this.queries = queries;
        this.security = security;
        this.budgets = budgets;
        sendTime = settings.request().bodyTimeout().multipliedBy(SEND_TIMEOUTS);
    }

    /**
     * Call it inside a request, after the read barrier. The caller needs the rights for all branches. Every read has the result
     * of a range, also that of a single key.
     *
     * @throws Refusal if the result is too large, or its memory is not free in time
     */
    public ReadResult read(Txn txn, RangeRead.Encoding encoding) {
        requireRights(txn);
        Admitted request = Admitted.current().orElseThrow();
        PinnedView view = queries.pin(() -> requireClient(request));
        try {
            Branches branches = new Branches(txn, compare -> RangeComparisons.holds(view, compare));
            List<RangeRead> reads = new ArrayList<>();
            branches.operations().forEach(operation -> reads.add(new RangeRead(view, rangeOf(operation), encoding)));
            boolean isLarge = reserve(reads, request);
            reads.forEach(RangeRead::prepare);
            return isLarge ? ReadResult.paged(view, branches, reads, request, sendTime) : ReadResult.whole(view, branches, reads, request);
        } catch (RuntimeException | Error e) {
            view.close();
            throw e;
        }
    }

    /** Waits, in order, until the current request may stream a range that begins with this chunk. A small range never waits. */
    public void admitStream(RangeQuery first) {
        Admitted request = Admitted.current().orElseThrow();
        long bytes = chunkBytes(first);
        request.releaseResult();
        if (bytes > Admitted.SMALL_BYTES) {
            request.holdResponse(bytes);
        }
    }

    private long chunkBytes(RangeQuery query) {
        KvQueries.RangePage page = queries.range(query);
        return Math.max(ResultBytes.of(page), page.more() && page.count() < query.limit() ? query.maxBytes() : 0);
    }

    /** Nothing else limits the time of a read. */
    static void requireClient(Admitted request) {
        if (request.client().isGone()) {
            throw Refusal.of(Refusal.Kind.TOO_STALE, "The client disconnected during the read.");
        }
    }

    private void requireRights(Txn txn) {
        if (!security.isOn()) {
            return;
        }
        Branches.everyComparison(txn)
                .forEach(compare -> security.requireCurrent(RequiredPermission.on(Right.READ, Comparisons.span(compare))));
        Branches.everyOperation(txn).stream()
                .filter(operation -> !operation.hasTxn())
                .map(operation -> Validity.span(rangeOf(operation).getRange()))
                .forEach(span -> security.requireCurrent(RequiredPermission.on(Right.READ, span)));
    }

    private static Range rangeOf(Operation operation) {
        if (operation.hasRange()) {
            return operation.getRange();
        }
        if (!operation.hasGet()) {
            throw new IllegalArgumentException("Expected a read, but got " + operation.getKindCase());
        }
        ByteString key = operation.getGet().getKey();
        return Range.newBuilder().setRange(KeyRange.newBuilder().setStart(key).setEnd(key.concat(ZERO))).build();
    }

    /** Returns whether the result is too large for the heap. */
    private boolean reserve(List<RangeRead> reads, Admitted request) {
        long loanBytes = reads.size() == 1 ? loanBytes(reads.getFirst()) : 0;
        if (loanBytes <= Admitted.SMALL_BYTES || !request.tryHoldResult(loanBytes)) {
            return awaitMemory(reads, survey(reads, Admitted.SMALL_BYTES), request);
        }
        long sortBytes = survey(reads, loanBytes);
        request.releaseResult();
        RangeRead page = reads.getFirst();
        if (page.keptBytes() > Admitted.SMALL_BYTES) {
            if (request.tryHoldResult(page.keptBytes())) {
                return false;
            }
            page.dropKept();
        }
        return awaitMemory(reads, sortBytes, request);
    }

    /** Nothing is lent from the second half of the budget. */
    private long loanBytes(RangeRead read) {
        MemoryBudget budget = budgets.results.budget();
        long bytes = Math.min(read.pageEntries() * LOAN_PER_ENTRY, Math.min(MAX_HEAP_BYTES, budget.maxBytes() / LOAN_SHARES));
        return budget.hasWaiters() || budget.usedBytes() + bytes > budget.maxBytes() / 2 ? 0 : bytes;
    }

    /** Returns whether the result is too large for the heap. */
    private boolean awaitMemory(List<RangeRead> reads, long sortBytes, Admitted request) {
        // The budget counts each byte twice, but the sorted keys have no copy.
        long sortShare = sortBytes / 2;
        long maxShare = budgets.responses.budget().maxBytes();
        if (sortShare > maxShare) {
            throw Refusal.of(Refusal.Kind.INVALID, "Sorting the range needs " + sortBytes + " bytes, but this node has " + 2 * maxShare
                            + " for it (" + Budgets.RESPONSES
                            + "). Set a lower limit, sort by key, or give the node a larger heap.")
                    .ofLimit(Budgets.RESPONSES, maxShare);
        }
        if (sortShare > MAX_HEAP_BYTES) {
            request.holdResponse(sortShare);
        } else {
            request.awaitResult(sortShare);
        }
        RangeRead.Size size = RangeRead.Size.NONE;
        for (RangeRead read : reads) {
            read.measure();
            size = size.plus(read.size());
            requireFits(size.encodedBytes());
        }
        request.releaseResult();
        if (sortShare + size.heapBytes() <= MAX_HEAP_BYTES) {
            request.awaitResult(sortShare + size.heapBytes());
            return false;
        }
        request.holdResponse(sortShare + ReadResult.PAGE_BYTES + size.largestBytes());
        requireClient(request);
        return true;
    }

    /** Returns the heap that sorting needs. */
    private long survey(List<RangeRead> reads, long maxKeptBytes) {
        long keptBytes = 0;
        long encodedBytes = 0;
        long sortBytes = 0;
        for (RangeRead read : reads) {
            read.survey(maxKeptBytes - keptBytes, MAX_ENCODED_BYTES - encodedBytes);
            encodedBytes += read.size().encodedBytes();
            requireFits(encodedBytes);
            keptBytes += read.keptBytes();
            sortBytes += read.sortBytes();
        }
        return sortBytes;
    }

    private static void requireFits(long encodedBytes) {
        if (encodedBytes > MAX_ENCODED_BYTES) {
            throw Refusal.of(Refusal.Kind.INVALID, "The response would have more than " + MAX_ENCODED_BYTES
                    + " bytes, which is the limit of a gRPC message. Read the range in pages or as a stream.");
        }
    }
}
