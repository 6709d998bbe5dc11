package io.canvass.kv.upkeep;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.CompactionPolicy;
import io.canvass.proto.kv.v1.DiskSpace;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.unit.DataSize;

/**
 * Decides how many bytes of history the cluster keeps. All members hold the same history, so the tightest disk counts.
 *
 * <p>The limit shrinks with the free space above the reserve. History therefore goes while there is still room for the
 * writes that arrive until its space has returned. The limit depends only on the latest measurement, so space that
 * returns late does not cost more history.
 */
public final class HistoryLimit {
    /** Less history frees too little to be worth failing the reads and watches that are in progress. */
    static final long MIN_BYTES = 1 << 20;

    /** By default, history may take the disk's size divided by this. Until RocksDB has rewritten it, it takes more. */
    private static final int DISK_SHARE = 5;
    /** History may be this many times the free space above the reserve. */
    private static final int TIMES_SPARE = 2;

    /** History may exceed its revision limit by 1/STEPS before it is compacted. */
    private static final long STEPS = 100;

    /** By default, older history is kept only while all history fits in {@link #SMALL_BYTES}. */
    private static final Duration RECENT = Duration.ofHours(1);

    private static final long SMALL_BYTES = 128L << 20;

    private final CompactionPolicy policy;
    private final Optional<DataSize> maxSize;
    private final boolean applies;

    /** @param why a phrase for the log */
    record Limit(long bytes, String why) {}

    private HistoryLimit(CompactionPolicy policy, Optional<DataSize> maxSize, boolean applies) {
        this.policy = policy;
        this.maxSize = maxSize;
        this.applies = applies;
    }

    /** @param settings shows whether a retention is configured, which counts even if it equals the default */
    public static HistoryLimit of(KvProperties.History history, Binder settings) {
        long ageMillis = history.maxAge().toMillis();
        long step = history.maxRevisions() / STEPS;
        boolean hasAge = isSet("kv.history.max-age", settings);
        CompactionPolicy policy = hasAge
                ? new CompactionPolicy(ageMillis, history.maxRevisions(), step)
                : new CompactionPolicy(ageMillis, history.maxRevisions(), step, RECENT.toMillis(), SMALL_BYTES);
        boolean retention = hasAge || isSet("kv.history.max-revisions", settings);
        Optional<DataSize> maxSize = Optional.ofNullable(history.maxSize());
        return new HistoryLimit(policy, maxSize, maxSize.isPresent() || !retention);
    }

    /** The limits that do not depend on the disks. */
    CompactionPolicy policy() {
        return policy;
    }

    private static boolean isSet(String name, Binder settings) {
        return !settings.bind(name, String.class).orElse("").isEmpty();
    }

    /**
     * @param disks the members' disks by node ID
     * @return empty if the history has no limit in bytes
     */
    Optional<Limit> on(Map<String, DiskSpace> disks) {
        if (!applies) {
            return Optional.empty();
        }
        List<Limit> limits = new ArrayList<>();
        maxSize.ifPresent(size -> limits.add(new Limit(size.toBytes(), "kv.history.max-size")));
        disks.forEach((node, disk) -> {
            if (maxSize.isEmpty()) {
                limits.add(new Limit(disk.getTotalBytes() / DISK_SHARE,
                        "a fifth of the disk of " + node + ", the default of kv.history.max-size"));
            }
            // A file system without a size can report nearly the largest number.
            long spare = Math.min(disk.getSpareBytes(), Long.MAX_VALUE / TIMES_SPARE);
            limits.add(new Limit(Math.max(MIN_BYTES, TIMES_SPARE * spare),
                    "the disk of " + node + " has only " + spare + " bytes free above its reserve"));
        });
        return limits.stream().min(Comparator.comparingLong(Limit::bytes));
    }
}
