package io.canvass.spring.config;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Compares what the environment shows with two versions of the store: values, their order, and placeholders in any source. In doubt, a
 * property counts as changed. Used by one thread.
 */
final class Difference {
    private final ConfigurableEnvironment environment;
    private final Imports imports;
    private final Side before;
    private final Side after;
    private final Map<String, Boolean> answers = new HashMap<>();

    Difference(ConfigurableEnvironment environment, Imports imports, Map<Location, Content> applied, Map<Location, Content> next) {
        this.environment = environment;
        this.imports = imports;
        this.before = new Side(applied);
        this.after = new Side(next);
    }

    /** Whether this property, or one below it, differs. */
    boolean anyUnder(String name) {
        return answers.computeIfAbsent(Name.of(name).letters(), prefix -> any(found -> found.isUnder(prefix)));
    }

    boolean anyExceptLogging() {
        return any(name -> !name.isUnder("logging"));
    }

    boolean any() {
        return any(name -> true);
    }

    /** The properties that were added or deleted, or have another value. */
    Set<String> names() {
        return Content.differences(before.all(), after.all());
    }

    private boolean any(Predicate<Name> chosen) {
        return !before.values(chosen).equals(after.values(chosen));
    }

    /**
     * @param letters equal for all spellings of a name, also for that of an environment variable
     * @param ends the positions in the letters at which an element may end
     */
    private record Name(String text, String letters, BitSet ends) {
        static Name of(String text) {
            StringBuilder letters = new StringBuilder();
            BitSet ends = new BitSet();
            ("." + text + ".").toLowerCase(Locale.ROOT).chars().forEach(c -> {
                if (c < 128 && Character.isLetterOrDigit(c)) {
                    letters.append((char) c);
                } else if (c != '-') {
                    ends.set(letters.length());
                }
            });
            return new Name(text, letters.toString(), ends);
        }

        boolean isUnder(String prefix) {
            return letters.startsWith(prefix) && ends.get(prefix.length());
        }
    }

    private final class Side {
        private final Map<Location, Content> contents;
        /** A name is listed only with the first source that has it. */
        private final Map<PropertySource<?>, List<Name>> names = new LinkedHashMap<>();

        Side(Map<Location, Content> contents) {
            this.contents = contents;
            Set<String> seen = new HashSet<>();
            for (PropertySource<?> source : environment.getPropertySources()) {
                if (source instanceof EnumerablePropertySource<?> listed) {
                    names.put(source, Stream.of(imports.with(contents, listed::getPropertyNames)).filter(seen::add).map(Name::of).toList());
                }
            }
        }

        Map<String, Object> all() {
            return values(name -> true).stream().flatMap(List::stream)
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        }

        /** Grouped by source, because Spring Boot takes a list from one source. */
        List<List<Map.Entry<String, Object>>> values(Predicate<Name> chosen) {
            return imports.with(contents, () -> names.entrySet().stream()
                    .map(source -> source.getValue().stream()
                            .filter(chosen)
                            .map(name -> Map.entry(name.text(), value(source.getKey(), name.text())))
                            .toList())
                    .filter(values -> !values.isEmpty())
                    .toList());
        }

        private Object value(PropertySource<?> source, String name) {
            try {
                return RandomValues.resolveOthers(environment, Content.comparable(source.getProperty(name)));
            } catch (RuntimeException e) {
                // The value has a cycle, or cannot be decrypted. It equals no other.
                return e;
            }
        }
    }
}
