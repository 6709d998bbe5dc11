package io.canvass.kv.store;

/** An applied change to a lease, reported to the {@code LeaseClock}. */
public sealed interface LeaseChange {
    /** The lease's ID, or 0 for a change that concerns all leases. */
    long lease();

    /** The lease was granted or kept alive, so its TTL restarts. */
    record Renewed(long lease, long ttlMillis, long renewals, String owner) implements LeaseChange {}

    /** The lease is being deleted. It is due immediately, so that further entries finish the deletion. */
    record Ending(long lease, long renewals) implements LeaseChange {}

    /** A checkpoint recorded the lease's deadline, in lease time. */
    record Checkpointed(long lease, long deadlineMillis) implements LeaseChange {}

    /** The lease time was stored. */
    record TimeReached(CheckpointTime time) implements LeaseChange {
        @Override
        public long lease() {
            return 0;
        }
    }

    /** The lease was deleted. */
    record Ended(long lease) implements LeaseChange {}
}
