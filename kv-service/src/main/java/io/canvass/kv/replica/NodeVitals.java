package io.canvass.kv.replica;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.raft.runtime.ApplicationVitals;

/** What the replica cannot measure itself: free space, the forwarding of writes, backups, and the CPU time. */
public final class NodeVitals implements ApplicationVitals {
    private final SpaceGuard space;
    private final ForwardProgress sending;
    private final ForwardService receiving;
    private final Supplier<OptionalLong> cpuNanos;
    private final LongSupplier backupBytes;

    NodeVitals(SpaceGuard space, ForwardProgress sending, ForwardService receiving, Supplier<OptionalLong> cpuNanos,
            LongSupplier backupBytes) {
        this.backupBytes = backupBytes;
        this.cpuNanos = cpuNanos;
        this.space = space;
        this.sending = sending;
        this.receiving = receiving;
    }

    @Override
    public boolean isUnfit() {
        return space.ownShortage().isPresent();
    }

    @Override
    public long spareBytes() {
        return space.ownSpareBytes();
    }

    @Override
    public Duration unansweredFor() {
        return sending.unansweredFor();
    }

    @Override
    public Duration stateStalledFor() {
        return receiving.stalledFor();
    }

    @Override
    public long transferBytes() {
        return backupBytes.getAsLong();
    }

    @Override
    public OptionalLong cpuNanos() {
        return cpuNanos.get();
    }
}
