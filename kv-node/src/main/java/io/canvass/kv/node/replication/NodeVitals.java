package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.canvass.raft.runtime.ApplicationVitals;

/** What the replica cannot measure itself: free space, the forwarding of writes, backups, and the CPU time. */
public final class NodeVitals implements ApplicationVitals {
    private final SpaceGuard space;
    private final ForwardProgress sending;
    private final ForwardService receiving;
    private final Supplier<OptionalLong> cpuNanos;
    private final BooleanSupplier sendsBackup;

    NodeVitals(SpaceGuard space, ForwardProgress sending, ForwardService receiving, Supplier<OptionalLong> cpuNanos,
            BooleanSupplier sendsBackup) {
        this.sendsBackup = sendsBackup;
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
    public boolean isSending() {
        return sendsBackup.getAsBoolean();
    }

    @Override
    public OptionalLong cpuNanos() {
        return cpuNanos.get();
    }
}
