package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;

import io.canvass.spring.config.InvalidConfigException.Kind;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Checks a revision, and applies it to the environment, the beans and the loggers. */
final class Updater {
    private static final Log LOG = LogFactory.getLog(Updater.class);
    private static final String NOT_LIVE = "cannot be reloaded, because a library has replaced its property source with a copy or a cache."
            + " Restart the application to apply changes";

    private final ConfigurableListableBeanFactory factory;
    private final Imports imports;
    private final ConfigurableEnvironment environment;
    private final LiveProperties properties;
    private final RandomValues randomValues;
    private final Optional<ScopedBeans> scoped;
    private final Sources sources;
    private final Optional<SpringCloud> cloud;
    private final Beans allBeans;
    private final CipherCheck ciphers;
    /** Fair, so that a revision waits for at most one check of a proposal. */
    private final Lock turn = new ReentrantLock(true);
    /** The warnings of the applied revision. Used only by the reloader's thread. */
    private List<String> warned;
    /** Not taken from the imports, which the context may share with its parent. Guarded by {@link #turn}. */
    private Map<Location, Content> applied;
    private final Map<Location, Content> initial;
    private volatile List<String> restart = List.of();

    Updater(ConfigurableApplicationContext context, LiveProperties properties, RandomValues randomValues, Optional<SpringCloud> cloud) {
        this.factory = context.getBeanFactory();
        this.imports = Imports.of(factory);
        this.environment = context.getEnvironment();
        this.properties = properties;
        this.randomValues = randomValues;
        this.scoped = cloud.map(present -> new ScopedBeans(context.getBeanFactory(), imports, present));
        this.sources = new Sources(imports, environment);
        this.cloud = cloud.filter(SpringCloud::refreshes);
        this.allBeans = new Beans(context.getBeanFactory());
        this.ciphers = new CipherCheck(imports, environment);
        this.warned = imports.warnings();
        this.applied = imports.visible();
        this.initial = applied;
        imports.locations().stream().filter(location -> !sources.isLive(location)).forEach(location -> LOG.warn(location + " " + NOT_LIVE));
        cloud.ifPresent(present -> present.afterManualRefresh(sources::restore));
    }

    List<String> restart() {
        return restart;
    }

    /** Why a component has rejected the values in use. */
    Optional<String> rejected() {
        return cloud.flatMap(SpringCloud::problem);
    }

    /** Returns an event for each location that changed. If the revision is not valid, this throws, and the last values remain. */
    List<ConfigChangedEvent> apply(Feed.Revision revision) {
        turn.lock();
        try {
            return applyInTurn(revision);
        } finally {
            turn.unlock();
        }
    }

    /** Throws if the application would refuse these files. It keeps nothing of them. */
    Coverage.Verdict check(Snapshot proposed, Trial trial) throws InterruptedException {
        turn.lockInterruptibly();
        Runnable shrink = sources.mark();
        try {
            sources.restore();
            return trial.run(() -> {
                Map<Location, Content> next = imports.parse(proposed);
                checkReloadable(next);
                Difference difference = difference(next);
                Coverage coverage = new Coverage(factory, difference);
                trial.cover(coverage);
                var unused = check(difference, next);
                return coverage.finish();
            });
        } finally {
            try {
                shrink.run();
                randomValues.prune();
                imports.secrets().keepOnly(applied);
            } finally {
                turn.unlock();
            }
        }
    }

    private List<ConfigChangedEvent> applyInTurn(Feed.Revision revision) {
        sources.restore();
        Map<Location, Content> next = imports.parse(revision.snapshot());
        List<ConfigChangedEvent> events = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        Map<Location, Content> oldFiles = Content.byFile(imports.locations(), applied);
        Map<Location, Content> newFiles = Content.byFile(imports.locations(), next);
        for (Location location : Stream.of(imports.locations(), newFiles.keySet(), oldFiles.keySet())
                .flatMap(Collection::stream).distinct().toList()) {
            Content before = oldFiles.getOrDefault(location, Content.EMPTY);
            Content after = newFiles.getOrDefault(location, Content.EMPTY);
            Set<String> names = before.differences(after);
            if (!names.isEmpty()) {
                events.add(new ConfigChangedEvent(location.key(), revision.number(), names));
            }
            names.stream().filter(name -> imports.activation().wasNeededEarly(name) && !Objects.equals(before.value(name), after.value(name)))
                    .forEach(name -> warnings.add(location + " has changed " + name + ", which Spring Boot needed for an import, a profile or"
                            + " a local condition. These stay as they were at startup"));
            if (after.isEmpty() && !before.isEmpty()) {
                warnings.add("Revision " + revision.number() + " has removed or emptied " + location
                        + ". Its properties now come from other sources, or are not set");
            }
        }
        imports.warnings().stream().filter(text -> !warned.contains(text)).forEach(warnings::add);
        checkReloadable(next);
        if (events.isEmpty()) {
            imports.publish(next);
        } else {
            try {
                update(next);
            } finally {
                randomValues.prune();
            }
            restart = allBeans.needingRestart(new Difference(environment, imports, initial, next));
        }
        warnings.forEach(LOG::warn);
        warned = imports.warnings();
        applied = next;
        return events;
    }

