package io.canvass.kv.node.service.access;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.canvass.kv.node.service.access.Declaration.Kind;
import io.canvass.kv.store.model.AuthState;

/**
 * Which roles and principals belong to a declaration. Each has a mark with the names of all files that list it, and is
 * deleted when it leaves the last of them.
 *
 * <p>A file without a given name is named by its location. That can be wrong in two ways: a file moves, or another
 * takes its place. The first is recognized if it lists the same entries. Where a guess could delete another file's
 * entries, or could leave a removed token valid, the declaration is refused until it has a name.
 */
public final class Ownership {
    private final Declaration.Source source;
    private final Set<Entry> listed = new HashSet<>();
    private final Map<Entry, String> marks = new HashMap<>();
    private final Map<String, Set<Entry>> byFile = new TreeMap<>();
    /** The names that this file has or had. */
    private final Set<String> own = new HashSet<>();

    record Entry(Kind kind, String name) {
        boolean isRole() {
            return kind == Kind.ROLE;
        }
    }

    Ownership(AuthState state, Declaration declared) {
        source = declared.source();
        if (source.label().isEmpty()) {
            return;
        }
        declared.roles().forEach(role -> listed.add(new Entry(Kind.ROLE, role.name())));
        declared.principals().forEach(holder -> listed.add(new Entry(holder.kind(), holder.name())));
        state.roles().values().forEach(role -> add(new Entry(Kind.ROLE, role.name()), role.declaredBy()));
        state.principals().values().forEach(one -> add(new Entry(Kind.of(one), one.name()), one.declaredBy()));
        own.add(source.label());
        boolean isNew = !byFile.containsKey(source.label());
        byFile.forEach((file, entries) -> {
            boolean moved = isNew && source.name().isEmpty() && file.contains("/")
                    && fileName(file).equals(fileName(source.location())) && listed.equals(entries);
            // Pruning deletes the rest of every file. A stale location would keep the listed entries alive.
            boolean pruned = declared.prune() && file.contains("/");
            if (moved || pruned || (file.equals(source.location()) && isLaterVersionOf(entries))) {
                own.add(file);
            }
        });
    }

    /** The names of the files in a mark. */
    public static List<String> files(String mark) {
        return mark.isEmpty() ? List.of() : List.of(mark.split(" ", -1));
    }

    private void add(Entry entry, String mark) {
        marks.put(entry, mark);
        files(mark).forEach(file -> byFile.computeIfAbsent(file, _ -> new HashSet<>()).add(entry));
    }

    private static String fileName(String location) {
        return location.substring(location.lastIndexOf('/') + 1);
    }

    /** Different files often share a role, so that counts only if one of them has no principals. */
    private boolean isLaterVersionOf(Set<Entry> before) {
        boolean rolesCount = before.stream().allMatch(Entry::isRole) || listed.stream().allMatch(Entry::isRole);
        return before.stream().anyMatch(entry -> listed.contains(entry) && (rolesCount || !entry.isRole()));
    }

    /** Why the location does not tell which file this is, and what to do; empty if it does. */
    Optional<String> doubt() {
        if (!source.name().isEmpty() || listed.isEmpty()) {
            return Optional.empty();
        }
        Set<Entry> before = byFile.get(source.location());
        if (before != null) {
            return isLaterVersionOf(before)
                    ? Optional.empty()
                    : Optional.of(doubt("has little in common with the last one in its place", source.location()));
        }
        return byFile.entrySet().stream()
                .filter(file -> file.getKey().contains("/") && !own.contains(file.getKey()))
                .filter(file -> file.getValue().containsAll(listed) || file.getValue().stream()
                        .anyMatch(entry -> !entry.isRole() && listed.contains(entry)))
                .findFirst()
                .map(file -> doubt("is in a new place, and lists entries of another file", file.getKey()));
    }

    private static String doubt(String reason, String other) {
        return "The file " + reason + ". If it is a new version of that file, apply it with --name " + other
                + ", which deletes what has left it. Otherwise give it a --name of its own.";
    }

    /** Whether this file has stopped listing the entry, and no other file lists it. */
    boolean isAbandoned(Entry entry) {
        return !listed.contains(entry) && !marks.getOrDefault(entry, "").isEmpty() && others(entry).findAny().isEmpty();
    }

    boolean isListed(Entry entry) {
        return listed.contains(entry);
    }

    /** The existing entries whose mark must change, with the new one. An abandoned one may outlast this call. */
    Map<Entry, String> newMarks() {
        Map<Entry, String> changed = new HashMap<>();
        marks.forEach((entry, before) -> {
            Set<String> files = new TreeSet<>(others(entry).toList());
            if (listed.contains(entry) || isAbandoned(entry)) {
                files.add(source.label());
            }
            if (!files.equals(Set.copyOf(files(before)))) {
                changed.put(entry, String.join(" ", files));
            }
        });
        return changed;
    }

    private Stream<String> others(Entry entry) {
        return files(marks.getOrDefault(entry, "")).stream().filter(file -> !own.contains(file));
    }
}
