package io.canvass.spring.config;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.spring.internal.ConfigStatus;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Follows the store until its thread is interrupted, and knows whether the application has the store's values.
 *
 * <p>A failed check is repeated every 10 s. A revision that a bean has rejected is tried again only at the next write
 * to the imported keys.
 */
final class Reloader implements ConfigStatus {
    private static final Log LOG = LogFactory.getLog(Reloader.class);
    private static final long RECONNECT_MILLIS = 2000;
    private static final long REREAD_MILLIS = 200;
    /** A check may depend on more than the store, such as on a file that appears later. */
    private static final long RECHECK_MILLIS = 10_000;

    private final CanvassClient client;
    private final Imports imports;
    private final Updater updater;
    private final Fallback fallback;
    private final ApplicationEventPublisher events;
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private volatile Optional<String> problem = Optional.empty();
    private volatile Optional<Long> applyingSinceNanos = Optional.empty();
    private volatile @Nullable Feed feed;
    private volatile Progress progress = new Progress(0, 0, Optional.empty());
    private final Map<String, String> reportProblems = new ConcurrentHashMap<>();
    private final List<Runnable> observers = new CopyOnWriteArrayList<>();
    /** What was last logged as a problem. Used only by the reloader's thread. */
    private String logged = "";
    /** Where the values came from. Used only by the reloader's thread. */
    private Imports.Provenance.Kind origin;
    /** The files that the stored files import. Used only by the reloader's thread. */
    private Set<Location> neighbours = Set.of();

    /**
     * @param applied 0 before the first revision
     * @param refused 0 if the latest revision was applied
     */
    record Progress(long applied, long refused, Optional<Feed.Revision> latest) {}

    Reloader(CanvassClient client, Imports imports, Updater updater, Fallback fallback, ApplicationEventPublisher events) {
        this.client = client;
        this.imports = imports;
        this.updater = updater;
        this.fallback = fallback;
        this.events = events;
        this.origin = imports.provenance().kind();
        if (imports.provenance().kind() == Imports.Provenance.Kind.STORE) {
            firstAttempt.countDown();
        } else {
            problem = Optional.of("The configuration " + imports.entries() + " has not been loaded from the store yet");
        }
    }

    @Override
    public Optional<String> problem(Duration wait) throws InterruptedException {
        var unused = firstAttempt.await(wait.toNanos(), TimeUnit.NANOSECONDS);
        return problem();
    }

    Optional<String> problem() {
        return problem.or(() -> Optional.ofNullable(feed).flatMap(Feed::outage).map(this::cannotWatch)).or(this::heldUp)
                .or(updater::rejected).or(() -> reportProblems.values().stream().findFirst());
    }

    /** Why the instance cannot report, by folder. */
    Map<String, String> reportProblems() {
        return reportProblems;
    }

    @Override
    public List<String> restart() {
        return updater.restart();
    }

    @Override
    public long revision() {
        return progress().applied();
    }

    @Override
    public long refusedRevision() {
        return progress().refused();
    }

    Updater updater() {
        return updater;
    }

    Progress progress() {
        Progress now = progress;
        return now.refused() == 0 && updater.rejected().isPresent()
                ? new Progress(now.applied(), now.applied(), now.latest()) : now;
    }

    /** The observer runs on the reloader's thread after each revision, and must not block. */
    void observe(Runnable observer) {
        observers.add(observer);
    }

    private void advance(Progress next) {
        progress = next;
        observers.forEach(Runnable::run);
    }

    /**
     * Keeps the last revision number if the configuration is unchanged. The watches also see other keys, such as locks
     * and reports. If these raised the number, each report could cause the next.
     */
    private Feed.Revision numbered(Feed.Revision revision) {
        long written = Objects.requireNonNull(feed).lastWrite(revision.snapshot());
        return progress.latest().filter(last -> last.snapshot().equals(revision.snapshot()) && written <= last.number())
                .orElse(revision);
    }

    private Optional<String> heldUp() {
        return applyingSinceNanos.filter(since -> System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(RECHECK_MILLIS)).map(since ->
                "A listener or a bean has held up the changes of " + imports.entries() + " for " + RECHECK_MILLIS / 1000 + " s or more");
    }

    private String cannotWatch(CanvassException reason) {
        return "Cannot watch " + imports.entries() + " for changes, trying again. " + reason.getMessage();
    }

