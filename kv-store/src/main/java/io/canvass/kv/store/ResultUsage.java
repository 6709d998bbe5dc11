package io.canvass.kv.store;

/**
 * The extent of a store's idempotency results.
 *
 * @param stored the number of stored results
 * @param evicted the number of results evicted since the cluster was created
 * @param largeBytes the total size of the whole copies of large results
 */
public record ResultUsage(long stored, long evicted, long largeBytes) {
    /** @throws StoreException if the state cannot be read */
    public static ResultUsage of(KvStore store) {
        SystemState system = store.read((database, view) -> database.systemState(view.options()).orElseGet(SystemState::new));
        return new ResultUsage(
                system.receipts + system.results.stored,
                system.nextReceipt - system.receipts + system.results.evicted,
                system.results.largeBytes);
    }
}
