package io.canvass.spring.config;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginTrackedValue;

/** The properties of one location at one revision. Immutable. */
final class Content {
    private final Map<String, String> texts;
    private final Map<String, Object> properties;
    private final String[] names;

    /** @throws InvalidConfigException if the location is a file that cannot be read */
    Content(Location location, Map<String, String> texts, Activation activation) {
        this.texts = texts;
        if (location.format() == Location.Format.KEYS) {
            Map<String, Object> keys = ofKeys(location.key(), texts);
            this.properties = activation.accepts(keys) ? keys : Map.of();
        } else {
            String file = texts.get(location.key());
            this.properties = file == null ? Map.of() : ConfigFile.parse(location, file, activation);
        }
        this.names = properties.keySet().toArray(String[]::new);
    }

    /** Under {@code app/}, the key {@code app/shop/color} is the property {@code shop.color}. */
    private static Map<String, Object> ofKeys(String prefix, Map<String, String> texts) {
        Map<String, Object> properties = new TreeMap<>();
        // Sorted, so that all instances resolve a conflict between a.b and a/b in the same way.
        new TreeMap<>(texts).forEach((key, text) -> {
            // Consul and its tools store folders as keys.
            if (!key.endsWith("/") || !text.isBlank()) {
                properties.put(key.substring(prefix.length()).replace('/', '.'), OriginTrackedValue.of(trim(text), new Key(key)));
            }
        });
        return properties;
    }

    /** Editors and {@code echo} end a single line with a line break. Text of several lines, such as a certificate, keeps it. */
    private static String trim(String text) {
        if (text.isEmpty() || text.indexOf('\n') != text.length() - 1) {
            return text;
        }
        return text.substring(0, text.length() - (text.endsWith("\r\n") ? 2 : 1));
    }

    private record Key(String key) implements Origin {
        @Override
        public String toString() {
            return Location.SCHEME + Messages.oneLine(key);
        }
    }

    boolean isOf(Map<String, String> others) {
        return texts.equals(others);
    }

    /** Always the same array, because Spring Boot compares it with the previous one for each property that it looks up. */
    String[] names() {
        return names;
    }

    @Nullable Object value(String name) {
        Object value = properties.get(name);
        return value instanceof OriginTrackedValue tracked ? tracked.getValue() : value;
    }

    @Nullable Origin origin(String name) {
        return Origin.from(properties.get(name));
    }

    Set<String> differences(Content other) {
        return Stream.concat(Stream.of(names), Stream.of(other.names))
                .filter(name -> !Objects.deepEquals(value(name), other.value(name)))
                .collect(Collectors.toUnmodifiableSet());
    }
}
