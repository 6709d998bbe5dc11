package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/**
 * Keeps the loggers at {@code logging.level}. A logger whose level is removed returns to the level that it would have had, which may
 * come from a file such as {@code logback.xml}. To learn that level, this class sets the store's levels at startup too.
 */
final class LogLevels {
    private final Map<String, List<String>> builtInGroups = new HashMap<>();
    private final Map<String, Optional<LogLevel>> originals = new HashMap<>();
    private Map<String, LogLevel> applied = Map.of();
    private @Nullable LoggingSystem system;
    private volatile boolean deferred;

    /** Hides the store's levels from Spring Boot until {@link #start}. Placeholders still find them. */
    void defer() {
        deferred = true;
    }

    String[] withoutDeferred(String[] names) {
        return deferred ? Stream.of(names).filter(name -> !name.startsWith("logging.level.")).toArray(String[]::new) : names;
    }

    synchronized void start(LoggingSystem logging, Environment environment) {
        deferred = false;
        system = logging;
        apply(bind(environment));
    }

    /** Spring Boot reveals its own groups, such as {@code web}, only with the application context. */
    synchronized void addGroups(LoggerGroups groups, Environment environment) {
        groups.forEach(group -> builtInGroups.put(group.getName(), group.getMembers()));
        builtInGroups.keySet().removeAll(groups(Binder.get(environment)).keySet());
        apply(bind(environment));
    }

    private static Map<String, String[]> groups(Binder binder) {
        return binder.bind("logging.group", Bindable.mapOf(String.class, String[].class)).orElseGet(Map::of);
    }

    /** The level of each logger. Throws if one is invalid. */
    synchronized Map<String, LogLevel> bind(Environment environment) {
        Binder binder = Binder.get(environment);
        Map<String, List<String>> groups = new HashMap<>(builtInGroups);
        groups(binder).forEach((name, members) -> groups.put(name, List.of(members)));
        Map<String, LogLevel> levels = new HashMap<>();
        binder.bind("logging.level", Bindable.mapOf(String.class, LogLevel.class)).orElseGet(Map::of).forEach((name, level) -> {
            List<String> members = groups.getOrDefault(name, List.of());
            for (String logger : members.isEmpty() ? List.of(name) : members) {
                levels.put(logger.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME) ? LoggingSystem.ROOT_LOGGER_NAME : logger, level);
            }
        });
        return levels;
    }

    /** Whether the store's own levels can be bound. A placeholder counts as valid, because it needs other sources. */
    static boolean areValid(Imports imports) {
        List<PropertySource<?>> sources = new ArrayList<>();
        for (Location location : imports.activation().order(imports.entries())) {
            for (int index = imports.content(location).sourceCount() - 1; index >= 0; index--) {
                sources.add(new CanvassPropertySource(location, index, imports, Optional.empty()));
            }
        }
        try {
            new Binder(ConfigurationPropertySources.from(sources), value -> ("" + value).contains("${") ? "off" : value)
                    .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class));
            return true;
        } catch (BindException e) {
            return false;
        }
    }

    /** Sets only the levels that changed, so that those set through Actuator remain. */
    synchronized void apply(Map<String, LogLevel> levels) {
        LoggingSystem logging = system;
        if (logging == null) {
            return;
        }
        levels.forEach((logger, level) -> {
            originals.computeIfAbsent(logger, name -> configuredLevel(logging, name));
            if (level != applied.get(logger)) {
                logging.setLogLevel(nameForSystem(logger), level);
            }
        });
        originals.forEach((logger, original) -> {
            if (!levels.containsKey(logger)) {
                logging.setLogLevel(nameForSystem(logger), original.orElse(null));
            }
        });
        originals.keySet().retainAll(levels.keySet());
        applied = levels;
    }

    private static Optional<LogLevel> configuredLevel(LoggingSystem logging, String logger) {
        return Optional.ofNullable(logging.getLoggerConfiguration(logger)).map(LoggerConfiguration::getConfiguredLevel);
    }

    private static @Nullable String nameForSystem(String logger) {
        return logger.equals(LoggingSystem.ROOT_LOGGER_NAME) ? null : logger;
    }
}
