package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Keeps a property source for each active document in a running application's environment. Thread-safe. */
final class Sources {
    private final Imports imports;
    private final ConfigurableEnvironment environment;
    private final Map<Location, Integer> counts = new HashMap<>();
    /** The sources that follow the store, with any wrappers that they had at startup. */
    private final List<PropertySource<?>> live = new ArrayList<>();

    Sources(Imports imports, ConfigurableEnvironment environment) {
        this.imports = imports;
        this.environment = environment;
        for (Location location : imports.locations()) {
            counts.put(location, imports.content(location).sourceCount());
            names(location).filter(this::isLive)
                    .forEach(name -> Optional.ofNullable(environment.getPropertySources().get(name)).ifPresent(live::add));
        }
    }

    private Stream<String> names(Location location) {
        return IntStream.range(0, counts.getOrDefault(location, 1)).mapToObj(index -> CanvassPropertySource.name(location, index));
    }

    private boolean isLive(String name) {
        return environment.getPropertySources().get(name) instanceof CanvassPropertySource own
                ? own.follows(imports) : CanvassPropertySource.isLive(name, imports, environment);
    }

    synchronized boolean isLive(Location location) {
        return names(location).allMatch(this::isLive);
    }

    boolean extend(Map<Location, Content> contents) {
        return contents.entrySet().stream().allMatch(file -> extend(file.getKey(), file.getValue()));
    }

    /** Adds the sources that the content needs, and returns whether it could. They are empty until the content is visible. */
    synchronized boolean extend(Location location, Content content) {
        MutablePropertySources sources = environment.getPropertySources();
        Optional<PropertySource<?>> wrapper = Optional.<PropertySource<?>>ofNullable(sources.get(location.toString()))
                .filter(first -> !(first instanceof CanvassPropertySource));
        for (int index = counts.getOrDefault(location, 1); index < content.sourceCount(); index++) {
            String previous = CanvassPropertySource.name(location, index - 1);
            if (!sources.contains(previous)) {
                return false;
            }
            PropertySource<?> source = new CanvassPropertySource(location, index, imports, wrapper);
            sources.addBefore(previous, source);
            live.add(source);
            counts.put(location, index + 1);
        }
        return true;
    }

    /** Returns what removes the sources that are added from now on. */
    synchronized Runnable mark() {
        Map<Location, Integer> before = Map.copyOf(counts);
        int size = live.size();
        return () -> {
            synchronized (this) {
                List<PropertySource<?>> added = live.subList(size, live.size());
                added.forEach(source -> environment.getPropertySources().remove(source.getName()));
                added.clear();
                counts.putAll(before);
            }
        };
    }

    /** A library that reloads all configuration may have put what it has read in the place of a source. */
    synchronized void restore() {
        MutablePropertySources sources = environment.getPropertySources();
        live.stream().filter(source -> sources.contains(source.getName()) && !isLive(source.getName()))
                .forEach(source -> sources.replace(source.getName(), source));
    }
}
