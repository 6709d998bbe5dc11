package io.canvass.kv.replica;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.OptionalLong;

import com.sun.management.OperatingSystemMXBean;
import io.canvass.raft.runtime.ApplicationVitals;

/** What the replica cannot measure itself: free space, the forwarding of writes, and the CPU time of the process. */
public final class NodeVitals implements ApplicationVitals {
    private final SpaceGuard space;
    private final ForwardProgress sending;
    private final ForwardService receiving;
    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    public NodeVitals(SpaceGuard space, ForwardProgress sending, ForwardService receiving) {
        this.space = space;
        this.sending = sending;
        this.receiving = receiving;
    }

    @Override
    public boolean isUnfit() {
        return space.ownShortage().isPresent();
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
    public OptionalLong cpuNanos() {
        long nanos = system.getProcessCpuTime();
        return nanos < 0 ? OptionalLong.empty() : OptionalLong.of(nanos);
    }
}
