package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.logging.LogLevel;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Checks a revision, and applies it to the environment, the beans and the loggers. */
final class Updater {
    private static final Log LOG = LogFactory.getLog(Updater.class);
    private static final String NOT_LIVE = "cannot be reloaded, because a library has replaced its property source with a copy or a cache."
            + " Restart the application to apply changes";

    private final Imports imports;
    private final ConfigurableEnvironment environment;
    private final LiveProperties properties;
    private final Optional<SpringCloud> cloud;
    /** The sources as the environment had them at startup, with any wrappers. */
    private final Map<Location, PropertySource<?>> sources = new HashMap<>();
    /** Not taken from the imports, which the context may share with its parent. Used only by the reloader's thread. */
    private Map<Location, Content> applied;

    Updater(Imports imports, ConfigurableEnvironment environment, LiveProperties properties, Optional<SpringCloud> cloud) {
        this.imports = imports;
        this.environment = environment;
        this.properties = properties;
        this.cloud = cloud;
        this.applied = imports.visible();
        for (Location location : imports.locations()) {
            PropertySource<?> source = environment.getPropertySources().get(location.toString());
            if (!CanvassPropertySource.isLive(location, imports, environment)) {
                LOG.warn(location + " " + NOT_LIVE);
            } else if (source != null) {
                sources.put(location, source);
            }
        }
        cloud.ifPresent(present -> present.afterManualRefresh(this::restoreSources));
    }

    /** A library that reloads all configuration may have put what it has read in the place of a source. */
    private void restoreSources() {
        sources.forEach((location, source) -> {
            if (environment.getPropertySources().contains(source.getName())
                    && !CanvassPropertySource.isLive(location, imports, environment)) {
                environment.getPropertySources().replace(source.getName(), source);
            }
        });
    }

    /** Returns an event for each location that changed. If the revision is not valid, this throws and changes nothing. */
    List<ConfigChangedEvent> apply(Feed.Revision revision) {
        restoreSources();
        Map<Location, Content> next = imports.parse(revision.snapshot());
        List<ConfigChangedEvent> events = new ArrayList<>();
        Set<String> changed = new HashSet<>();
        for (Location location : imports.locations()) {
            Content before = Objects.requireNonNull(applied.get(location));
            Content after = Objects.requireNonNull(next.get(location));
            Set<String> names = before.equals(after) ? Set.of() : before.differences(after);
            if (!names.isEmpty()) {
                checkReloadable(location, names, before, after);
                events.add(new ConfigChangedEvent(location.key(), revision.number(), names));
                changed.addAll(names);
            }
        }
        if (changed.isEmpty()) {
            imports.publish(next);
        } else {
            update(next, changed);
        }
        applied = next;
        return events;
    }

    private void checkReloadable(Location location, Set<String> names, Content before, Content after) {
        if (!CanvassPropertySource.isLive(location, imports, environment)) {
            throw new InvalidConfigException(location, NOT_LIVE);
        }
        for (String name : names) {
            if (cloud.isPresent() && Stream.of(before, after).anyMatch(content -> SpringCloud.isEncrypted(content.value(name)))) {
                throw new InvalidConfigException(
                        location, "has changed " + name + ", which Spring Cloud decrypts only at startup. Restart the application");
            }
        }
    }

    private void update(Map<Location, Content> next, Set<String> changed) {
        // Concurrent binders can leave Spring Boot's cache of names enabled, and it would hide the new ones.
        ConfigurationPropertyCaching.get(environment).disable();
        ChangedNames names = imports.with(applied, () -> new ChangedNames(changed, environment));
        Map<String, LogLevel> levels = imports.with(next, () -> imports.logLevels().bind(environment));
        properties.replace(names, applied, next);
        try {
            imports.logLevels().apply(levels);
            cloud.ifPresent(SpringCloud::refreshScope);
        } catch (RuntimeException e) {
            LOG.error("The configuration was applied, but the log levels or the refresh scope could not be updated", e);
        }
    }
}
