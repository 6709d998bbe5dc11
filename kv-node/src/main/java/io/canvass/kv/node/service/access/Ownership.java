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
 * deleted when it leaves the last of them. A file states its name, and its former names.
 */
public final class Ownership {
    private final Declaration.Source source;
    private final String label;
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

    /** @param agreedVersion the protocol version that all members support */
    Ownership(AuthState state, Declaration declared, int agreedVersion) {
        source = declared.source();
        label = PlaceNames.label(source, agreedVersion);
        if (label.isEmpty()) {
            return;
        }
        declared.roles().forEach(role -> listed.add(new Entry(Kind.ROLE, role.name())));
        declared.principals().forEach(holder -> listed.add(new Entry(holder.kind(), holder.name())));
        state.roles().values().forEach(role -> add(new Entry(Kind.ROLE, role.name()), role.declaredBy()));
        state.principals().values().forEach(one -> add(new Entry(Kind.of(one), one.name()), one.declaredBy()));
        source.names().forEach(own::add);
        byFile.keySet().stream().filter(file -> PlaceNames.passesTo(declared, file)).forEach(own::add);
    }

    /** The names of the files in a mark. */
    public static List<String> files(String mark) {
        return mark.isEmpty() ? List.of() : List.of(mark.split(" ", -1));
    }

    private void add(Entry entry, String mark) {
        marks.put(entry, mark);
        files(mark).forEach(file -> byFile.computeIfAbsent(file, _ -> new HashSet<>()).add(entry));
    }

    /** What this file's entries are marked with; empty if they are not marked. */
    String label() {
        return label;
    }

    /** Why the marks do not show which entries belong to this file, and what to do; empty if they do show it. */
    Optional<String> doubt() {
        return PlaceNames.doubt(source, listed, byFile);
    }

    /** Whether this file has stopped listing the entry, and no other file lists it. */
    boolean isAbandoned(Entry entry) {
        return !listed.contains(entry) && !marks.getOrDefault(entry, "").isEmpty() && others(entry).findAny().isEmpty();
    }

    boolean isListed(Entry entry) {
        return listed.contains(entry);
    }

    /**
     * The existing entries whose mark must change, with the new mark. An abandoned entry is marked as this file's,
     * because it may not be deleted yet.
     */
    Map<Entry, String> newMarks() {
        Map<Entry, String> changed = new HashMap<>();
        marks.forEach((entry, before) -> {
            Set<String> files = new TreeSet<>(others(entry).toList());
            if (listed.contains(entry) || isAbandoned(entry)) {
                files.add(label);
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
