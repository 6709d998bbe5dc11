package io.canvass.kv.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * The disk space that one database's compactions may use. A compaction writes its output before it deletes its input,
 * and a write of the log that meets a full disk in that moment halts the node. So RocksDB's compactions may take at
 * most half of the free space as input, and they get smaller as the disk fills.
 *
 * <p>An input that is linked into a checkpoint keeps its space. Such a compaction gives nothing back, so it gets no
 * part of the reserve. Thread-safe.
 */
final class CompactionBudget implements AutoCloseable {
    private static final long MIN_SLICE_BYTES = 4L << 20;
    /** A compaction of level 0 takes about three slices, and should fit into the budget. */
    private static final int SLICES_PER_BUDGET = 3;
    /** The files that are written today must still fit into the budget when only a tenth of the disk is free. */
    private static final int SLICES_PER_DISK = 20;
    /**
     * A flush that exceeds RocksDB's limit on space is a fatal error. So the limit is out of reach, and the buffer that
     * only compactions must leave takes all of it but their budget.
     */
    private static final long LIMIT_BYTES = 1L << 62;

    private final Path directory;
    private final StateSpace space;
    private final SstFileManager files;
    private volatile StateSpace.Reading disk;
    private volatile long sliceBytes = RocksDbOptions.MAX_SLICE_BYTES;
    /** The size of the files that checkpoints share. It is measured only while it is positive. */
    private volatile long sharedBytes;

    private boolean enforced = true;
    /** Whether running compactions may have begun with a budget that does not fit into the reserve. */
    private boolean hadRoom;

    /** Call this before the database opens, because compactions begin at once. */
    CompactionBudget(Path directory, StateSpace space) throws RocksDBException {
        this.directory = directory;
        this.space = space;
        files = new SstFileManager(Env.getDefault());
        files.setMaxAllowedSpaceUsage(LIMIT_BYTES);
        disk = space.measure();
        files.setCompactionBufferSize(LIMIT_BYTES - tableBytes(_ -> true) - budgetBytes());
    }

    private long tableBytes(Predicate<Path> which) {
        File[] tables = directory.toFile().listFiles((_, name) -> name.endsWith(StateDirectories.TABLE_SUFFIX));
        long bytes = 0;
        for (File table : tables == null ? new File[0] : tables) {
            bytes += which.test(table.toPath()) ? table.length() : 0;
        }
        return bytes;
    }

    static boolean isShared(Path file) {
        try {
            return Files.getAttribute(file, "unix:nlink") instanceof Integer links && links > 1;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Call this after a checkpoint. */
    synchronized void filesShared() {
        sharedBytes = files.getTotalSize();
    }

    /** Whether a second copy of the files that checkpoints share would make the disk low. */
    boolean isCrowded() {
        return sharedBytes > Math.max(0, disk.freeBytes() - disk.lowBytes());
    }

    DBOptions applyTo(DBOptions options) {
        return options.setSstFileManager(files);
    }

    /** Asks the operating system. */
    synchronized void measure() {
        long tableBytes = files.getTotalSize();
        disk = space.measure();
        sharedBytes = sharedBytes > 0 ? tableBytes(CompactionBudget::isShared) : 0;
        // With a buffer of 0, RocksDB would choose its own.
        files.setCompactionBufferSize(enforced ? LIMIT_BYTES - tableBytes - budgetBytes() : 1);
        long most = Math.min(
                unsharedBudgetBytes() / SLICES_PER_BUDGET, (tableBytes + disk.freeBytes()) / SLICES_PER_DISK);
        // Grow only with some space in hand, because each compaction lowers the free space for a moment.
        sliceBytes = Math.clamp(sliceBytes, sliceUpTo(most / 3 * 2), sliceUpTo(most));
    }

    /**
     * Returns true once, when the free space has fallen from well above the reserve into it. No compaction does that
     * within its budget, so something else has taken the space on which the running ones counted.
     */
    synchronized boolean hasLostItsRoom() {
        boolean lost = hadRoom && enforced && disk.spareBytes() < 0;
        hadRoom = disk.spareBytes() > disk.reserveBytes() / 2 || (hadRoom && disk.spareBytes() >= 0);
        return lost;
    }

    private static long sliceUpTo(long bytes) {
        return Math.clamp(Long.highestOneBit(bytes), MIN_SLICE_BYTES, RocksDbOptions.MAX_SLICE_BYTES);
    }

    /** Lets RocksDB start compactions of any size, until {@link #enforce}. */
    synchronized void suspend() {
        enforced = false;
        measure();
    }

    synchronized void enforce() {
        enforced = true;
        measure();
    }

    /**
     * The most that running compactions may take as input. Writes may use up the spare space while a compaction runs,
     * so one that is too large for the reserve gets only a third of that space.
     */
    long budgetBytes() {
        long unshared = unsharedBudgetBytes();
        return isCrowded() ? Math.clamp((disk.freeBytes() - disk.lowBytes()) / 3, 0, unshared) : unshared;
    }

    private long unsharedBudgetBytes() {
        long share = Math.min(disk.freeBytes() / 2, Math.max(disk.reserveBytes() / 2, disk.spareBytes() / 3));
        return Math.max(0, Math.min(share, disk.roomBytes()));
    }

    /** The size at which RocksDB should split its work. See {@link RocksDbOptions#scaled}. */
    long sliceBytes() {
        return sliceBytes;
    }

    /** The last measurement. */
    StateSpace.Reading disk() {
        return disk;
    }

    @Override
    public void close() {
        files.close();
    }
}
