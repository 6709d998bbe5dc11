package io.canvass.kv.node.support.disk;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.runtime.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors free disk space on a dedicated thread, so that a hung disk blocks no caller. A disk is low when its free
 * space falls below the reserve. To avoid flapping, it recovers only at 125% of the reserve. The same holds for its
 * inodes. Thread-safe.
 */
public final class FreeSpace implements AutoCloseable {
    /** The reserve is at most the disk size divided by this. Otherwise a small disk would always be low. */
    static final int MAX_SHARE = 10;
    /** A low disk recovers when its free space exceeds the reserve by 1/HYSTERESIS of the reserve. */
    static final int HYSTERESIS = 4;
    private static final int LENT_SHARE = 4;
    /** Enough for the flushes and compactions that follow the last write. */
    private static final long RESERVE_INODES = 256;
    /** An alarm is raised if no measurement finishes within this many intervals. */
    private static final int LATE_INTERVALS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

    private final List<Path> directories;
    private final long reserveBytes;
    private final Duration interval;
    private final Meter meter;
    private final LongSupplier clock;
    private Optional<GuardedScheduler> thread = Optional.empty();
    private volatile Reading reading;

    /** Asks the operating system; may block. */
    @FunctionalInterface
    public interface Meter {
        Capacity measure(Path directory) throws IOException;
    }

    /** @param usableBytes the space available to this process */
    public record Capacity(long usableBytes, long totalBytes, Inodes inodes) {
        public Capacity(long usableBytes, long totalBytes) {
            this(usableBytes, totalBytes, Inodes.UNKNOWN);
        }
    }

    /**
     * The last measurement of one directory.
     *
     * @param reserveBytes the free space below which the disk is low
     */
    public record Disk(Path directory, long freeBytes, long totalBytes, long reserveBytes, Inodes inodes, boolean low) {
        public Disk(Path directory, long freeBytes, long totalBytes, long reserveBytes, boolean low) {
            this(directory, freeBytes, totalBytes, reserveBytes, Inodes.UNKNOWN, low);
        }

        /** The free space above the reserve. A negative value is what a low disk lacks to recover. */
        public long spareBytes() {
            boolean lacksBytes = low && freeBytes < toRecover(reserveBytes);
            return freeBytes - (lacksBytes ? toRecover(reserveBytes) : reserveBytes);
        }
    }

    private record Reading(List<Disk> disks, Optional<String> failure, long atNanos) {}

    FreeSpace(List<Path> directories, long reserveBytes, Duration interval, Meter meter, LongSupplier clock) {
        this.directories = List.copyOf(directories);
        this.reserveBytes = reserveBytes;
        this.interval = interval;
        this.meter = meter;
        this.clock = clock;
        this.reading = new Reading(List.of(), Optional.empty(), clock.getAsLong());
    }

