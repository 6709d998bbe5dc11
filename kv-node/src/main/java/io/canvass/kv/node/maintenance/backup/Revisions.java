package io.canvass.kv.node.maintenance.backup;

import io.canvass.kv.store.model.ClockRaise;
import io.canvass.kv.store.model.Commands;

/**
 * Limits for raising the revision after a restore or recovery. Clients may hold ETags of lost writes, so those
 * revisions must never be reused for other values.
 */
final class Revisions {
    /** Every JSON parser keeps integers exact up to this value. */
    private static final long MAX_REVISION = 1L << 53;

    private Revisions() {}

    /**
     * @param revision an upper bound on the store's current revision
     * @throws IllegalArgumentException if the revision cannot be raised that far
     */
    static void requireRoom(long revision, long raise) {
        if (raise < 1 || raise > Commands.MAX_REVISION_RAISE) {
            throw new IllegalArgumentException("The revision increase must be from 1 to " + Commands.MAX_REVISION_RAISE
                    + ", but is " + raise + ".");
        }
        if (revision > MAX_REVISION - Math.max(raise, ClockRaise.FIXED_RAISE)) {
            throw new IllegalArgumentException("Revision " + revision + " raised by " + raise + " would be above "
                    + MAX_REVISION + ", the highest that all clients can read. Raise it by less.");
        }
    }
}
