package io.canvass.spring.config;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** The properties that a revision changes, also through placeholders in any source. In doubt, a property counts as changed. */
final class ChangedNames {
    private static final Pattern PUNCTUATION = Pattern.compile("[^a-z0-9]+");

    private final ConfigurableEnvironment environment;
    private final Set<String> direct;
    private final Set<String> all;

    /** The environment must still show the values before the change. */
    ChangedNames(Set<String> changed, ConfigurableEnvironment environment) {
        this.environment = environment;
        this.direct = changed.stream().map(ChangedNames::loose).collect(Collectors.toSet());
        this.all = new HashSet<>(direct);
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                for (String name : listed.getPropertyNames()) {
                    if (refersToChange(source, name)) {
                        all.add(loose(name));
                    }
                }
            }
        }
    }

    /** Equal for all spellings of a name, also for that of an environment variable. */
    private static String loose(String name) {
        return PUNCTUATION.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    private boolean refersToChange(PropertySource<?> source, String name) {
        Set<String> used = new HashSet<>();
        try {
            if (source.getProperty(name) instanceof String value && value.contains("${")) {
                var unused = new PropertySourcesPlaceholdersResolver(environment) {
                    @Override
                    protected @Nullable String resolvePlaceholder(String placeholder) {
                        used.add(loose(placeholder));
                        return super.resolvePlaceholder(placeholder);
                    }
                }.resolvePlaceholders(value);
            }
        } catch (RuntimeException e) {
            // The value has a cycle, or cannot be decrypted. That matters only if a bean uses it.
            return true;
        }
        return used.stream().anyMatch(direct::contains);
    }

    boolean anyUnder(String prefix) {
        String start = loose(prefix);
        return all.stream().anyMatch(name -> name.startsWith(start));
    }
}
