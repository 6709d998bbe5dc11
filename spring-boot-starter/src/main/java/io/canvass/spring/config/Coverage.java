package io.canvass.spring.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.core.ResolvableType;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;

/**
 * Extends the check of a proposal to what only a start reads, and says what the check has covered. A property counts as
 * checked only if no code outside the check is known to get its value. Used by one thread.
 *
 * <p>Such code is a condition, an expression, a lookup in the environment, Spring Boot, a {@code @Bean} method, a
 * {@code @Value} parameter, or a bean with an init method. Text, such as a JDBC URL, is not checked either if another
 * bean injects its holder.
 */
final class Coverage {
    /** A binder leaves any placeholder without a value as it is. Other forms may be part of a template. */
    private static final Pattern UNRESOLVED = Pattern.compile("^\\$\\{[^{}]*}$|\\$\\{[A-Z][A-Z0-9_]*}");
    private static final int MAX_SUSPECTS = 5;

    private final ConfigurableListableBeanFactory factory;
    private final Beans beans;
    private final Imports imports;
    private final Difference difference;
    private final List<Name> changed;
    private final NavigableMap<String, List<Name>> byLetters;
    // These have the letters of names.
    private final Set<String> read = new HashSet<>();
    private final Set<String> leftOut = new HashSet<>();
    private final Map<String, ResolvableType> types = new HashMap<>();
    private final Set<Map.Entry<String, Class<?>>> completed = new HashSet<>();
    private boolean typesOnly;

    /** Each changed property is in one of the first three sets. */
    record Verdict(Set<String> checked, Set<String> unchecked, Set<String> unread, Set<String> restart) {
        Verdict() {
            this(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        }
    }

    Coverage(ConfigurableListableBeanFactory factory, Difference difference) {
        this.factory = factory;
        this.beans = new Beans(factory);
        this.imports = Imports.of(factory);
        this.difference = difference;
        // A list can change although none of its elements does, because Spring Boot takes it from one source.
        this.changed = Stream.concat(difference.names().stream(), difference.edited().filter(Document::isInList))
                .distinct().sorted().map(Name::of).toList();
        this.byLetters = changed.stream()
                .collect(Collectors.groupingBy(Name::letters, TreeMap::new, Collectors.toList()));
    }

    BindHandler watch(BindHandler parent) {
        return difference.isAfter(imports.visible()) ? new TrialBinding(parent, this, typesOnly) : parent;
    }

    private Stream<Name> under(String name) {
        String prefix = Name.of(name).letters();
        return byLetters.subMap(prefix, prefix + '~').values().stream().flatMap(List::stream)
                .filter(found -> found.isUnder(prefix));
    }

    boolean changes(String name) {
        return under(name).findAny().isPresent();
    }

    String suspects(String name) {
        List<String> names = under(name).map(Name::text).toList();
        return names.isEmpty() ? name : String.join(" or ", names.subList(0, Math.min(MAX_SUSPECTS, names.size())))
                + (names.size() > MAX_SUSPECTS ? " or another property of " + name : "");
    }

    void bound(String name, ResolvableType type) {
        types.put(Name.of(name).letters(), type);
    }

    /** Marks this property and those below it as not checked. */
    void leaveOut(String name) {
        leftOut.add(Name.of(name).letters());
    }

    void completed(String prefix, Class<?> type) {
        completed.add(Map.entry(prefix, ClassUtils.getUserClass(type)));
    }

    /** Call this after the check of a revision has passed. It throws if a start would fail. */
    Verdict finish(LiveProperties properties, Map<Location, Content> applied, Map<Location, Content> next) {
        beans.prefixes().forEach((bean, prefix) -> {
            if (changes(prefix)) {
                if (beans.isBoots(bean) && !isCompleted(bean, prefix)) {
                    properties.checkBinding(bean, applied, next);
                }
                if (isCompleted(bean, prefix)) {
                    judge(bean, prefix);
                } else {
                    leaveOut(prefix);
                    checkTypes(bean, next);
                }
            }
        });
        checkAnnotations(applied, next);
        return verdict();
    }

    private boolean isCompleted(String bean, String prefix) {
        return completed.contains(Map.entry(prefix, beans.type(bean)));
    }