    /**
     * Measures immediately, and then periodically until closed.
     *
     * @param directories the directories to monitor; if a directory does not exist yet, its nearest existing parent is
     *     measured
     * @param reserveBytes the space to keep free on each disk, limited to a tenth of the disk
     */
    public static FreeSpace watch(Host host, Meter meter, List<Path> directories, long reserveBytes, Duration interval) {
        FreeSpace space = new FreeSpace(directories, reserveBytes, interval, meter, host::nanoTime);
        space.measure();
        GuardedScheduler thread = new GuardedScheduler(host, "kv-free-space");
        var _ = thread.scheduleWithFixedDelay(space::measure, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        space.thread = Optional.of(thread);
        return space;
    }

    /** The latest measurements; empty if none has succeeded. */
    public List<Disk> disks() {
        return reading.disks();
    }

    /** The latest measurement of one of the directories. */
    public Optional<Disk> disk(Path directory) {
        return disks().stream().filter(disk -> disk.directory().equals(directory)).findFirst();
    }

    /** The bytes that small writes may still use while a disk of this node is low; the minimum over its low disks. */
    public long lentBytes() {
        return reading.disks().stream().filter(Disk::low)
                .mapToLong(disk -> disk.inodes().free() < reserve(RESERVE_INODES, disk.inodes().total()) / LENT_SHARE
                        ? 0
                        : lentBytes(disk.totalBytes(), disk.spareBytes()))
                .min().orElse(Long.MAX_VALUE);
    }

    /**
     * The bytes that small writes may use on any member's low disk: a quarter of the reserve, while that much is free.
     *
     * @param spareBytes see {@link Disk#spareBytes}
     */
    public long lentBytes(long totalBytes, long spareBytes) {
        long reserve = reserve(reserveBytes, totalBytes);
        return spareBytes + toRecover(reserve) < reserve / LENT_SHARE ? 0 : reserve / LENT_SHARE;
    }

    /** A phrase that describes a low disk; empty if there is none. */
    public Optional<String> shortage() {
        return reading.disks().stream().filter(Disk::low).findFirst().map(FreeSpace::describe);
    }

    public List<Alarm> alarms() {
        Reading last = reading;
        List<Alarm> alarms = new ArrayList<>();
        // The directories are usually on one disk, so they share an alarm.
        List<Disk> low = last.disks().stream().filter(Disk::low).toList();
        if (!low.isEmpty()) {
            String others = low.stream().skip(1).map(disk -> "; space is also low for " + disk.directory()).collect(Collectors.joining());
            alarms.add(alarm("DISK_LOW", describe(low.getFirst()) + others + "; while this node is the leader, writes that need"
                    + " space are rejected. " + (lacksInodes(low.getFirst())
                            ? "Delete unrelated files, or grow the disk"
                            : "Delete keys and compact the history, or grow the disk")));
        }
        last.failure().ifPresent(why -> alarms.add(alarm("DISK_UNKNOWN", "free space could not be measured: " + why)));
        long age = clock.getAsLong() - last.atNanos();
        if (age > LATE_INTERVALS * interval.toNanos()) {
            alarms.add(alarm("DISK_UNKNOWN", "free space has not been measured for " + age / 1_000_000_000
                    + " s, because the disk is not responding"));
        }
        return alarms;
    }

    private static String describe(Disk disk) {
        if (lacksInodes(disk)) {
            return "the disk that holds " + disk.directory() + " has only " + disk.inodes().free() + " of "
                    + disk.inodes().total() + " inodes free (df -i)";
        }
        return "the disk that holds " + disk.directory() + " has " + disk.freeBytes() + " of " + disk.totalBytes()
                + " bytes free, less than the reserve of " + disk.reserveBytes() + " bytes (kv.disk.min-free)";
    }

    /** Whether a low disk has too few inodes to recover. */
    private static boolean lacksInodes(Disk disk) {
        return disk.inodes().free() < toRecover(reserve(RESERVE_INODES, disk.inodes().total()));
    }

    private static long toRecover(long reserve) {
        return reserve + reserve / HYSTERESIS;
    }

    /** Not thread-safe. */
    void measure() {
        Reading before = reading;
        List<Disk> disks = new ArrayList<>();
        try {
            for (int i = 0; i < directories.size(); i++) {
                boolean wasLow = i < before.disks().size() && before.disks().get(i).low();
                disks.add(measured(directories.get(i), wasLow));
            }
            reading = new Reading(List.copyOf(disks), Optional.empty(), clock.getAsLong());
        } catch (IOException | RuntimeException e) {
            if (before.failure().isEmpty()) {
                LOG.warn("Free space could not be measured", e);
            }
            // Keep the last measurement, so that a low disk stays low.
            reading = new Reading(before.disks(), Optional.of(e.toString()), clock.getAsLong());
        }
    }

    /** The free space, in bytes, below which a disk of this size is low. */
    public static long reserve(long configuredBytes, long totalBytes) {
        return Math.min(configuredBytes, totalBytes / MAX_SHARE);
    }

    private Disk measured(Path directory, boolean wasLow) throws IOException {
        Capacity room = meter.measure(directory);
        long reserve = reserve(reserveBytes, room.totalBytes());
        long inodes = reserve(RESERVE_INODES, room.inodes().total());
        boolean low = room.usableBytes() < (wasLow ? toRecover(reserve) : reserve)
                || room.inodes().free() < (wasLow ? toRecover(inodes) : inodes);
        Disk disk = new Disk(directory, room.usableBytes(), room.totalBytes(), reserve, room.inodes(), low);
        if (low && !wasLow) {
            LOG.warn("Low disk space. While this node is the leader, writes that need space are rejected: {}", describe(disk));
        } else if (wasLow && !low) {
            LOG.info("The disk that holds {} has {} bytes free again; accepting writes", directory, room.usableBytes());
        }
        return disk;
    }

    /** Does not wait for a measurement that hangs. */
    @Override
    public void close() {
        thread.ifPresent(GuardedScheduler::shutdown);
    }

    /** Measures the nearest existing parent if the directory does not exist yet. */
    public static Capacity measureDisk(Path directory) throws IOException {
        Path existing = directory.toAbsolutePath().normalize();
        while (Files.notExists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        FileStore store = Files.getFileStore(existing);
        return new Capacity(store.getUsableSpace(), store.getTotalSpace(), Inodes.of(existing));
    }

    private static Alarm alarm(String code, String detail) {
        return Alarm.newBuilder().setCode(code).setDetail(detail).build();
    }
}
