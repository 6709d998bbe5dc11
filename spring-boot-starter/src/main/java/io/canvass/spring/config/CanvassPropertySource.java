package io.canvass.spring.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The current properties of one active document of a location. The source stays in the environment, so that a library's wrapper around
 * it stays too. It is empty while the location has fewer documents.
 */
final class CanvassPropertySource extends EnumerablePropertySource<Location> implements OriginLookup<String> {
    private final int index;
    private final Imports imports;
    private final Optional<PropertySource<?>> wrapper;
    /** Whether this is the one source that records the lookups of names that it lacks. */
    private final boolean first;

    /** @param wrapper a library's wrapper around the location's first source, if this source comes too late to get its own */
    CanvassPropertySource(Location location, int index, Imports imports, Optional<PropertySource<?>> wrapper) {
        super(name(location, index), location);
        this.index = index;
        this.imports = imports;
        this.wrapper = wrapper;
        this.first = index == 0 && imports.order().indexOf(location) <= 0;
    }

    static String name(Location location, int index) {
        return index == 0 ? location.toString() : location + " (document #" + index + ")";
    }

    /** Whether changes reach the environment through the source of this name. A library may have replaced it, or cache its values. */
    static boolean isLive(String name, Imports imports, ConfigurableEnvironment environment) {
        // The source returns the visible values when asked for its own name. It is asked twice, because only the second
        // lookup shows a cache.
        return Stream.of(new HashMap<>(imports.visible()), new HashMap<>(imports.visible())).allMatch(marker -> imports.with(
                marker, () -> environment.getPropertySources().stream().anyMatch(found -> isSame(found.getProperty(name), marker))));
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(@Nullable Object answer, Map<Location, Content> marker) {
        return answer == marker;
    }

    boolean follows(Imports others) {
        return imports.equals(others);
    }

    Secrets secrets() {
        return imports.secrets();
    }

    private Document document() {
        return imports.content(source).active(index);
    }

    @Override
    public @Nullable Object getProperty(String property) {
        if (property.equals(name) && imports.isChecking()) {
            return imports.visible();
        }
        Content content = imports.content(source);
        Object value = lookUp(content.active(index), property);
        if (value == null || wrapper.isEmpty()) {
            return value;
        }
        Map<Location, Content> shown = new HashMap<>(imports.visible());
        shown.put(source, content.startingWith(index));
        return imports.with(shown, () -> Optional.ofNullable(wrapper.get().getProperty(property))).orElse(null);
    }

    @Override
    public boolean containsProperty(String property) {
        return lookUp(document(), property) != null;
    }

    private @Nullable Object lookUp(Document document, String property) {
        imports.reads().property(property);
        Object value = document.value(property);
        if ((first || value != null) && !imports.isChecking()) {
            imports.reads().lookedUp(property);
        }
        return value;
    }

    @Override
    public String[] getPropertyNames() {
        return imports.logLevels().withoutDeferred(document().names());
    }

    @Override
    public @Nullable Origin getOrigin(String property) {
        return document().origin(property);
    }
}
