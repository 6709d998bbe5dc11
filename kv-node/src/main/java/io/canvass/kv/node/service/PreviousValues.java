package io.canvass.kv.node.service;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Validity;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.TxnDone;
import io.canvass.raft.core.Bytes;

/** Finds the entries that an applied write has deleted. The view must have the history from before the write. */
record PreviousValues(PinnedView view, RangeRead.Encoding encoding) {
    /** A part deletes the first keys that the span had just before. */
    List<RangeRead> ofParts(KeySpan span, List<Result> parts, KvQueries store) {
        return parts.stream()
                .filter(part -> part.getDeleted().getDeleted() > 0)
                .map(part -> RangeRead.before(
                        part.getRevision(), view, fromFirstDeleted(span, part, store),
                        part.getDeleted().getDeleted(), encoding))
                .toList();
    }

    /** Otherwise each read would step over the keys of all earlier parts. */
    private static KeySpan fromFirstDeleted(KeySpan span, Result part, KvQueries store) {
        KvQueries.FeedPosition start = KvQueries.FeedPosition.at(part.getRevision());
        KvQueries.FeedPage page = store.retainedChanges(start, 1, 0, KvQueries.Previous.WITHOUT);
        return page.revisions().getFirst().changes().getFirst() instanceof KvQueries.Change.Delete first
                ? span.startingAt(first.key().array())
                : span;
    }

    /** Returns the reads for each operation that ran, depth first. Only one that takes a range has any. */
    List<List<RangeRead>> ofTxn(Txn txn, Result result) {
        List<List<RangeRead>> reads = new ArrayList<>();
        add(txn, result.getTxn(), result.getRevision(), new ArrayList<>(), reads);
        return reads;
    }

    /** @param gone the spans that earlier operations have deleted; no put lies inside a deleted range */
    private void add(Txn txn, TxnDone done, long revision, List<KeySpan> gone, List<List<RangeRead>> reads) {
        List<Operation> branch = done.getSucceeded() ? txn.getThenList() : txn.getOtherwiseList();
        for (int i = 0; i < branch.size(); i++) {
            Operation operation = branch.get(i);
            long deleted = done.getResults(i).getDeleted().getDeleted();
            if (operation.hasTxn()) {
                add(operation.getTxn(), done.getResults(i).getTxn(), revision, gone, reads);
            } else if (deleted == 0) {
                reads.add(List.of());
            } else {
                List<KeySpan> taken = operation.hasTakeRange() ? without(spanOf(operation), gone) : List.of();
                reads.add(taken.stream()
                        .map(span -> RangeRead.before(revision, view, span, deleted, encoding)).toList());
                gone.add(spanOf(operation));
            }
        }
    }

    private static KeySpan spanOf(Operation deletion) {
        return deletion.hasDelete()
                ? KeySpan.only(Bytes.wrap(deletion.getDelete().getKey().toByteArray()))
                : Validity.span(deletion.hasTakeRange() ? deletion.getTakeRange() : deletion.getDeleteRange());
    }

    private static List<KeySpan> without(KeySpan span, List<KeySpan> holes) {
        List<KeySpan> rest = List.of(span);
        for (KeySpan hole : holes) {
            rest = rest.stream()
                    .flatMap(part -> Stream.concat(
                            Stream.of(part.endingBefore(hole.start().array())),
                            hole.end().map(end -> part.startingAt(end.array())).stream()))
                    .filter(part -> !part.isEmpty())
                    .toList();
        }
        return rest;
    }
}
