package io.canvass.kv.store;

import java.util.List;

import io.canvass.kv.store.model.BusyStoreException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.Operation;

/**
 * Detects transactions that may remove the last key of an anonymous lease and then attach another key to it. Releases
 * up to protocol version 4 halt on such an entry. Thread-safe.
 */
public final class LeaseReuse {
    private final KvQueries queries;

    public LeaseReuse(KvQueries queries) {
        this.queries = queries;
    }

    /** Treats an unknown lease as anonymous, because this node may be lagging. */
    public boolean mayHappenIn(Command command) {
        return command.hasTxn()
                && (mayHappenIn(command.getTxn().getThenList()) || mayHappenIn(command.getTxn().getOtherwiseList()));
    }

    private boolean mayHappenIn(List<Operation> operations) {
        for (int i = 1; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            if (operation.getPut().hasLease()) {
                long lease = operation.getPut().getLease();
                boolean follows = operations.subList(0, i).stream().anyMatch(before -> mayTakeKeyFrom(lease, before));
                if (follows && mayBeAnonymous(lease)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean mayBeAnonymous(long lease) {
        try {
            return queries.lease(lease).map(LeaseInfo::getAnonymous).orElse(true);
        } catch (BusyStoreException e) {
            return true;
        } catch (StoreException e) {
            // A replica with a failed store proposes nothing, and the write reports that error.
            return false;
        }
    }

    private static boolean mayTakeKeyFrom(long lease, Operation operation) {
        return operation.hasDelete()
                || operation.hasDeleteRange()
                || (operation.hasPut() && !(operation.getPut().hasLease() && operation.getPut().getLease() == lease));
    }
}
