package io.canvass.spring.config;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.core.env.MapPropertySource;

/**
 * The keys under a prefix, read at one revision. Under {@code app/}, the key {@code app/shop/color} is the property
 * {@code shop.color}.
 */
final class CanvassPropertySource extends MapPropertySource {
    private final String prefix;

    CanvassPropertySource(String prefix, Map<String, String> keys) {
        super("canvass:" + prefix, properties(prefix, keys));
        this.prefix = prefix;
    }

    private static Map<String, Object> properties(String prefix, Map<String, String> keys) {
        Map<String, Object> properties = new TreeMap<>();
        // Sorted, so that all instances resolve a conflict between a.b and a/b in the same way.
        new TreeMap<>(keys).forEach((key, value) -> properties.put(key.substring(prefix.length()).replace('/', '.'), value));
        return Collections.unmodifiableMap(properties);
    }

    String prefix() {
        return prefix;
    }

    Set<String> differences(CanvassPropertySource other) {
        return Stream.concat(source.keySet().stream(), other.source.keySet().stream())
                .filter(property -> !Objects.equals(getProperty(property), other.getProperty(property)))
                .collect(Collectors.toUnmodifiableSet());
    }
}