    private void judge(String bean, String prefix) {
        Map<ResolvableType, Boolean> harmless = new HashMap<>();
        under(prefix).filter(name -> types.containsKey(name.letters()) || !difference.hasAfter(name.text()))
                .forEach(name -> (harmless.computeIfAbsent(types.getOrDefault(name.letters(), ResolvableType.NONE),
                        type -> beans.onlyHolds(bean, type)) ? read : leftOut).add(name.letters()));
    }

    /** Runs no constructor, {@code @Bean} method or setter. Those of a pool load drivers and look up names. */
    private void checkTypes(String bean, Map<Location, Content> next) {
        typesOnly = true;
        try {
            Object empty = new SpringObjenesis().newInstance(beans.type(bean), false);
            var binder = factory.getBean(ConfigurationPropertiesBindingPostProcessor.class);
            imports.with(next, () -> Optional.ofNullable(binder.postProcessBeforeInitialization(empty, bean)));
        } catch (RuntimeException | LinkageError e) {
            if (Failures.isOfType(e)) {
                throw e;
            }
        } finally {
            typesOnly = false;
        }
    }

    private void checkAnnotations(Map<Location, Content> applied, Map<Location, Content> next) {
        Injections injections = new Injections(factory, imports);
        for (Injections.Point point : points(injections)) {
            Reads.Inputs inputs = new Reads.Inputs();
            Injections.Result result = imports.reads().into(inputs, () -> injections.test(point, next));
            Set<String> names = Name.lettersOf(inputs.properties());
            (result.complete() ? read : leftOut).addAll(names);
            if (result.failure().isPresent()) {
                String suspects = changed.stream().filter(name -> names.contains(name.letters())).limit(MAX_SUSPECTS)
                        .map(Name::text).collect(Collectors.joining(" or "));
                // A lazy bean may never have been valid.
                if (!suspects.isEmpty() || injections.test(point, applied).failure().isEmpty()) {
                    Trial.current().orElseThrow()
                            .refuse((suspects.isEmpty() ? "A property" : suspects) + " " + result.mistake());
                }
            }
        }
    }

    private List<Injections.Point> points(Injections injections) {
        List<Injections.Point> points = new ArrayList<>();
        for (String bean : beans.ofApplication()) {
            try {
                Stream.concat(injections.values(bean).stream(), injections.schedules(bean).stream())
                        .filter(point -> point.expression().contains("${")).forEach(points::add);
            } catch (IllegalStateException | LinkageError e) {
                // The class refers to a missing one. The lookups still show what it has read.
            }
        }
        return points;
    }

    private Verdict verdict() {
        Verdict verdict = new Verdict();
        Predicate<Name> byCode = imports.lookups().byCode()
                .or(name -> imports.activation().wasNeededEarly(name.text()));
        Predicate<Name> byAnnotation = imports.lookups().byAnnotation();
        Set<String> referenced = Name.lettersOf(difference.referenced());
        Set<String> edited = difference.edited().collect(Collectors.toSet());
        for (Name name : changed) {
            boolean tested = read.contains(name.letters());
            if (!name.isStarters()
                    && (name.isUnder(leftOut) || byCode.test(name) || (!tested && byAnnotation.test(name)))) {
                verdict.unchecked().add(name.text());
            } else if (name.isStarters() || tested || referenced.contains(name.letters())) {
                verdict.checked().add(name.text());
            } else {
                Stream.of(name.text()).filter(edited::contains).forEach(verdict.unread()::add);
                continue;
            }
            // Log patterns have placeholders of the logging system.
            if (!name.isUnder("logging") && difference.newlyMatches(name.text(), UNRESOLVED)) {
                Trial.current().orElseThrow().refuse(name.text() + " has a placeholder without a value");
            }
        }
        difference.hidden().filter(name -> !verdict.unchecked().contains(name))
                .forEach(name -> (verdict.checked().remove(name) ? verdict.unchecked() : verdict.unread()).add(name));
        beans.needingRestart(difference).stream().filter(name -> !verdict.unread().contains(name))
                .forEach(verdict.restart()::add);
        return verdict;
    }
}
