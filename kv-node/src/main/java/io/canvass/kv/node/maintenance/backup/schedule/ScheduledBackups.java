package io.canvass.kv.node.maintenance.backup.schedule;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.BackupRunningException;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.archive.Archive;
import io.canvass.kv.node.maintenance.backup.archive.Destination;
import io.canvass.kv.node.maintenance.backup.archive.Retention;
import io.canvass.kv.node.maintenance.backup.archive.StoredBackup;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.StatusReport;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the backups that are due or requested while this node leads. Every node lists the destination now and then, so
 * it can report the last backup even without a leader. All I/O runs on one thread of its own. Thread-safe.
 */
public final class ScheduledBackups implements Alarms, AutoCloseable {
    static final Duration FIRST_RETRY = Duration.ofSeconds(5);
    static final Duration LAST_RETRY = Duration.ofMinutes(10);
    static final Duration LIST_INTERVAL = Duration.ofMinutes(5);
    static final Duration LIST_LIMIT = Duration.ofMinutes(1);
    /** Above the number of requests that the nodes of a cluster let wait. */
    private static final int REMEMBERED_REQUESTS = 256;
    private static final long CLOSE_SECONDS = 2;
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackups.class);

    private final BackupPlan plan;
    private final Callable<Destination> destination;
    private final Backups backups;
    private final Node node;
    private final InstantSource clock;
    private final GuardedScheduler thread = new GuardedScheduler("kv-backup");
    private final AtomicLong failures = new AtomicLong();
    private final Instant started;
    private final EarlierBackups earlier;
    private final StartGuard guard;
    // Guarded by this.
    private final LinkedHashMap<String, CompletableFuture<StatusReport.Backup.Stored>> requests = new LinkedHashMap<>();
    /** Shared by the requests whose backup has not begun. */
    private Optional<CompletableFuture<StatusReport.Backup.Stored>> requested = Optional.empty();

    private volatile Optional<StoredBackup> last = Optional.empty();
    private volatile String failure = "";
    private volatile Instant retryAt = Instant.EPOCH;
    /** When the work in progress counts as stuck. A call to a dead mount cannot be ended, but it can be reported. */
    private volatile Instant stuckAt = Instant.MAX;
    private volatile boolean running;
    private volatile Duration lastDuration = Duration.ZERO;
    // Used only by the thread.
    private Instant lastAttempt = Instant.EPOCH;
    private Duration retryDelay = FIRST_RETRY;
    private boolean led;
    /** Whether the last backup failed after it had begun. */
    private boolean needsProbe;
    private boolean warnedOfVersions;

    /** This node's place in its cluster. */
    public interface Node {
        UUID clusterId();

        boolean leads();

        /** Waits until this node has applied every acknowledged write. Returns false if no majority confirms that in time. */
        boolean catchUp() throws InterruptedException;

        EmptyStartState emptyStart();

        /** Tries to make {@link #emptyStart} held on all nodes. Does not block. */
        void holdEmptyStart();
    }

    /** @param backups used by nothing else, and closed with this */
    public ScheduledBackups(BackupPlan plan, Callable<Destination> destination, Backups backups, Node node, InstantSource clock) {
        this.plan = plan;
        this.destination = destination;
        this.backups = backups;
        this.node = node;
        this.clock = clock;
        this.started = clock.instant();
        this.earlier = new EarlierBackups(plan.formedEmptyFile(), node.clusterId(), plan.settings().destination());
        this.guard = new StartGuard(earlier, node, clock);
    }

    public void start() {
        if (plan.isOn()) {
            plan.warning().ifPresent(warning -> LOG.warn("{}", warning));
            var _ = thread.scheduleWithFixedDelay(this::tick, guard.awaitsListing() ? 0 : 1, 1, TimeUnit.SECONDS);
        }
    }

    /** A sentence without a full stop while the cluster may have started empty by accident. Cheap, and does no I/O. */
    public Optional<String> whyClientsAreRefused() {
        return guard.refusal();
    }

    /**
     * Asks for a backup that begins after this call. A repeated ID gets the same backup.
     *
     * @return fails with an {@link IOException} that has the reason, or is cancelled if this node stops
     */
    public synchronized CompletableFuture<StatusReport.Backup.Stored> request(String id) {
        if (!plan.isOn()) {
            return CompletableFuture.failedFuture(new IOException("The leader has no kv.backup.destination"));
        }
        if (!requests.containsKey(id)) {
            requested = requested.or(() -> Optional.of(new CompletableFuture<>()));
            requests.put(id, requested.orElseThrow());
        }
        if (requests.size() > REMEMBERED_REQUESTS) {
            requests.pollFirstEntry();
        }
        return Objects.requireNonNull(requests.get(id));
    }

    private synchronized Optional<CompletableFuture<StatusReport.Backup.Stored>> takeRequested() {
        Optional<CompletableFuture<StatusReport.Backup.Stored>> taken = requested;
        requested = Optional.empty();
        return taken;
    }

    void tick() {
        guard.tellOtherNodes();
        Instant now = clock.instant();
        boolean leads = node.leads();
        if (leads != led || now.isBefore(lastAttempt)) {
            led = leads;
            lastAttempt = Instant.EPOCH;
            forgetFailure();
        }
        boolean wanted = failure.isEmpty()
                ? (leads && isDue()) || !now.isBefore(lastAttempt.plus(LIST_INTERVAL))
                : !now.isBefore(retryAt);
        Optional<CompletableFuture<StatusReport.Backup.Stored>> request = takeRequested();
        if (wanted || request.isPresent()) {
            attempt(request);
            lastAttempt = clock.instant();
        }
    }

    private void attempt(Optional<CompletableFuture<StatusReport.Backup.Stored>> request) {
        stuckAt = clock.instant().plus(LIST_LIMIT);
        try (Archive archive = new Archive(destination.call())) {
            UUID cluster = node.clusterId();
            List<StoredBackup> listed = archive.list();
            Instant now = clock.instant();
            if (earlier.update(listed, now)) {
                guard.alarm().ifPresent(alarm -> LOG.warn("{}", alarm.getDetail()));
            }
            guard.listingEnded();
            Set<String> notOwn = earlier.names();
            // A backup from a clock that was ahead must not postpone the next one.
            last = listed.reversed().stream()
                    .filter(backup -> backup.isOf(cluster) && !notOwn.contains(backup.name()) && !backup.isAheadOf(now))
                    .findFirst();
            if (request.isPresent() || (node.leads() && isDue())) {
                if (!node.catchUp()) {
                    throw new IOException("No majority has confirmed that this node's state is current.");
                }
                StoredBackup stored = backUp(archive);
                request.ifPresent(result -> result.complete(describe(stored)));
                prune(archive, stored);
            }
            forgetFailure();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception | LinkageError e) {
            guard.listingEnded();
            failed(e);
            request.filter(_ -> !thread.isShutdown()).ifPresent(result -> result.completeExceptionally(new IOException(
                    "The leader cannot back up to " + plan.settings().destination() + ". " + reason(e))));
        } finally {
            // This node is stopping, unless the request has its result.
            request.ifPresent(result -> result.cancel(false));
            running = false;
            stuckAt = Instant.MAX;
        }
    }

    private StoredBackup backUp(Archive archive) throws IOException, InterruptedException, BackupRunningException {
        KvProperties.Backup settings = plan.settings();
        Instant begun = clock.instant();
        running = true;
        stuckAt = begun.plus(settings.maxDuration());
        try {
            archive.discardUnfinished(abandonedBefore(begun));
        } catch (IOException e) {
            LOG.warn("Interrupted backups in {} could not be deleted. {}", settings.destination(), reason(e));
        }
        if (needsProbe) {
            archive.probe();
        }
        needsProbe = true;
        StoredBackup stored;
        try (Backups.Backup backup = backups.begin()) {
            backup.checkRows();
            stored = archive.save(backup, settings.recipients());
        }
        needsProbe = false;
        lastDuration = Duration.between(begun, clock.instant());
        last = Optional.of(stored);
        LOG.info("Saved and verified the backup {} in {} ({} bytes, {} ms)",
                stored.name(), settings.destination(), stored.bytes(), lastDuration.toMillis());
        forgetFailure();
        return stored;
    }

    /** See {@link Backups#isSending}. */
    public boolean isSending() {
        return backups.isSending();
    }

    /** A former leader finishes its backup, so younger files may be in use. */
    private Instant abandonedBefore(Instant begun) {
        return begun.minus(plan.settings().maxDuration()).minus(StoredBackup.CLOCK_SKEW);
    }

    private void prune(Archive archive, StoredBackup stored) {
        KvProperties.Backup settings = plan.settings();
        Retention retention = new Retention(settings.keep(), settings.keepDaily());
        try {
            archive.prune(stored, retention, abandonedBefore(stored.time()), earlier.names());
        } catch (IOException e) {
            LOG.warn("Expired backups in {} could not be deleted. {}", settings.destination(), reason(e));
        }
        if (archive.hasKeptDeletedFile() && !warnedOfVersions) {
            warnedOfVersions = true;
            LOG.warn("The bucket of {} keeps versions, so deleting a backup frees no space. Make sure that a lifecycle"
                    + " rule expires its noncurrent versions", settings.destination());
        }
    }

    private void forgetFailure() {
        failure = "";
        retryAt = Instant.EPOCH;
        retryDelay = FIRST_RETRY;
    }

    private void failed(Throwable e) {
        if (thread.isShutdown()) {
            return;
        }
        failures.incrementAndGet();
        retryAt = clock.instant().plus(retryDelay);
        failure = reason(e);
        boolean foreseen = e instanceof IOException || e instanceof InvalidSettingException;
        LOG.atWarn().setCause(foreseen ? null : e)
                .log("Cannot back up to {}, trying again in {} s. {}", plan.settings().destination(), retryDelay.toSeconds(), failure);
        retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), LAST_RETRY));
    }

    private static String reason(Throwable e) {
        return e instanceof FileSystemException file && file.getReason() == null
                ? file.getFile() + ": " + TextFile.reason(file)
                : Optional.ofNullable(e.getMessage()).filter(text -> !text.isEmpty()).orElseGet(e::toString);
    }

    private Instant dueAt() {
        return last.map(backup -> plan.schedule().after(backup.time())).orElse(started);
    }

    private boolean isDue() {
        return last.isEmpty() || !clock.instant().isBefore(dueAt());
    }

    private boolean isResponsible() {
        return plan.isOn() && node.leads();
    }

    private Optional<String> problem() {
        String why = clock.instant().isAfter(stuckAt) ? "The destination has not answered in time" : failure;
        return why.isEmpty() || !isResponsible()
                ? Optional.empty()
                : Optional.of("cannot back up to " + plan.settings().destination() + ". " + why.replaceFirst("\\.$", ""));
    }

    @Override
    public List<Alarm> current() {
        return Stream.of(problem().map(detail -> Alarms.of("BACKUP_FAILED", detail)), guard.alarm())
                .flatMap(Optional::stream)
                .toList();
    }

    /** Empty if no backups are scheduled. */
    public Optional<StatusReport.Backup> report() {
        if (!plan.isOn()) {
            return Optional.empty();
        }
        StatusReport.Backup.Builder report = StatusReport.Backup.newBuilder()
                .setDestination(plan.settings().destination())
                .setSchedule(plan.settings().schedule())
                .setEncrypted(!plan.settings().recipients().isEmpty())
                .setRunning(running)
                .setFailure(problem().orElse(""));
        if (isResponsible()) {
            report.setNextMillis(Math.max(dueAt().toEpochMilli(), retryAt.toEpochMilli()));
        }
        last.map(ScheduledBackups::describe).ifPresent(report::setLast);
        return Optional.of(report.build());
    }

    private static StatusReport.Backup.Stored describe(StoredBackup backup) {
        return StatusReport.Backup.Stored.newBuilder()
                .setName(backup.name())
                .setTimeMillis(backup.time().toEpochMilli())
                .setRevision(backup.revision())
                .setSizeBytes(backup.bytes())
                .setNode(backup.node())
                .build();
    }

    public void registerMeters(MeterRegistry registry) {
        Gauge.builder("kv.backup.last.success.timestamp", () -> last.map(backup -> backup.time().getEpochSecond()).orElse(0L))
                .description("Unix time of the last verified scheduled backup, or 0. A follower learns it within five minutes")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("kv.backup.last.size", () -> last.map(StoredBackup::bytes).orElse(0L))
                .description("Size of the last verified scheduled backup")
                .baseUnit("bytes")
                .register(registry);
        Gauge.builder("kv.backup.last.duration", () -> lastDuration.toMillis() / 1000.0)
                .description("Time that this node's last scheduled backup took, with its verification")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("kv.backup.overdue", () -> isResponsible() ? Math.max(0, Duration.between(dueAt(), clock.instant()).toSeconds()) : 0)
                .description("How long a scheduled backup has been due. Only the leader reports more than 0")
                .baseUnit("seconds")
                .register(registry);
        FunctionCounter.builder("kv.backup.failures", failures, AtomicLong::get)
                .description("Failed attempts to make a scheduled backup or to list its destination")
                .register(registry);
    }

    /** Gives a backup in progress a moment to discard its upload. */
    @Override
    public void close() {
        thread.shutdown();
        backups.close();
        try {
            var _ = thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
