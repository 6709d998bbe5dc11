package io.canvass.spring.config;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** The current properties of one location. The source stays in the environment, so that a library's wrapper around it stays too. */
final class CanvassPropertySource extends EnumerablePropertySource<Location> implements OriginLookup<String> {
    private final Imports imports;

    CanvassPropertySource(Location location, Imports imports) {
        super(location.toString(), location);
        this.imports = imports;
    }

    /** Whether changes of the location reach the environment. A library may have replaced the source, or cache its values. */
    static boolean isLive(Location location, Imports imports, ConfigurableEnvironment environment) {
        // The source returns the visible values for its own name. Only the second question shows a cache.
        return Stream.of(new HashMap<>(imports.visible()), new HashMap<>(imports.visible())).allMatch(marker -> imports.with(
                marker, () -> environment.getPropertySources().stream()
                        .anyMatch(found -> isSame(found.getProperty(location.toString()), marker))));
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(@Nullable Object answer, Map<Location, Content> marker) {
        return answer == marker;
    }

    @Override
    public @Nullable Object getProperty(String property) {
        return property.equals(name) && imports.isChecking() ? imports.visible() : imports.content(source).value(property);
    }

    @Override
    public boolean containsProperty(String property) {
        return imports.content(source).value(property) != null;
    }

    @Override
    public String[] getPropertyNames() {
        return imports.logLevels().withoutDeferred(imports.content(source).names());
    }

    @Override
    public @Nullable Origin getOrigin(String property) {
        return imports.content(source).origin(property);
    }
}
