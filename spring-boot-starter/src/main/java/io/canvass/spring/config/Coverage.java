package io.canvass.spring.config;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.util.ClassUtils;

/**
 * Says what the check of a proposal has covered. A property counts as checked only if it was bound to a properties
 * bean, and no other code is known to get its value. A trial start judges the others. Used by one thread.
 */
final class Coverage {
    /** A binder leaves any placeholder without a value as it is. Other forms may be part of a template. */
    private static final Pattern UNRESOLVED = Pattern.compile("^\\$\\{[^{}]*}$|\\$\\{[A-Z][A-Z0-9_]*}");
    private static final int MAX_SUSPECTS = 5;

    private final Beans beans;
    private final Imports imports;
    private final Difference difference;
    private final List<Name> changed;
    private final NavigableMap<String, List<Name>> byLetters;
    // Both sets hold names in the form of Name.letters().
    private final Set<String> bound = new HashSet<>();
    private final Set<String> leftOut = new HashSet<>();
    private final Set<Map.Entry<String, Class<?>>> completed = new HashSet<>();

    /** Each changed property is in one of the first three sets. */
    record Verdict(Set<String> checked, Set<String> unchecked, Set<String> unread, Set<String> restart) {
        Verdict() {
            this(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        }
    }

    Coverage(ConfigurableListableBeanFactory factory, Difference difference) {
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
        return difference.isAfter(imports.visible()) ? new TrialBinding(parent, this) : parent;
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

    void bound(String name) {
        bound.add(Name.of(name).letters());
    }

    /** Marks this property and those below it as not checked. */
    void leaveOut(String name) {
        leftOut.add(Name.of(name).letters());
    }

    void completed(String prefix, Class<?> type) {
        completed.add(Map.entry(prefix, ClassUtils.getUserClass(type)));
    }

    /** Call this after the check of a revision has passed. It throws if a bound value has an unresolved placeholder. */
    Verdict finish() {
        Set<String> prefixes = new HashSet<>();
        beans.prefixes().forEach((bean, prefix) -> {
            if (changes(prefix)) {
                boolean covered = completed.contains(Map.entry(prefix, beans.type(bean))) && beans.onlyHolds(bean);
                (covered ? prefixes : leftOut).add(Name.of(prefix).letters());
            }
        });
        Stream.of(imports.reads().atStartup(), imports.reads().inScope(), beans.injectedNames(bean -> true))
                .map(Name::lettersOf).forEach(leftOut::addAll);
        Set<String> referenced = Name.lettersOf(difference.referenced());
        Verdict verdict = new Verdict();
        for (Name name : changed) {
            boolean wasBound = bound.contains(name.letters());
            if (wasBound && difference.newlyMatches(name.text(), UNRESOLVED)) {
                Trial.current().orElseThrow().refuse(name.text() + " has a placeholder without a value");
            }
            boolean tested = referenced.contains(name.letters())
                    || (name.isUnder(prefixes) && (wasBound || !difference.hasAfter(name.text())));
            boolean checked = name.isStarters()
                    || (tested && !name.isUnder(leftOut) && !imports.activation().wasNeededEarly(name.text()));
            (checked ? verdict.checked() : verdict.unchecked()).add(name.text());
        }
        difference.hidden().filter(name -> !verdict.unchecked().contains(name))
                .forEach(name -> (verdict.checked().remove(name) ? verdict.unchecked() : verdict.unread()).add(name));
        beans.needingRestart(difference).stream().filter(name -> !verdict.unread().contains(name))
                .forEach(verdict.restart()::add);
        return verdict;
    }
}
