package io.canvass.kv.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.store.model.DiskReserve;

/** Measures the state's disk, and decides how much rewrites, snapshots, healing and backups may use. Thread-safe. */
public final class StateSpace {
    /** Left for the log, however little is free. */
    static final long MARGIN_BYTES = 4L << 20;
    /** The free space of a file system that reports no size. */
    private static final long UNKNOWN_BYTES = 1L << 60;
    /** With fewer, the disk counts as full. A flush creates a file for each column family. */
    private static final long MIN_FREE_INODES = 16;

    private final LongSupplier meter;
    private final AtomicLong appliedBytes = new AtomicLong();
    private volatile Supplier<DiskReserve> reserve = () -> DiskReserve.NONE;
    private volatile long refusedBytes;

    public record Reading(long freeBytes, long reserveBytes) {
        /** The space for new work. Only a low disk lends its reserve, because it could not shrink without. */
        long roomBytes() {
            return freeBytes - Math.max(floorBytes(), isLow() ? 0 : reserveBytes);
        }

        /**
         * The free space at which a compaction that starts now, without a budget, must stop. It lies within the
         * reserve, where writes are refused. Otherwise they could cancel the work that makes space for them.
         */
        long floorBytes() {
            return Math.max(MARGIN_BYTES, Math.min(freeBytes, reserveBytes) / 2);
        }

        /** Like {@link #floorBytes}, while checkpoints crowd the disk. Writes keep half of their space. */
        long crowdedFloorBytes() {
            return Math.max(lowBytes(), (freeBytes + lowBytes()) / 2);
        }

        /** The free space above the reserve; negative if there is none. */
        public long spareBytes() {
            return freeBytes - reserveBytes;
        }

        /** Whether writes may be refused. They resume a quarter above the reserve. */
        boolean isLow() {
            return freeBytes < lowBytes();
        }

        long lowBytes() {
            return reserveBytes + reserveBytes / 4;
        }
    }

    StateSpace(LongSupplier meter) {
        this.meter = meter;
    }

    /** @param directory must exist when it is measured */
    public static StateSpace of(Path directory) {
        File file = directory.toFile();
        return new StateSpace(() -> {
            long usable = file.getUsableSpace();
            return usable == 0 && file.getTotalSpace() == 0 ? UNKNOWN_BYTES : Math.min(usable, UNKNOWN_BYTES);
        });
    }

    /** @param latest must not block */
    public void keepFree(Supplier<DiskReserve> latest) {
        reserve = latest;
    }

    /** Asks the operating system. */
    public Reading measure() {
        DiskReserve disk = reserve.get();
        return new Reading(disk.freeInodes() < MIN_FREE_INODES ? 0 : meter.getAsLong(), disk.bytes());
    }

    /** @throws IOException if the rest of a snapshot does not fit */
    void admit(long bytes) throws IOException {
        Reading disk = measure();
        refusedBytes = bytes > disk.roomBytes() ? bytes : 0;
        if (bytes > disk.roomBytes()) {
            throw new IOException("It needs " + bytes + " bytes besides the reserve (kv.disk.min-free). Free "
                    + (bytes - disk.spareBytes()) + " bytes on the disk that holds the state, or grow it");
        }
    }

    /** Like {@link #admit}, for a copy of unknown size that begins now. The result tests the size of its next part. */
    public LongPredicate admitParts() {
        Reading first = measure();
        return bytes -> first.freeBytes() - measure().freeBytes() + bytes <= first.roomBytes();
    }

    /** The size of the snapshot that the store needs but had no space for, or 0. */
    public long refusedBytes() {
        return refusedBytes;
    }

    void applied(long bytes) {
        appliedBytes.addAndGet(bytes);
        refusedBytes = 0;
    }

    /** The size of all entries that were applied since the store was opened. */
    public long appliedBytes() {
        return appliedBytes.get();
    }

    /** Returns a check that is true if the disk is low, and the writes since this call exceed its free space. */
    public BooleanSupplier watchWrites() {
        long before = appliedBytes();
        return () -> meter.getAsLong() < Math.min(reserve.get().bytes(), appliedBytes() - before);
    }
}
