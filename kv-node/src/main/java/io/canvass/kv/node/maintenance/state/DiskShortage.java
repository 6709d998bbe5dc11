package io.canvass.kv.node.maintenance.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.proto.kv.v1.DiskSpace;

/**
 * Decides how much history must go before its time. A member's disk is short when its free space above the reserve is
 * less than three times the history, which rewrites and snapshots need. Then twice the needed space is freed: what
 * writes have taken since, or what the disk has lacked for a while. So a delete, which takes no space, and a dip,
 * which passes, cost no history.
 *
 * <p>Nothing goes if the history is small, or if all of it would not end the shortage. All sizes are after compression.
 * Not thread-safe.
 */
final class DiskShortage {
    /** How long a disk must lack space, after that of earlier compactions has returned. */
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The same while writes are refused, and another leader would refuse them too. */
    private static final long URGENT_NANOS = TimeUnit.SECONDS.toNanos(20);
    /** Less than a small history divided by this is not worth a compaction. */
    private static final int STEPS = 4;
    /** A deleted key has further rows, so its compaction can free this many times its share of the history. */
    private static final int ROWS_PER_DELETION = 4;

    private final double timesSpare;
    private final Map<String, Member> members = new HashMap<>();
    private long historyBytes;
    /** The part of the history that appeared without writes. */
    private long deletedBytes;

    /**
     * @param writtenBytes since the previous reading
     * @param refusing whether writes are refused for lack of space
     * @param rewriting whether this node is still making its files, and so its snapshots, smaller
     */
    record Reading(long nanos, long compactRevision, long historyBytes, long writtenBytes, boolean refusing,
            boolean rewriting, Map<String, DiskSpace> disks) {
        boolean isUrgent() {
            return refusing && 2 * disks.values().stream().filter(disk -> disk.getSpareBytes() > 0).count()
                    <= disks.size();
        }
    }

    /** @param bytes how much of the oldest history should go */
    record Relief(long bytes, String node, long spareBytes) {}

    /** @param timesSpare see {@link HistoryLimit#timesSpare} */
    DiskShortage(double timesSpare) {
        this.timesSpare = timesSpare;
    }

    /** The size of the history above which this disk is short. Thread-safe. */
    long limitBytes(DiskSpace disk) {
        return Math.max(smallBytes(disk), (long) (timesSpare * disk.getSpareBytes()));
    }

    private static long smallBytes(DiskSpace disk) {
        return FreeSpace.reserve(HistoryLimit.SMALL_BYTES, disk.getTotalBytes());
    }

    /** Call this with every reading. The relief is due until {@link #relieved} is called. */
    Optional<Relief> judge(Reading now) {
        long growth = now.historyBytes() - historyBytes;
        historyBytes = now.historyBytes();
        deletedBytes = Math.max(0, deletedBytes + growth - Math.clamp(growth, 0, now.writtenBytes()));
        members.keySet().retainAll(now.disks().keySet());
        List<Relief> wanted = new ArrayList<>();
        now.disks().forEach((node, disk) -> {
            long bytes = members.computeIfAbsent(node, _ -> new Member(now)).judge(now, disk);
            wanted.add(new Relief(bytes, node, disk.getSpareBytes()));
        });
        return wanted.stream().filter(relief -> relief.bytes() > 0).max(Comparator.comparingLong(Relief::bytes));
    }

    /**
     * @param revision the target of the proposed compaction
     * @return whether a disk had lacked space for a while
     */
    boolean relieved(long nowNanos, long revision) {
        for (Member member : members.values()) {
            member.writtenBytes = 0;
            if (member.overdue) {
                member.sinceNanos = nowNanos;
                member.awaitedRevision = revision;
            }
        }
        return members.values().stream().anyMatch(member -> member.overdue);
    }

    private final class Member {
        /** Since the disk became short, or was last relieved. */
        private long writtenBytes;
        /** When the disk began to lack space, or the space of a compaction last returned. */
        private long sinceNanos;

        private boolean wasShort;
        private boolean overdue;

        /** The compaction whose space must return before the disk is judged again. */
        private long awaitedRevision;
        /** The smallest size of the history since writes have been refused. */
        private long leastHistoryBytes = Long.MAX_VALUE;

        Member(Reading now) {
            sinceNanos = now.nanos();
            awaitedRevision = now.compactRevision();
        }

        long judge(Reading now, DiskSpace disk) {
            return Math.max(forWrites(now, disk), Math.max(forLastingLack(now, disk), forDeletes(now, disk)));
        }

        private long excessBytes(Reading now, DiskSpace disk) {
            return now.historyBytes() < -disk.getSpareBytes() ? 0 : Math.max(0, now.historyBytes() - limitBytes(disk));
        }

        private long forWrites(Reading now, DiskSpace disk) {
            long excess = excessBytes(now, disk);
            // The writes of the first reading may have come before the delete that made the disk short.
            writtenBytes = excess > 0 && wasShort ? writtenBytes + now.writtenBytes() : 0;
            wasShort = excess > 0;
            // After a large delete, writes first use the room that the disk had before it.
            long allowed = Math.max(smallBytes(disk) / STEPS, Math.min(deletedBytes, disk.getSpareBytes() / 2));
            return writtenBytes < allowed ? 0 : Math.min(excess, 2 * writtenBytes);
        }

        private long forLastingLack(Reading now, DiskSpace disk) {
            if (disk.getSpareBytes() > 0) {
                awaitedRevision = now.compactRevision();
            }
            // A proposed compaction may have failed.
            boolean awaitsSpace = disk.hasFreedRevision()
                    ? disk.getFreedRevision() < Math.min(awaitedRevision, now.compactRevision())
                    : now.rewriting();
            if (disk.getSpareBytes() > 0 || awaitsSpace) {
                sinceNanos = now.nanos();
            }
            long patience = now.isUrgent() ? URGENT_NANOS : PATIENCE_NANOS;
            overdue = now.nanos() - sinceNanos >= patience && excessBytes(now, disk) > 0;
            return overdue ? Math.max(-2 * disk.getSpareBytes(), smallBytes(disk) / STEPS) : 0;
        }

        /**
         * Keys that are deleted while writes are refused are meant to free space, even from a small history. Their
         * deletions also take space from the reserve until they are compacted.
         */
        private long forDeletes(Reading now, DiskSpace disk) {
            if (!now.refusing() || disk.getSpareBytes() > 0) {
                leastHistoryBytes = Long.MAX_VALUE;
                return 0;
            }
            leastHistoryBytes = Math.min(leastHistoryBytes, now.historyBytes());
            long deleted = now.historyBytes() - leastHistoryBytes;
            long least = Math.max(smallBytes(disk) / STEPS, -disk.getSpareBytes() / ROWS_PER_DELETION);
            return deleted < least ? 0 : Math.min(deleted, Math.max(least, -2 * disk.getSpareBytes()));
        }
    }
}
