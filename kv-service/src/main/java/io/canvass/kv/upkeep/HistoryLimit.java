package io.canvass.kv.upkeep;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.config.KvProperties;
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

    private final Optional<DataSize> maxSize;
    private final boolean applies;

    /** @param why a phrase for the log */
    record Limit(long bytes, String why) {}

    private HistoryLimit(Optional<DataSize> maxSize, boolean applies) {
        this.maxSize = maxSize;
        this.applies = applies;
    }

    /** @param settings shows whether a retention is configured, which counts even if it equals the default */
    public static HistoryLimit of(KvProperties.History history, Binder settings) {
        boolean retention = List.of("kv.history.max-age", "kv.history.max-revisions").stream()
                .anyMatch(name -> !settings.bind(name, String.class).orElse("").isEmpty());
        return new HistoryLimit(Optional.ofNullable(history.maxSize()), history.maxSize() != null || !retention);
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
