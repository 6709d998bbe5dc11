package io.canvass.kv.node.service.access;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.canvass.kv.node.service.access.Declaration.Source;
import io.canvass.kv.node.service.access.Ownership.Entry;

/**
 * Handles the names that releases before protocol 16 derived from a location: a file's path, which has a slash, or a
 * chart's namespace and release. Stored marks contain them, and the kvctl of those releases sends the path of a file
 * without a name.
 *
 * <p>A path does not identify a file. So its entries pass only to a file that lists the path as a former name. A file
 * that may have had that path is refused until it lists its former names.
 */
final class PlaceNames {
    /** From this protocol version on, no node can be rolled back to a release that derives such names. */
    private static final int NAMES_VERSION = 16;
    /** The chart's name, or that of one release. A cluster has one chart. */
    private static final Pattern CHART = Pattern.compile("helm:(chart|[a-z0-9-]+:[a-z0-9.-]+)");
    private static final int MAX_SHOWN = 20;

    private PlaceNames() {}

    private static boolean isPath(String name) {
        return name.contains("/");
    }

    private static boolean isChart(String name) {
        return CHART.matcher(name).matches();
    }

    /** While a rollback is possible, the entries keep the name under which an older release finds and deletes them. */
    static String label(Source source, int agreedVersion) {
        return source.formerly().orElse(List.of()).stream()
                .filter(name -> agreedVersion < NAMES_VERSION && (isPath(name) || isChart(name)))
                .findFirst()
                .orElse(source.name());
    }

    /**
     * Whether the entries marked with this name pass to the declaration. Pruning takes over every path, because the
     * mark of an unused path would keep the listed entries from ever being deleted.
     */
    static boolean passesTo(Declaration declared, String name) {
        return isPath(name) ? declared.prune() : isChart(name) && isChart(declared.source().name());
    }

    /** See {@link Ownership#doubt}. */
    static Optional<String> doubt(Source source, Set<Entry> listed, Map<String, Set<Entry>> byFile) {
        boolean known = source.names().anyMatch(byFile::containsKey);
        // Former names that match nothing may be misspelt.
        if (isChart(source.name()) || source.formerly().filter(names -> known || names.isEmpty()).isPresent()) {
            return Optional.empty();
        }
        Set<Entry> before = byFile.getOrDefault(source.name(), Set.of());
        Predicate<String> mayHaveBeenThere;
        if (!known) {
            mayHaveBeenThere = path ->
                    source.origin() == Source.Origin.FILE || !Collections.disjoint(entries(byFile, path), listed);
        } else if (source.origin() == Source.Origin.PATH) {
            return isUnrelated(before, listed)
                    ? Optional.of(question(List.of(source.name()), source))
                    : Optional.empty();
        } else {
            // The file drops a principal, and the path's mark would keep that principal valid.
            mayHaveBeenThere = path -> entries(byFile, path).stream()
                    .anyMatch(entry -> !entry.isRole() && before.contains(entry) && !listed.contains(entry));
        }
        List<String> paths = byFile.keySet().stream()
                .filter(name -> isPath(name) && !name.equals(source.name()))
                .filter(mayHaveBeenThere)
                .toList();
        return paths.isEmpty() ? Optional.empty() : Optional.of(question(paths, source));
    }

    private static Set<Entry> entries(Map<String, Set<Entry>> byFile, String name) {
        return byFile.getOrDefault(name, Set.of());
    }

    /** Different files often share a role, so a shared role relates them only if one of them has no principals. */
    private static boolean isUnrelated(Set<Entry> before, Set<Entry> listed) {
        boolean rolesCount = before.stream().allMatch(Entry::isRole) || listed.stream().allMatch(Entry::isRole);
        return !listed.isEmpty()
                && before.stream().noneMatch(entry -> listed.contains(entry) && (rolesCount || !entry.isRole()));
    }

    private static String question(List<String> paths, Source source) {
        String shown = paths.stream()
                .limit(MAX_SHOWN)
                .map(path -> "'" + path.replace("'", "''") + "'")
                .collect(Collectors.joining(", ", "[", "]"));
        String more = paths.size() <= MAX_SHOWN
                ? ""
                : " and " + (paths.size() - MAX_SHOWN) + " more, which the entries list in 'declaredBy'";
        return "Files without a name have declared entries from the paths " + shown + more + ". Add "
                + (source.origin() == Source.Origin.PATH ? "a 'name' and " : "")
                + "the list 'formerly' to this file, with each of those paths that was its own, or 'formerly: []' if"
                + " none was. The file then takes over those entries, and deletes the ones that it does not list.";
    }
}
