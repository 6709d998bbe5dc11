package io.canvass.kv.node.health;

import java.util.function.ToDoubleFunction;

import io.canvass.kv.node.support.disk.FreeSpace;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Metrics for the fullest data disk, from the latest measurement. */
final class DiskMeters implements MeterBinder {
    private final FreeSpace space;

    DiskMeters(FreeSpace space) {
        this.space = space;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bytes(registry, "kv.storage.free", "Free disk space available to this node", FreeSpace.Disk::freeBytes);
        bytes(registry, "kv.storage.total", "Total size of the disk", FreeSpace.Disk::totalBytes);
        bytes(registry, "kv.storage.reserve", "Free space below which writes that need space are rejected",
                FreeSpace.Disk::reserveBytes);
        Gauge.builder("kv.storage.low", space, s -> s.shortage().isPresent() ? 1 : 0)
                .description("1 while this node rejects writes because disk space is low")
                .register(registry);
    }

    private void bytes(
            MeterRegistry registry, String name, String description, ToDoubleFunction<FreeSpace.Disk> value) {
        Gauge.builder(name, space, s -> ofFullest(s, value))
                .baseUnit("bytes")
                .description(description)
                .register(registry);
    }

    /** Returns NaN before the first successful measurement. */
    private static double ofFullest(FreeSpace space, ToDoubleFunction<FreeSpace.Disk> value) {
        return space.disks().stream()
                .min((one, other) -> Long.compare(
                        one.freeBytes() - one.reserveBytes(), other.freeBytes() - other.reserveBytes()))
                .stream()
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }
}
