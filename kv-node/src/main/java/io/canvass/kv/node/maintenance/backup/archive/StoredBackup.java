package io.canvass.kv.node.maintenance.backup.archive;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.node.maintenance.backup.SnapshotHeader;

/**
 * A scheduled backup, as its file name describes it. The name is all that a node without the secret key can read.
 *
 * @param time in whole seconds
 * @param cluster the first eight and the last four digits of the cluster ID
 */
public record StoredBackup(String name, Instant time, long revision, String cluster, String node, long bytes) {
    /** How far the clocks of two machines may differ. */
    public static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    static final String PREFIX = "canvass-";
    static final String ENCRYPTED = ".age";
    static final Comparator<StoredBackup> OLDEST_FIRST =
            Comparator.comparing(StoredBackup::time).thenComparingLong(StoredBackup::revision).thenComparing(StoredBackup::name);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{8}T\\d{6}Z)-r(\\d+)-([0-9a-f]{12})-([\\w.-]+)\\.snapshot(\\.age)?");

    static String nameOf(SnapshotHeader header) {
        return PREFIX + TIME.format(header.createdAt()) + "-r" + header.revision() + "-" + shortId(header.clusterId()) + "-"
                + header.nodeId() + ".snapshot";
    }

    /** Empty for any other file. */
    public static Optional<StoredBackup> parse(String name, long bytes) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new StoredBackup(
                    name, TIME.parse(parts.group(1), Instant::from), Long.parseLong(parts.group(2)), parts.group(3), parts.group(4), bytes));
        } catch (DateTimeParseException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** IDs that were written by hand often differ only at their end. */
    private static String shortId(UUID clusterId) {
        String id = clusterId.toString();
        return id.substring(0, 8) + id.substring(id.length() - 4);
    }

    public boolean isOf(UUID clusterId) {
        return cluster.equals(shortId(clusterId));
    }

    /** Whether a key had ever been written. */
    public boolean hasData() {
        return revision > 0;
    }

    /** Whether the clock that dated this backup, or the one that gave {@code now}, was wrong. */
    public boolean isAheadOf(Instant now) {
        return time.isAfter(now.plus(CLOCK_SKEW));
    }

    public boolean encrypted() {
        return name.endsWith(ENCRYPTED);
    }
}
