package io.canvass.kv.node.health;

import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.EtcdPortIsSet;
import io.canvass.kv.node.replication.WriteOutcomes;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Conditional;
import org.springframework.stereotype.Component;

/** This node's figures under the names that etcd's alerts use. They are public, so they name no key or user. Thread-safe. */
@Component
@Conditional(EtcdPortIsSet.class)
public final class EtcdMetrics {
    /** Callers need no credentials, so they share the work. */
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final PrometheusMeterRegistry registry;
    private @Nullable CompletableFuture<String> latest;
    private long latestNanos;

    EtcdMetrics(EtcdRaftMeters events, NodeHealth node, WriteOutcomes writes, StorageSizes sizes, FreeSpace space) {
        registry = events.registry();
        gauge("etcd.server.has.leader", "1 if this node is in contact with a leader", () -> node.nodeStatus().hasFreshLeader() ? 1 : 0);
        gauge("etcd.server.is.leader", "1 if this node leads", () -> RaftReport.role(node.nodeStatus()).equals("LEADER") ? 1 : 0);
        FunctionCounter.builder("etcd.server.proposals.failed", writes, WriteOutcomes::countFailed)
                .description("Writes that the cluster did not accept, or whose outcome is unknown")
                .register(registry);
        LongSupplier size = () -> sizes.bytes().getOrDefault("state", 0L);
        gauge("etcd.mvcc.db.total.size.in.bytes", "Approximate size of the state", size::getAsLong);
        gauge("etcd.mvcc.db.total.size.in.use.in.bytes", "The same size, because the state frees its space by itself",
                size::getAsLong);
        gauge("etcd.server.quota.backend.bytes", "Size of the state plus the free space above the reserve",
                () -> size.getAsLong() + usableBytes(space));
    }

    private static double usableBytes(FreeSpace space) {
        return space.disks().stream().mapToDouble(disk -> Math.max(0, disk.freeBytes() - disk.reserveBytes())).min().orElse(Double.NaN);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(registry);
    }

    /** Returns what records the duration, in nanoseconds, of each call of this method that ends with this code. */
    public LongConsumer calls(MethodDescriptor<?, ?> method, Status.Code code) {
        Tags tags = Tags.of(
                "grpc_service", Objects.toString(method.getServiceName(), ""),
                "grpc_method", Objects.toString(method.getBareMethodName(), ""),
                "grpc_type", method.getType().name().toLowerCase(Locale.ROOT).replace("streaming", "stream"));
        Timer durations = EtcdRaftMeters.histogram("grpc.server.handling", "Duration of calls").tags(tags).register(registry);
        Counter ended =
                Counter.builder("grpc.server.handled").description("Ended calls").tags(tags.and("grpc_code", nameInGo(code))).register(registry);
        return nanos -> {
            durations.record(nanos, TimeUnit.NANOSECONDS);
            ended.increment();
        };
    }

    private static String nameInGo(Status.Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default -> Arrays.stream(code.name().split("_"))
                    .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining());
        };
    }

    /** The metrics in Prometheus's text format. Never blocks. */
    public synchronized CompletableFuture<String> scrape() {
        long now = System.nanoTime();
        if (latest == null || (latest.isDone() && now - latestNanos > SHARED_NANOS)) {
            latestNanos = now;
            latest = CompletableFuture.supplyAsync(registry::scrape, Thread::startVirtualThread);
        }
        return latest;
    }
}