    private void checkReloadable(Map<Location, Content> next) {
        next.forEach((location, after) -> {
            if (!Objects.requireNonNull(applied.get(location)).differences(after).isEmpty()
                    && (!sources.isLive(location) || !sources.extend(location, after))) {
                throw new InvalidConfigException(location, NOT_LIVE, Kind.NEEDS_RESTART, "");
            }
        });
    }

    private record Checked(Map<String, LogLevel> levels, LiveProperties.Change change, List<String> components) {}

    private Difference difference(Map<Location, Content> next) {
        // Concurrent binders can leave Spring Boot's cache of names enabled, and it would hide the new ones.
        ConfigurationPropertyCaching.get(environment).disable();
        return new Difference(environment, imports, applied, next);
    }

    private Checked check(Difference difference, Map<Location, Content> next) {
        ciphers.requireNotCopied(applied, next);
        ciphers.requireDecrypted(next);
        Map<String, LogLevel> levels = imports.with(next, () -> imports.logLevels().bind(environment));
        LiveProperties.Change change = properties.check(difference, applied, next);
        scoped.ifPresent(beans -> beans.check(applied, next));
        List<String> components = cloud.isPresent() ? allBeans.ofSpringCloudAffectedBy(difference) : List.of();
        components.forEach(bean -> properties.checkBinding(bean, applied, next));
        return new Checked(levels, change, components);
    }

    private void update(Map<Location, Content> next) {
        Difference difference = difference(next);
        Checked checked = check(difference, next);
        checked.change().apply(applied, next);
        Runnable steps = () -> {
            scoped.ifPresent(beans -> refresh(beans, difference, checked.change(), checked.components(), next));
            finish(difference, checked.levels());
        };
        cloud.ifPresentOrElse(present -> present.sparing(difference, steps), steps);
    }

    private void finish(Difference difference, Map<String, LogLevel> levels) {
        try {
            imports.logLevels().apply(levels);
        } catch (RuntimeException e) {
            LOG.error("The configuration was applied, but the log levels could not be updated", e);
        }
        cloud.filter(present -> difference.any()).ifPresent(present -> present.announce(difference.names()));
    }

    /** Returns to the last values if a bean can be created only with those. Every call of that bean would fail otherwise. */
    private void refresh(ScopedBeans beans, Difference difference, LiveProperties.Change change,
            List<String> components, Map<Location, Content> next) {
        Set<String> changed = new HashSet<>(change.beans());
        changed.addAll(components);
        Set<String> outdated = new LinkedHashSet<>();
        Function<Map<Location, Content>, Map<String, Throwable>> recreate = from -> {
            components.forEach(bean -> properties.copyChanges(bean, from, imports.visible()));
            Map<String, Throwable> failed = new LinkedHashMap<>();
            cloud.ifPresent(present -> failed.putAll(present.rebind(components)));
            // Asked again each time that values are published, because other threads create beans too.
            outdated.addAll(beans.outdated(difference, changed));
            outdated.addAll(components.isEmpty() ? List.of() : beans.ofSpringCloud());
            failed.putAll(beans.recreate(outdated));
            return failed;
        };
        Map<String, Throwable> failures = recreate.apply(applied);
        if (!failures.isEmpty() && undo(change, next)) {
            failures.keySet().removeAll(recreate.apply(next).keySet());
            if (!failures.isEmpty()) {
                throw new InitializationException(failures.values().iterator().next());
            }
            change.apply(applied, next);
            failures = recreate.apply(applied);
        }
        failures.forEach((bean, failure) -> LOG.error("The bean " + bean + " cannot be created, and the previous configuration does not"
                + " work either. Its next use tries again. " + imports.secrets().describe(failure)));
    }

    private boolean undo(LiveProperties.Change change, Map<Location, Content> next) {
        try {
            change.apply(next, applied);
            return true;
        } catch (InitializationException | BeansException e) {
            LOG.warn("The previous configuration is no longer valid. " + imports.secrets().describe(e));
            return false;
        }
    }
}