    void run() {
        imports.reads().startEnds();
        try {
            while (true) {
                Set<Location> watched = neighbours;
                try (Feed opened = new Feed(client, imports.entries(), watched)) {
                    feed = opened;
                    opened.open();
                    follow(opened, watched);
                    if (!neighbours.equals(watched)) {
                        continue;
                    }
                    String text = "Reading " + imports.entries() + " again, because the cluster changed or its history was compacted";
                    report(text, text, () -> LOG.warn(text));
                    Thread.sleep(REREAD_MILLIS);
                } catch (CanvassException e) {
                    if (Thread.currentThread().isInterrupted()) {
                        return;
                    }
                    report(cannotWatch(e), e.type(), () -> LOG.warn(cannotWatch(e)));
                    // The file that cannot be watched may no longer be imported.
                    neighbours = Set.of();
                    Thread.sleep(RECONNECT_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            // The application is stopping.
        }
    }

    private Feed.Revision withNeighbours(Feed.Revision revision) {
        Snapshot all = imports.neighbours()
                .complete(imports.entries(), revision.snapshot(), file -> file.textsAt(client, revision.number()));
        neighbours = new HashSet<>(all.texts().keySet());
        imports.locations().forEach(neighbours::remove);
        return new Feed.Revision(revision.number(), all);
    }

    /** Returns when the feed is over, or when other files must be watched. */
    private void follow(Feed opened, Set<Location> watched) throws InterruptedException {
        boolean first = true;
        Optional<Feed.Revision> refused = Optional.empty();
        while (!opened.isOver() && neighbours.equals(watched)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Optional<Feed.Revision> next = opened.next(RECHECK_MILLIS).map(this::withNeighbours);
            Optional<Feed.Revision> revision = next.isPresent() || opened.isOver() ? next : refused;
            if (revision.isEmpty()) {
                continue;
            }
            // If a later snapshot is empty, the watch has seen the keys being deleted.
            if (first && fallback.inPlaceOf(revision.get().snapshot(), imports.entries()).isPresent()) {
                String text = "Keeping the configuration " + imports.entries() + ". " + Fallback.EMPTY_CLUSTER;
                report(text, text, () -> LOG.warn(text));
            } else {
                first = false;
                applyingSinceNanos = Optional.of(System.nanoTime());
                try {
                    refused = apply(revision.get()) ? Optional.empty() : revision;
                } finally {
                    applyingSinceNanos = Optional.empty();
                }
            }
        }
    }

    /** Returns false if the check refused the revision. Only the check is repeated, because it has no side effects. */
    private boolean apply(Feed.Revision revision) {
        List<ConfigChangedEvent> changes;
        Feed.Revision latest = numbered(revision);
        try {
            changes = updater.apply(revision);
        } catch (RuntimeException | Error e) {
            String text = "Revision " + revision.number() + " of " + imports.entries()
                    + " is not valid. Keeping the last valid configuration"
                    + switch (origin) {
                        case FALLBACK_COPY -> ", from the fallback copy. ";
                        case HISTORY -> ", from the history. ";
                        case STORE, NOTHING -> ". ";
                    };
            report(text + summary(e), text, () -> LOG.error(text + imports.secrets().describe(e)));
            advance(new Progress(progress.applied(), latest.number(), Optional.of(latest)));
            return e instanceof InitializationException;
        }
        origin = Imports.Provenance.Kind.STORE;
        try {
            fallback.write(revision.snapshot());
        } catch (IOException e) {
            LOG.warn("Could not save a fallback copy of the configuration " + imports.entries() + " in the directory set by "
                    + Fallback.SETTING + ": " + e);
        }
        if (problem.isPresent()) {
            LOG.info("The configuration " + imports.entries() + " is up to date, at revision " + revision.number());
        }
        problem = Optional.empty();
        logged = "";
        advance(new Progress(latest.number(), 0, Optional.of(latest)));
        firstAttempt.countDown();
        changes.forEach(this::publish);
        return true;
    }

    private void publish(ConfigChangedEvent change) {
        String source = "revision " + change.revision() + " of " + Location.SCHEME + change.prefix();
        LOG.info("Applied " + source + ", which changed " + Messages.oneLine(change.properties().toString()));
        try {
            events.publishEvent(change);
        } catch (RuntimeException | Error e) {
            imports.secrets().logError(LOG, "A ConfigChangedEvent listener failed while handling " + source, e);
        }
    }

    /** Logs a new problem before health shows it, because health may refer to the log. */
    private void report(String text, String identity, Runnable log) {
        if (!identity.equals(logged)) {
            log.run();
        }
        logged = identity;
        problem = Optional.of(text);
        firstAttempt.countDown();
    }

    /** Other messages may quote a secret value. */
    private static String summary(Throwable failure) {
        if (failure instanceof InvalidConfigException) {
            return String.valueOf(failure.getMessage());
        }
        return Messages.causes(failure).filter(BindException.class::isInstance).map(BindException.class::cast).findFirst()
                .map(binding -> "The log says what is wrong with " + binding.getName()).orElse("The log has the reason");
    }
}
