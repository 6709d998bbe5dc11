package io.canvass.kv.node.lease;

/** Notified when the leader expires leases. Must not block or throw. */
@FunctionalInterface
public interface ExpiryListener {
    ExpiryListener NONE = (leases, lateNanos) -> {};

    /**
     * An expiry entry was applied.
     *
     * @param leases the number of leases that it deleted
     * @param lateNanos the time since the earliest of their deadlines
     */
    void ended(int leases, long lateNanos);
}
