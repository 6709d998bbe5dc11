package io.canvass.kv.etcd.differential;

import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.Message;
import io.canvass.proto.etcd.Compare;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.Event;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import io.canvass.proto.etcd.WatchCreateRequest;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Where etcd and Canvass are known to differ: first because Canvass follows etcd 3.6 and Debian has 3.4, then on purpose. The test
 * does not send such requests. {@link Requests} also stays within Canvass's limits for a written key and a TTL, and
 * {@link WatchPair#requestProgress} does not ask etcd.
 */
final class KnownDifferences {
    private final History history;

    KnownDifferences(History history) {
        this.history = history;
    }

    boolean affect(Message request) {
        return switch (request) {
            case RangeRequest range -> hasUnknownSortOption(range) || sortsAfterLimit(range);
            case PutRequest put -> isOversizedAndInvalid(put);
            case TxnRequest txn -> operations(txn).anyMatch(op -> op.hasRequestRange() && affect(op.getRequestRange()))
                    || hasTwoFailures(txn)
                    || hasUnknownComparison(txn)
                    || readsNegativeRevision(txn)
                    || hidesPutInDeletedRange(txn);
            case WatchCreateRequest watch -> hasNegativeStart(watch) || startsAtCompactedDeletion(watch);
            default -> false;
        };
    }

    /** The gateway of etcd 3.6 answers FAILED_PRECONDITION with status 400, and that of 3.4 with 412. */
    static void updateStatus(ArrayNode replies) {
        ObjectNode last = (ObjectNode) replies.get(replies.size() - 1);
        last.put(Side.END, last.required(Side.END).asString().replace("HTTP 412", "HTTP 400"));
    }

    /** etcd 3.6 refuses these. 3.4 ignores an unknown order, and crashes on an unknown target. */
    private static boolean hasUnknownSortOption(RangeRequest range) {
        return range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED;
    }

    /** etcd 3.6 reports the first operation that fails. 3.4 checks all puts before any range. */
    private boolean hasTwoFailures(TxnRequest txn) {
        return operations(txn)
                .dropWhile(op -> !op.hasRequestRange() || isReadable(op.getRequestRange().getRevision()))
                .map(RequestOp::getRequestPut)
                .anyMatch(put -> put.getLease() != 0 || put.getIgnoreValue() || put.getIgnoreLease());
    }

    /** etcd 3.6 refuses the watcher. 3.4 creates it, and cancels it as compacted. */
    private static boolean hasNegativeStart(WatchCreateRequest watch) {
        return watch.getStartRevision() < 0;
    }

    /** etcd 3.4 loses the deletions of the compact revision: https://github.com/etcd-io/etcd/issues/18089. */
    private boolean startsAtCompactedDeletion(WatchCreateRequest watch) {
        return watch.getStartRevision() == history.compacted()
                && history.at(history.compacted()).stream().anyMatch(event -> event.getType() == Event.EventType.DELETE);
    }

    /** Canvass always sorts before the limit. Without an order or a bound, every etcd sorts only the first limit + 1 keys. */
    private static boolean sortsAfterLimit(RangeRequest range) {
        return range.getSortOrder() == RangeRequest.SortOrder.NONE
                && range.getSortTarget() != RangeRequest.SortTarget.KEY
                && range.getLimit() > 0
                && (range.getMinModRevision() | range.getMaxModRevision() | range.getMinCreateRevision() | range.getMaxCreateRevision()) == 0;
    }

    /** Canvass refuses these. Every etcd takes an unknown result as true, and an unknown target as equal. */
    private static boolean hasUnknownComparison(TxnRequest txn) {
        return txn.getCompareList().stream().anyMatch(compare -> compare.getResult() == Compare.CompareResult.UNRECOGNIZED
                        || compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED)
                || Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .anyMatch(op -> op.hasRequestTxn() && hasUnknownComparison(op.getRequestTxn()));
    }

    /** In Canvass it means now, as it does outside a transaction. Inside one, every etcd reports it as compacted. */
    private static boolean readsNegativeRevision(TxnRequest txn) {
        return operations(txn).anyMatch(op -> op.getRequestRange().getRevision() < 0);
    }

    /** Canvass reports the size first, because it refuses such a request before it looks inside. etcd reports the form. */
    private static boolean isOversizedAndInvalid(PutRequest put) {
        return put.getValue().size() > Requests.MAX_REQUEST_BYTES
                && (put.getKey().isEmpty() || put.getIgnoreValue() || (put.getIgnoreLease() && put.getLease() != 0));
    }

    /**
     * Canvass refuses every put inside a deleted range. Every etcd overlooks two cases, and may then crash: a range without an
     * end, and a deletion in a nested transaction after the one with the put.
     */
    private static boolean hidesPutInDeletedRange(TxnRequest txn) {
        return hidesPutInDeletedRange(txn.getSuccessList()) || hidesPutInDeletedRange(txn.getFailureList());
    }

    private static boolean hidesPutInDeletedRange(List<RequestOp> branch) {
        for (int i = 0; i < branch.size(); i++) {
            RequestOp putting = branch.get(i);
            for (int j = 0; j < branch.size(); j++) {
                RequestOp deleting = branch.get(j);
                boolean nestedLater = i < j && putting.hasRequestTxn() && deleting.hasRequestTxn();
                if (i != j && operations(deleting)
                        .filter(RequestOp::hasRequestDeleteRange)
                        .map(RequestOp::getRequestDeleteRange)
                        .anyMatch(delete -> (nestedLater || delete.getRangeEnd().equals(Keys.ZERO)) && putsInto(delete, putting))) {
                    return true;
                }
            }
        }
        return branch.stream().anyMatch(op -> op.hasRequestTxn() && hidesPutInDeletedRange(op.getRequestTxn()));
    }

    private static boolean putsInto(DeleteRangeRequest delete, RequestOp putting) {
        return operations(putting)
                .anyMatch(op -> op.hasRequestPut() && Keys.covers(delete.getKey(), delete.getRangeEnd(), op.getRequestPut().getKey()));
    }

    private boolean isReadable(long revision) {
        return revision == 0 || (revision >= history.compacted() && revision <= history.revision());
    }

    /** Those of both branches, also nested ones, in order. */
    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream()).flatMap(KnownDifferences::operations);
    }

    private static Stream<RequestOp> operations(RequestOp op) {
        return op.hasRequestTxn() ? operations(op.getRequestTxn()) : Stream.of(op);
    }
}
