package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Checks a revision, and applies it to the environment, the beans and the loggers. */
final class Updater {
    private static final Log LOG = LogFactory.getLog(Updater.class);
    private static final String NOT_LIVE = "cannot be reloaded, because a library has replaced its property source with a copy or a cache."
            + " Restart the application to apply changes";

    private final Imports imports;
    private final ConfigurableEnvironment environment;
    private final LiveProperties properties;
    private final RandomValues randomValues;
    private final Optional<ScopedBeans> scoped;
    private final Sources sources;
    /** Not taken from the imports, which the context may share with its parent. Used only by the reloader's thread. */
    private Map<Location, Content> applied;

    Updater(ConfigurableApplicationContext context, LiveProperties properties, RandomValues randomValues, Optional<SpringCloud> cloud) {
        this.imports = Imports.of(context.getBeanFactory());
        this.environment = context.getEnvironment();
        this.properties = properties;
        this.randomValues = randomValues;
        this.scoped = cloud.map(present -> new ScopedBeans(context.getBeanFactory(), imports, present));
        this.sources = new Sources(imports, environment);
        this.applied = imports.visible();
        imports.locations().stream().filter(location -> !sources.isLive(location)).forEach(location -> LOG.warn(location + " " + NOT_LIVE));
        cloud.ifPresent(present -> present.afterManualRefresh(sources::restore));
    }

    /** Returns an event for each location that changed. If the revision is not valid, this throws, and the last values remain. */
    List<ConfigChangedEvent> apply(Feed.Revision revision) {
        sources.restore();
        Map<Location, Content> next = imports.parse(revision.snapshot());
        List<ConfigChangedEvent> events = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (Location location : imports.locations()) {
            Content before = Objects.requireNonNull(applied.get(location));
            Content after = Objects.requireNonNull(next.get(location));
            Set<String> names = before.equals(after) ? Set.of() : before.differences(after);
            if (!names.isEmpty()) {
                checkReloadable(location, names, after, next);
                events.add(new ConfigChangedEvent(location.key(), revision.number(), names));
            }
            names.stream().filter(name -> imports.activation().wasNeededEarly(name) && !Objects.equals(before.value(name), after.value(name)))
                    .forEach(name -> warnings.add(location + " has changed " + name + ", which Spring Boot needed for an import, a profile or"
                            + " a local condition. These stay as they were at startup"));
            if (after.isEmpty() && !before.isEmpty()) {
                warnings.add("Revision " + revision.number() + " has removed or emptied " + location
                        + ". Its properties now come from other sources, or are not set");
            }
            after.warning(location).filter(text -> !before.warning(location).equals(Optional.of(text))).ifPresent(warnings::add);
        }
        if (events.isEmpty()) {
            imports.publish(next);
        } else {
            try {
                update(next);
            } finally {
                randomValues.prune();
            }
        }
        warnings.forEach(LOG::warn);
        applied = next;
        return events;
    }

    private void checkReloadable(Location location, Set<String> names, Content after, Map<Location, Content> next) {
        if (!sources.isLive(location) || !sources.extend(location, after)) {
            throw new InvalidConfigException(location, NOT_LIVE);
        }
        // The decrypted values outrank all imports, so a change in one file concerns the encrypted value of another.
        List<Location> order = scoped.isPresent() ? imports.activation().order(imports.entries()) : List.of();
        for (String name : names) {
            List<Object> winners = Stream.of(applied, next).map(contents -> order.stream()
                    .flatMap(file -> Stream.ofNullable(Objects.requireNonNull(contents.get(file)).value(name)))
                    .findFirst().orElse("")).distinct().toList();
            if (winners.size() > 1 && winners.stream().anyMatch(SpringCloud::isEncrypted)) {
                throw new InvalidConfigException(
                        location, "has changed " + name + ", which Spring Cloud decrypts only at startup. Restart the application");
            }
        }
    }

    private void update(Map<Location, Content> next) {
        // Concurrent binders can leave Spring Boot's cache of names enabled, and it would hide the new ones.
        ConfigurationPropertyCaching.get(environment).disable();
        Difference difference = new Difference(environment, imports, applied, next);
        Map<String, LogLevel> levels = imports.with(next, () -> imports.logLevels().bind(environment));
        LiveProperties.Change change = properties.check(difference, applied, next);
        scoped.ifPresent(beans -> beans.check(applied, next));

        change.apply(applied, next);
        scoped.ifPresent(beans -> refresh(beans, difference, change, next));
        try {
            imports.logLevels().apply(levels);
        } catch (RuntimeException e) {
            LOG.error("The configuration was applied, but the log levels could not be updated", e);
        }
    }

    /** Returns to the last values if a bean can be created only with those. Every call of that bean would fail otherwise. */
    private void refresh(ScopedBeans beans, Difference difference, LiveProperties.Change change, Map<Location, Content> next) {
        Set<String> outdated = new LinkedHashSet<>();
        Supplier<Map<String, Throwable>> recreate = () -> {
            // Asked after each publication, because other threads create beans too.
            outdated.addAll(beans.outdated(difference, change.beans()));
            return beans.recreate(outdated);
        };
        Map<String, Throwable> failures = recreate.get();
        if (!failures.isEmpty() && undo(change, next)) {
            failures.keySet().removeAll(recreate.get().keySet());
            if (!failures.isEmpty()) {
                throw new InitializationException(failures.values().iterator().next());
            }
            change.apply(applied, next);
            failures = recreate.get();
        }
        failures.forEach((bean, failure) -> LOG.error("The bean " + bean + " cannot be created, and the previous configuration does not"
                + " work either. Its next use tries again. " + Messages.describe(failure)));
    }

    private boolean undo(LiveProperties.Change change, Map<Location, Content> next) {
        try {
            change.apply(next, applied);
            return true;
        } catch (InitializationException | BeansException e) {
            LOG.warn("The previous configuration is no longer valid. " + Messages.describe(e));
            return false;
        }
    }
}
