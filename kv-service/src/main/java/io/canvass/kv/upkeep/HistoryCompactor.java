package io.canvass.kv.upkeep;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.canvass.kv.store.CompactionPolicy;
import io.canvass.kv.store.HistorySize;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Result;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically proposes, on the leader, to compact history beyond the {@code kv.history} limits. All replicas compact
 * at the same entry and free the disk space shortly afterwards.
 */
final class HistoryCompactor implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCompactor.class);

    /** While the history is small and nothing is written, the log time is stored this often. */
    private static final long IDLE_MILLIS = TimeUnit.HOURS.toMillis(1);
    /** A fast writer can fill a small disk within the default interval. */
    private static final Duration SIZE_INTERVAL = Duration.ofSeconds(1);
    /** History above its size is compacted to the limit less 1/SIZE_STEPS, so that not every check compacts. */
    private static final int SIZE_STEPS = 10;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final KvStore store;
    private final CompactionPolicy policy;
    private final HistorySize size;
    private final Supplier<Optional<HistoryLimit.Limit>> limit;
    private final LongSupplier nanoTime;
    private final BooleanSupplier leads;
    private final Predicate<Command> supported;
    private final Function<Command, CompletableFuture<Result>> propose;
    private final ScheduledExecutorService executor;
    private long startNanos;
    private Duration grace = Duration.ZERO;
    private long seenMillis;
    private long seenNanos;
    /** The revision at the previous check of the size. */
    private long checkedRevision;
    private long nextLogNanos;
    private final AgedRevision old;
    private final AgedRevision recent;

    private volatile CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

    /**
     * @param limit the current limit in bytes, if there is one; must not block
     * @param nanoTime like {@link System#nanoTime}
     * @param leads whether this node believes that it is the leader
     * @param supported whether all members can apply a command
     * @param propose returns a future that always completes
     * @param executor a dedicated executor, which {@link #close} shuts down
     */
    HistoryCompactor(
            KvStore store,
            CompactionPolicy policy,
            Supplier<Optional<HistoryLimit.Limit>> limit,
            LongSupplier nanoTime,
            BooleanSupplier leads,
            Predicate<Command> supported,
            Function<Command, CompletableFuture<Result>> propose,
            ScheduledExecutorService executor) {
        this.store = store;
        this.policy = policy;
        this.old = new AgedRevision(policy.maxAgeMillis());
        this.recent = new AgedRevision(policy.recentMillis());
        this.size = new HistorySize(store);
        this.limit = limit;
        this.nanoTime = nanoTime;
        this.nextLogNanos = nanoTime.getAsLong();
        this.leads = leads;
        this.supported = supported;
        this.propose = propose;
        this.executor = executor;
    }

    /** @param reconnectTime how long after a restart nothing is compacted for its age, because watchers are still to return */
    void start(Duration interval, Duration reconnectTime) {
        startNanos = nanoTime.getAsLong();
        grace = store.revision() > 1 ? reconnectTime : Duration.ZERO;
        ScheduledFuture<?> _ = executor.scheduleWithFixedDelay(this::tick, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        long sizeNanos = Math.min(interval.toNanos(), SIZE_INTERVAL.toNanos());
        ScheduledFuture<?> _ = executor.scheduleWithFixedDelay(this::checkSize, 0, sizeNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Every node measures, so that a new leader knows the size. The revisions since the previous check always stay,
     * because the response to a write may still read what the write replaced.
     */
    void checkSize() {
        long settled = checkedRevision;
        checkedRevision = store.revision();
        size.measure();
        if (leads.getAsBoolean() && inFlight.isDone() && !store.state().migrating()) {
            limit.get().filter(most -> size.bytes() > most.bytes()).ifPresent(most -> shrink(most, settled));
        }
    }

    private void shrink(HistoryLimit.Limit most, long settled) {
        long revision = Math.min(settled, size.revisionThatKeeps(most.bytes() - most.bytes() / SIZE_STEPS));
        if (revision <= store.compactRevision()) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.info("Compacting history up to revision {}, because its {} bytes exceed the limit of {} bytes ({})."
                    + " This is logged at most once a minute", revision, size.bytes(), most.bytes(), most.why());
        }
        compact(revision);
    }

    /** At most one proposal is in flight. */
    void tick() {
        try {
            // Every node takes samples, so that a new leader knows the age of the history.
            long now = nanoTime.getAsLong();
            old.look(now, store.revision());
            recent.look(now, store.revision());
            long logMillis = logTimeMillis();
            if (leads.getAsBoolean() && inFlight.isDone()) {
                target(logMillis).ifPresentOrElse(this::compact, () -> storeTime(logMillis));
            }
        } catch (RuntimeException e) {
            LOG.warn("Cannot determine which history to compact: {}", e.toString());
        }
    }

    private OptionalLong target(long logMillis) {
        if (nanoTime.getAsLong() - startNanos < grace.toNanos()) {
            return policy.target(store.state(), 0);
        }
        long atAge = revisionAt(logMillis - policy.maxAgeMillis(), old);
        if (size.bytes() > policy.smallBytes()) {
            long bySize = size.revisionThatKeeps(policy.smallBytes() - policy.smallBytes() / SIZE_STEPS);
            atAge = Math.max(atAge, Math.min(bySize, revisionAt(logMillis - policy.recentMillis(), recent)));
        }
        return policy.target(store.state(), atAge);
    }

    private long revisionAt(long logMillis, AgedRevision seen) {
        return Math.max(store.queries().revisionAt(logMillis).orElse(0), seen.revision());
    }

    /**
     * Only commands advance the log time, so restarts would keep an idle store's history young for months. A compaction
     * that deletes nothing stores the time. Its authorship makes the store sample its revision.
     */
    private void storeTime(long logMillis) {
        boolean keepsForWeeks = policy.recentMillis() < policy.maxAgeMillis();
        if (keepsForWeeks && logMillis - seenMillis >= IDLE_MILLIS && store.revision() > store.compactRevision()) {
            Command nothing = Command.newBuilder()
                    .setCompact(Compact.getDefaultInstance())
                    .setAuthorship(Authorship.getDefaultInstance())
                    .build();
            if (supported.test(nothing)) {
                send(nothing);
            }
        }
    }

    /**
     * The age of history is measured in log time, which can differ from the wall clock. This method extrapolates log time
     * while nothing is being written.
     */
    private long logTimeMillis() {
        long now = nanoTime.getAsLong();
        long applied = store.queries().timeMillis();
        if (applied != seenMillis) {
            seenMillis = applied;
            seenNanos = now;
        }
        return applied + TimeUnit.NANOSECONDS.toMillis(now - seenNanos);
    }

    private void compact(long revision) {
        Compact.Builder compact = Compact.newBuilder().setRevision(revision).setAutomatic(true);
        Command command = Command.newBuilder().setCompact(compact).build();
        if (!supported.test(command)) {
            command = Command.newBuilder().setCompact(compact.clearAutomatic()).build();
        }
        send(command);
    }

    private void send(Command command) {
        long revision = command.getCompact().getRevision();
        inFlight = propose.apply(command).whenComplete((_, failure) -> {
            if (failure != null) {
                // Expected while members run an older release. The next tick retries.
                LOG.debug("Could not compact history up to revision {}: {}", revision, failure.toString());
            }
        });
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kv.store.history", size::bytes)
                .baseUnit("bytes")
                .description("Estimated size of the replaced and deleted values that are kept, before compression")
                .register(registry);
        Gauge.builder("kv.store.history.limit",
                        () -> limit.get().map(most -> (double) most.bytes()).orElse(Double.POSITIVE_INFINITY))
                .baseUnit("bytes")
                .description("Size above which history is compacted, or +Inf. The leader's value applies")
                .register(registry);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
