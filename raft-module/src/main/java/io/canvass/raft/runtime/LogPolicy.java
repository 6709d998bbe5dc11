package io.canvass.raft.runtime;

import java.nio.file.Path;

/**
 * Settings for log compaction and snapshot transfer. Entries that exist at startup count towards the limits with their
 * size on disk.
 *
 * @param snapshots a dedicated directory for snapshots in transit, on the same file system as the state
 * @param everyBytes size of new entries that triggers compaction; positive
 * @param everyEntries number of new entries that triggers compaction; positive
 * @param keptBytes size of the entries kept for lagging peers; a peer that stays further behind is sent a snapshot
 * @param keptEntries like {@code keptBytes}, as a number of entries
 * @param heldBytes maximum size of the entries kept while a peer catches up or receives a snapshot. If more than that
 *     is written meanwhile, the peer needs a new snapshot and may never catch up
 * @param heldEntries like {@code heldBytes}, as a number of entries
 * @param snapshotBytesPerSecond the rate limit per peer; 0 for no limit
 */
public record LogPolicy(
        Path snapshots,
        long everyBytes,
        long everyEntries,
        long keptBytes,
        long keptEntries,
        long heldBytes,
        long heldEntries,
        long snapshotBytesPerSecond) {
    public LogPolicy {
        if (everyBytes <= 0 || everyEntries <= 0 || keptBytes < 0 || keptEntries < 0 || snapshotBytesPerSecond < 0) {
            throw new IllegalArgumentException("Compaction thresholds must be above zero, and retention limits must not be"
                    + " negative");
        }
        if (heldBytes < keptBytes || heldEntries < keptEntries) {
            throw new IllegalArgumentException("Log retention during a snapshot transfer must be at least the normal"
                    + " retention");
        }
    }

    /**
     * Returns the defaults: compact every 64 MiB or 200,000 entries, and keep 32 MiB or 100,000 entries. During a
     * snapshot transfer, keep up to 1 GiB or 10,000,000 entries.
     */
    public static LogPolicy of(Path snapshots) {
        return new LogPolicy(snapshots, 64L << 20, 200_000, 32L << 20, 100_000, 1L << 30, 10_000_000, 0);
    }
}
