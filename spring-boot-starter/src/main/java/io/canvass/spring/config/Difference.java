package io.canvass.spring.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.function.SingletonSupplier;

/**
 * Compares what the environment shows with two versions of the store: values, their order, and placeholders in any source. In doubt, a
 * property counts as changed. Used by one thread.
 */
final class Difference {
    static final Pattern PLACEHOLDER = Pattern.compile("(?<=\\$\\{)[^:${}]+");

    private final ConfigurableEnvironment environment;
    private final Imports imports;
    private final Side before;
    private final Side after;
    private final Map<String, Boolean> answers = new HashMap<>();
    private final Set<String> referenced = new HashSet<>();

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

    /** The names in the placeholders of the values that have been compared. */
    Set<String> referenced() {
        return referenced;
    }

    /** The properties whose text differs in a file, even if that has no effect. */
    Stream<String> edited() {
        return Stream.concat(after.besides(before), before.besides(after)).map(Stored::name);
    }

    /** The properties with an edited text that is inactive or outranked. */
    Stream<String> hidden() {
        return Stream.concat(after.besides(before).filter(after::hides), before.besides(after).filter(before::hides))
                .map(Stored::name).filter(name -> !Name.of(name).isUnder("springconfig")).distinct();
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isAfter(Map<Location, Content> contents) {
        return contents == after.contents;
    }

    boolean hasAfter(String name) {
        return after.all().containsKey(name);
    }

    /** Whether only the new value, with its placeholders resolved, contains this pattern or cannot be resolved. */
    boolean newlyMatches(String name, Pattern pattern) {
        Predicate<Side> matches = side -> side.all().get(name) instanceof RuntimeException
                || (side.all().get(name) instanceof String text && pattern.matcher(text).find());
        return matches.test(after) && !matches.test(before);
    }

    private Object resolve(Supplier<Object> lookUp) {
        try {
            Object value = lookUp.get();
            if (value instanceof String text) {
                PLACEHOLDER.matcher(text).results().forEach(match -> referenced.add(match.group()));
            }
            return RandomValues.resolveOthers(environment, value);
        } catch (RuntimeException e) {
            // The value has a cycle, or cannot be decrypted. It equals no other.
            return e;
        }
    }

    private record Stored(Location file, List<String> conditions, String name, Object value) {}

    private boolean any(Predicate<Name> chosen) {
        return !before.values(chosen).equals(after.values(chosen));
    }

    private final class Side {
        private final Map<Location, Content> contents;
        /** A name is listed only with the first source that has it. */
        private final Map<PropertySource<?>, List<Name>> names = new LinkedHashMap<>();
        private final Supplier<Map<String, Object>> all = SingletonSupplier.of(() -> values(name -> true).stream()
                .flatMap(List::stream).collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)))::obtain;
        private final Supplier<Set<Stored>> stored = SingletonSupplier.of(this::stored)::obtain;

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
            return all.get();
        }

        private Set<Stored> stored() {
            Set<Stored> lines = new HashSet<>();
            contents.values().stream().flatMap(content -> content.documents().stream()).forEach(document -> {
                var conditions = document.conditions().stream().map(name -> "" + document.value(name)).toList();
                Stream.of(document.names()).forEach(name -> lines.add(
                        new Stored(document.file(), conditions, name, Content.comparable(document.value(name)))));
            });
            return lines;
        }

        /**
         * Whether a stored value is inactive or outranked. An encrypted value is not compared, because the answer to a
         * proposal must not show whether an unused value can be decrypted.
         */
        boolean hides(Stored line) {
            return !all().containsKey(line.name()) || !(Secrets.isEncrypted(line.value())
                    || imports.with(contents, () -> resolve(line::value)).equals(all().get(line.name())));
        }

        Stream<Stored> besides(Side other) {
            return stored.get().stream().filter(line -> !other.stored.get().contains(line));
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
            return resolve(() -> Content.comparable(source.getProperty(name)));
        }
    }
}
