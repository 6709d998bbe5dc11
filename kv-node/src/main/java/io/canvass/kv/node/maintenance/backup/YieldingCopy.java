package io.canvass.kv.node.maintenance.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.runtime.StateCopy;

/**
 * Deletes a backup's copy of the state before it fills the disk. No space is freed while the copy keeps the files, and
 * a follower cannot refuse writes. It has its own thread, because the backup may be waiting for its client.
 */
final class YieldingCopy implements StateCopy {
    private static final long CHECK_MILLIS = 200;

    private final StateCopy copy;
    private final GuardedScheduler timer = new GuardedScheduler("kv-snapshot-space");
    private volatile boolean yielded;

    /** @param filling see {@link Backups.Source#watchWrites} */
    YieldingCopy(StateCopy copy, BooleanSupplier filling) {
        this.copy = copy;
        var _ = timer.scheduleWithFixedDelay(() -> {
            if (filling.getAsBoolean()) {
                yielded = true;
                close();
            }
        }, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public Path directory() {
        return copy.directory();
    }

    @Override
    public LogBase base() {
        return copy.base();
    }

    @Override
    public List<File> files() {
        return copy.files();
    }

    /** Also call this after a failed read, so that a deleted file is not reported as damage. */
    void requireKept() throws Backups.NoSpaceException {
        if (yielded) {
            throw new Backups.NoSpaceException("keep a copy of the state while writes continue");
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        copy.close();
    }
}
