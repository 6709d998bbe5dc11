package io.canvass.kv.store.model;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.OperationResult;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.TxnDone;

/** The branches of a transaction and of its nested transactions that the comparisons chose. Immutable. */
public final class Branches {
    private final boolean succeeded;
    private final List<Operation> branch;
    private final List<Branches> nested = new ArrayList<>();

    /** Evaluates all comparisons that matter, before any operation runs. */
    public Branches(Txn txn, Predicate<Compare> holds) {
        succeeded = txn.getCompareList().stream().allMatch(holds);
        branch = succeeded ? txn.getThenList() : txn.getOtherwiseList();
        for (Operation operation : branch) {
            if (operation.hasTxn()) {
                nested.add(new Branches(operation.getTxn(), holds));
            }
        }
    }

    /** The chosen operations in order, with each nested transaction replaced by its own. */
    public List<Operation> operations() {
        if (nested.isEmpty()) {
            return branch;
        }
        List<Operation> flat = new ArrayList<>();
        Iterator<Branches> inner = nested.iterator();
        for (Operation operation : branch) {
            flat.addAll(operation.hasTxn() ? inner.next().operations() : List.of(operation));
        }
        return flat;
    }

    /** @param results one for each of the {@link #operations} */
    public TxnDone done(Iterator<OperationResult> results) {
        TxnDone.Builder done = TxnDone.newBuilder().setSucceeded(succeeded);
        Iterator<Branches> inner = nested.iterator();
        for (Operation operation : branch) {
            done.addResults(operation.hasTxn() ? OperationResult.newBuilder().setTxn(inner.next().done(results)).build() : results.next());
        }
        return done.build();
    }

    /** The operations of both branches at every depth, including the nested transactions themselves. */
    public static List<Operation> everyOperation(Txn txn) {
        List<Operation> all = new ArrayList<>(txn.getThenList());
        all.addAll(txn.getOtherwiseList());
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).hasTxn()) {
                all.addAll(all.get(i).getTxn().getThenList());
                all.addAll(all.get(i).getTxn().getOtherwiseList());
            }
        }
        return all;
    }

    /** The comparisons at every depth. */
    public static List<Compare> everyComparison(Txn txn) {
        List<Compare> all = new ArrayList<>(txn.getCompareList());
        for (Operation operation : everyOperation(txn)) {
            all.addAll(operation.getTxn().getCompareList());
        }
        return all;
    }
}
