package io.canvass.kv.node.maintenance.state;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

import io.canvass.kv.node.support.disk.FreeSpace;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a disk that is smaller than docs/operate/sizing.md advises. It raises no alarm, because an alarm would block
 * the rollout that grows the disk. One thread calls {@link #check}.
 */
final class DiskAdvice implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(DiskAdvice.class);
    private static final int COPIES = 3;
    private static final long FIXED_BYTES = 4_000_000_000L;

    private final Supplier<OptionalLong> stateBytes;
    private final Supplier<Optional<FreeSpace.Disk>> disk;
    private volatile long neededBytes = FIXED_BYTES;
    private long warnedBytes;

    DiskAdvice(Supplier<OptionalLong> stateBytes, Supplier<Optional<FreeSpace.Disk>> disk) {
        this.stateBytes = stateBytes;
        this.disk = disk;
    }

    /** Warns again whenever the need has grown by a tenth. */
    void check() {
        stateBytes.get().ifPresent(state -> {
            long needed = COPIES * state + FIXED_BYTES;
            neededBytes = needed;
            disk.get().filter(found -> found.totalBytes() > 0 && found.totalBytes() < needed)
                    .filter(_ -> needed > warnedBytes + warnedBytes / 10)
                    .ifPresent(small -> {
                        warnedBytes = needed;
                        LOG.warn("The disk that holds {} is too small: it has {} MiB, and a state of {} MiB needs {}"
                                + " MiB. Grow it, or the node may refuse writes and snapshots (docs/operate/sizing.md)",
                                small.directory(), small.totalBytes() >> 20, state >> 20, (needed >> 20) + 1);
                    });
        });
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kv.storage.needed", () -> neededBytes)
                .baseUnit("bytes")
                .description("Size of the disk that is advised for the current state")
                .register(registry);
    }
}
