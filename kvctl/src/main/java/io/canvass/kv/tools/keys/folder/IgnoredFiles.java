package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;

/**
 * Keeps the files that Git ignores out of a push, because they often hold secrets. They are refused, and not skipped,
 * because {@code --prune} would then delete the key of a generated file. A submodule, or any other checkout in the
 * folder, has its own rules. Outside a checkout, nothing marks the top of an unpacked archive, so the
 * {@code .gitignore} of every folder above counts.
 */
final class IgnoredFiles {
    /** A file name that only a pattern for all names, such as {@code *}, matches. */
    private static final String UNLIKELY_NAME = "q7zj4xk";

    private final Path root;
    private final Map<Path, Scope> scopes = new HashMap<>();
    /** The normalized names in the index, by the top of their checkout. */
    private final Map<Path, NavigableSet<String>> tracked = new HashMap<>();
    /** The number of ignore files that are skipped, from the outermost on. */
    private int skipped;

    /**
     * What applies to the entries of one folder.
     *
     * @param rules lowest precedence first
     * @param excluded whether the rules match the folder, or one above it
     */
    private record Scope(
            Optional<Path> top, UnaryOperator<String> spelling, List<IgnoreRules> rules, boolean excluded) {
        static final Scope NONE = new Scope(Optional.empty(), UnaryOperator.identity(), List.of(), false);

        boolean matches(Path entry) {
            return excluded || IgnoreRules.match(rules, entry);
        }
    }

    private IgnoredFiles(Path root) {
        this.root = root;
    }

    /**
     * @param names all files of the folder
     * @param allowed the files to push although Git ignores them
     * @throws ToolException if Git ignores another file, or if the rules cannot be read
     */
    static void requireNone(Path folder, Collection<String> names, Predicate<String> allowed) {
        if (names.stream().allMatch(allowed)) {
            return;
        }
        Problems problems = new Problems();
        try {
            IgnoredFiles ignored = new IgnoredFiles(folder.toRealPath());
            ignored.skipRulesForWholeFolder(names);
            for (String name : names) {
                if (!allowed.test(name) && ignored.contains(name)) {
                    problems.add(name, "Git ignores it");
                }
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + "\nNothing was pushed, because Git may"
                    + " ignore some of the files. Fix this error, or name such files in --ignored. To push all files,"
                    + " add --ignored '*'.");
        }
        problems.requireNone("Nothing was pushed. Move these files out of the folder, or name them in --ignored.");
    }

    /**
     * Skips the rules that ignore the whole folder. The user has named the folder, so they do not mark secrets. Inner
     * rules still count.
     */
    private void skipRulesForWholeFolder(Collection<String> names) throws IOException {
        while (scope(root).matches(root.resolve(UNLIKELY_NAME)) && containsAllVisible(names)) {
            skipped++;
            scopes.clear();
        }
    }

    /**
     * Whether Git ignores all files that are not hidden. An exception for a file such as {@code .gitkeep} does not
     * count.
     */
    private boolean containsAllVisible(Collection<String> names) throws IOException {
        for (String name : names) {
            if (!FileNames.isHidden(name, List.of()) && !contains(name)) {
                return false;
            }
        }
        return true;
    }

    /** Checks each link on the way, and the file that has the content. */
    private boolean contains(String name) throws IOException {
        Path real = root;
        for (String part : name.split("/", -1)) {
            Path entry = FileNames.resolve(real, part);
            if (Files.isSymbolicLink(entry) && isIgnored(entry)) {
                return true;
            }
            real = entry.toRealPath();
        }
        return isIgnored(real);
    }

    private boolean isIgnored(Path entry) throws IOException {
        Scope scope = scope(Objects.requireNonNull(entry.getParent()));
        if (scope.top().isEmpty()) {
            return scope.matches(entry);
        }
        Path top = scope.top().get();
        return (scope.matches(entry) && !isTracked(top, entry)) || (!root.startsWith(top) && isIgnored(top));
    }

    /**
     * An inner checkout is tracked if it is a submodule, or if a file in it is tracked. The character '0' sorts right
     * after '/'.
     */
    private boolean isTracked(Path top, Path entry) throws IOException {
        NavigableSet<String> names = tracked.get(top);
        if (names == null) {
            names = new TreeSet<>(new Checkout(top).index(top).keySet().stream().map(FileNames::normalized).toList());
            tracked.put(top, names);
        }
        String name = FileNames.normalized(top, entry);
        return names.contains(name) || !names.subSet(name + "/", name + "0").isEmpty();
    }

    private Scope scope(Path folder) throws IOException {
        Scope scope = scopes.get(folder);
        if (scope == null) {
            scope = read(folder);
            scopes.put(folder, scope);
        }
        return scope;
    }

    private Scope read(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        Scope outer = Scope.NONE;
        if (Checkout.isTop(folder)) {
            Checkout checkout = new Checkout(folder);
            outer = new Scope(Optional.of(folder), checkout.spelling(), List.of(), false);
            files.addAll(checkout.excludeFiles());
        } else if (folder.getParent() != null) {
            outer = scope(folder.getParent());
        }
        // During a pull, the files are links into its own folder.
        if (!folder.endsWith(PulledFolder.STATE)) {
            files.add(folder.resolve(".gitignore"));
        }
        List<IgnoreRules> rules = new ArrayList<>(outer.rules());
        for (Path file : files.stream().filter(Files::isRegularFile).toList()) {
            rules.add(root.startsWith(folder) && rules.size() < skipped ? IgnoreRules.none(folder)
                    : IgnoreRules.read(file, folder, outer.spelling()));
        }
        return new Scope(outer.top(), outer.spelling(), rules, outer.matches(folder));
    }
}
