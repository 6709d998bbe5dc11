package io.canvass.kv.node.replication;

import java.util.HashMap;
import java.util.Map;

import io.canvass.kv.store.model.Branches;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;

/**
 * Counts the locks, leases and small leased keys that borrow from the reserve during one shortage of disk space.
 * Applications need them to start and to elect a leader, whoever filled the disk. Thread-safe.
 */
final class SmallWrites {
    private static final int MAX_BYTES = 4 << 10;
    /** A key is stored in the index, its version, the change feed and its lease. */
    private static final int COPIES = 4;
    /** The numbers in those rows, and the lease's own row. */
    private static final int ROW_BYTES = 256;

    /** Guarded by this. Each write costs at least {@link #ROW_BYTES}, which limits the size. */
    private final Map<String, Long> byPrincipal = new HashMap<>();
    private volatile long takenBytes;

    /**
     * Counts the write if it is small and fits. A principal gets no more than it leaves to the others.
     *
     * @param lentBytes what all writes may take together
     */
    synchronized boolean tryTake(Command command, long lentBytes) {
        if (!isSmall(command)) {
            return false;
        }
        String principal = command.getAuthority().getPrincipal();
        long bytes = (long) COPIES * command.getSerializedSize() + ROW_BYTES;
        long own = byPrincipal.getOrDefault(principal, 0L) + bytes;
        if (own > lentBytes - takenBytes - bytes) {
            return false;
        }
        byPrincipal.put(principal, own);
        takenBytes += bytes;
        return true;
    }

    /** Takes no lock unless something was counted. */
    void shortageEnded() {
        if (takenBytes > 0) {
            synchronized (this) {
                byPrincipal.clear();
                takenBytes = 0;
            }
        }
    }

    private static boolean isSmall(Command command) {
        return command.getSerializedSize() <= MAX_BYTES && switch (command.getKindCase()) {
            case LEASE_GRANT, LOCK_ACQUIRE -> true;
            case PUT -> isLeased(command.getPut());
            case TXN -> Branches.everyOperation(command.getTxn()).stream()
                    .filter(Operation::hasPut).map(Operation::getPut).allMatch(SmallWrites::isLeased);
            default -> false;
        };
    }

    /** A put that keeps its value stores that value again, however large it is. */
    private static boolean isLeased(Put put) {
        return (put.hasTtlMillis() || put.getLease() != 0) && !put.getKeepValue();
    }
}
