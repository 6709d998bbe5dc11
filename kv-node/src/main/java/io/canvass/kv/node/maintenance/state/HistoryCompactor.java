package io.canvass.kv.node.maintenance.state;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.store.CompactionPolicy;
import io.canvass.kv.store.HistorySize;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.DiskSpace;
import io.canvass.proto.kv.v1.Result;
import io.micrometer.core.instrument.FunctionCounter;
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
    /** History above its size limit is compacted to the limit less 1/SIZE_STEPS, so that not every check compacts. */
    private static final int SIZE_STEPS = 10;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final KvStore store;
    private final CompactionPolicy policy;
    private final HistorySize size;
    private final HistoryLimit limit;
    private final Disks disks;
    private final DiskShortage shortage;
    private final AtomicLong shortenedRevisions = new AtomicLong();
    private final LongSupplier nanoTime;
    private final BooleanSupplier leads;
    private final Function<Command, CompletableFuture<Result>> propose;
    private final ScheduledExecutorService executor;
    private long startNanos;
    private Duration grace = Duration.ZERO;
    private long seenMillis;
    private long seenNanos;
    /** The revision at the previous check of the size. */
    private long checkedRevision;
    private long checkedBytes;
    /** The files are rewritten once the history up to this revision is deleted; 0 if that is not needed. */
    private long rewriteRevision;

    private CompletableFuture<?> rewrite = CompletableFuture.completedFuture(null);

    private long nextWarningNanos;
    private long nextLogNanos;
    private final AgedRevision old;
    private final AgedRevision recent;

    private volatile CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

    /**
     * Neither part may block.
     *
     * @param members by node ID
     * @param refuseWrites whether this node, as leader, refuses writes for lack of space
     */
    record Disks(Supplier<Map<String, DiskSpace>> members, BooleanSupplier refuseWrites) {}

    /**
     * @param nanoTime like {@link System#nanoTime}
     * @param leads whether this node believes that it is the leader
     * @param propose returns a future that always completes
     * @param executor a dedicated executor, which {@link #close} shuts down
     */
    HistoryCompactor(
            KvStore store,
            HistoryLimit limit,
            Disks disks,
            LongSupplier nanoTime,
            BooleanSupplier leads,
            Function<Command, CompletableFuture<Result>> propose,
            ScheduledExecutorService executor) {
        this.store = store;
        this.policy = limit.policy();
        this.old = new AgedRevision(policy.maxAgeMillis());
        this.recent = new AgedRevision(policy.recentMillis());
        this.size = new HistorySize(store);
        this.limit = limit;
        this.disks = limit.yieldsToDisks() ? disks : new Disks(Map::of, () -> false);
        this.shortage = new DiskShortage(limit.timesSpare());
        this.nanoTime = nanoTime;
        this.nextLogNanos = nanoTime.getAsLong();
        this.nextWarningNanos = nextLogNanos;
        this.leads = leads;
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
        long written = store.space().appliedBytes() - checkedBytes;
        checkedBytes += written;
        Optional<DiskShortage.Relief> relief = shortage.judge(new DiskShortage.Reading(
                nanoTime.getAsLong(), store.compactRevision(), size.diskBytes(), (long) (written * size.diskShare()),
                size.isComplete() && disks.refuseWrites().getAsBoolean(), isRewriting(), disks.members().get()));
        if (leads.getAsBoolean() && inFlight.isDone() && !store.state().migrating()) {
            long bySize = size.bytes() > limit.maxBytes()
                    ? Math.min(settled, size.revisionThatKeeps(limit.maxBytes() - limit.maxBytes() / SIZE_STEPS))
                    : 0;
            long byDisk = relief.map(wanted -> revisionThatFrees(wanted.bytes(), settled)).orElse(0L);
            if (byDisk > Math.max(bySize, store.compactRevision())) {
                shorten(byDisk, relief.orElseThrow());
            } else if (bySize > store.compactRevision()) {
                shrink(bySize);
            }
        }
        if (rewriteRevision > 0 && store.reclaimedRevision() >= rewriteRevision) {
            rewriteRevision = 0;
            // The store logs a failure.
            rewrite = store.rewriteFiles();
        }
    }

    private boolean isRewriting() {
        return (rewriteRevision > 0 && store.compactRevision() >= rewriteRevision) || !rewrite.isDone();
    }

    /** The revision to compact to, to free this much disk space; 0 if all history is newer than {@code settled}. */
    private long revisionThatFrees(long diskBytes, long settled) {
        long revision = size.revisionThatKeeps(size.bytes() - (long) (diskBytes / size.diskShare()));
        return size.revisionThatKeeps(size.bytes() - 1) > settled ? 0 : Math.min(settled, revision);
    }

    private void shrink(long revision) {
        long now = nanoTime.getAsLong();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.info("Compacting history up to revision {}, because its {} bytes exceed the limit of {} bytes"
                    + " (kv.history.max-size). This is logged at most once a minute",
                    revision, size.bytes(), limit.maxBytes());
        }
        compact(revision);
    }

    private void shorten(long revision, DiskShortage.Relief relief) {
        long now = nanoTime.getAsLong();
        long spare = relief.spareBytes();
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + LOG_INTERVAL_NANOS;
            LOG.warn("Compacting history up to revision {} before its time, because it takes {} bytes, and the disk of"
                    + " {} {}. Earlier changes can no longer be undone. Free space on that disk, or grow it. This is"
                    + " logged at most once a minute", revision, size.diskBytes(), relief.node(),
                    spare < 0 ? "lacks " + -spare + " bytes" : "has only " + spare + " bytes free above its reserve");
        }
        long revisions = revision - store.compactRevision();
        compact(revision);
        inFlight = inFlight.thenRun(() -> shortenedRevisions.addAndGet(revisions));
        if (shortage.relieved(now, revision) && !disks.refuseWrites().getAsBoolean()) {
            // The member that lacks space may be waiting for a snapshot, which is as large as this node's files.
            rewriteRevision = revision;
        }
    }

    /** The size of the state without the history that a full disk would compact; empty until the history is measured. */
    OptionalLong lastingBytes() {
        return size.isComplete()
                ? OptionalLong.of(Math.max(0, store.sizeBytes() - (limit.yieldsToDisks() ? size.diskBytes() : 0)))
                : OptionalLong.empty();
    }

    /** The history size above which history is compacted, before compression. */
    private double limitBytes() {
        return disks.members().get().values().stream()
                .mapToDouble(disk -> shortage.limitBytes(disk) / size.diskShare())
                .reduce(limit.maxBytes() == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : limit.maxBytes(), Math::min);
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
     * Only commands advance the log time, so with restarts an idle store's history might not age for months. A
     * compaction that deletes nothing stores the time. It has an authorship, which makes the store sample its revision.
     */
    private void storeTime(long logMillis) {
        boolean keepsForWeeks = policy.recentMillis() < policy.maxAgeMillis();
        if (keepsForWeeks && logMillis - seenMillis >= IDLE_MILLIS && store.revision() > store.compactRevision()) {
            Command nothing = Command.newBuilder()
                    .setCompact(Compact.getDefaultInstance())
                    .setAuthorship(Authorship.getDefaultInstance())
                    .build();
            send(nothing);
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
        send(Command.newBuilder().setCompact(compact).build());
    }

    private void send(Command command) {
        long revision = command.getCompact().getRevision();
        inFlight = propose.apply(command).whenComplete((_, failure) -> {
            if (failure != null) {
                // The next tick retries.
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
        Gauge.builder("kv.store.history.disk", size::diskBytes)
                .baseUnit("bytes")
                .description("Estimated disk space of the history, after compression")
                .register(registry);
        FunctionCounter.builder("kv.store.history.shortened", shortenedRevisions, AtomicLong::doubleValue)
                .description("Revisions that this node, as leader, compacted early because a disk was short")
                .register(registry);
        Gauge.builder("kv.store.history.limit", this::limitBytes)
                .baseUnit("bytes")
                .description("Size above which further writes displace history, or +Inf. The leader's value applies")
                .register(registry);
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
