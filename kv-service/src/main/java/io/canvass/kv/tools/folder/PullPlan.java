package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Decides which files a pull writes and deletes. It replaces only content that is not lost by that: what the last pull
 * wrote, and what Git can restore.
 */
final class PullPlan {
    enum Option {
        /** Also replaces other regular files. */
        FORCE,
        /** Also deletes the files that have no key, if Git can restore them. */
        PRUNE
    }

    private final AtomicFolder folder;
    private final Map<String, Bytes> files;
    private final Set<Option> options;
    private final SortedSet<String> writes = new TreeSet<>();
    private final SortedSet<String> deletions = new TreeSet<>();
    private @Nullable Set<String> inGit;

    private PullPlan(AtomicFolder folder, Map<String, Bytes> files, Set<Option> options) {
        this.folder = folder;
        this.files = files;
        this.options = options;
    }

    /** @throws ToolException if something in the folder is in the way */
    static PullPlan of(AtomicFolder folder, Map<String, Bytes> files, Set<Option> options)
            throws IOException, InterruptedException {
        PullPlan plan = new PullPlan(folder, files, options);
        plan.planDeletions();
        Problems problems = new Problems();
        for (Map.Entry<String, Bytes> file : files.entrySet()) {
            plan.planWrite(file.getKey(), file.getValue()).ifPresent(problem -> problems.add(file.getKey(), problem));
        }
        problems.requireNone("Nothing was written. Commit these files to Git, or move them away.");
        return plan;
    }

    SortedSet<String> writes() {
        return writes;
    }

    SortedSet<String> deletions() {
        return deletions;
    }

    private void planDeletions() throws IOException, InterruptedException {
        Set<String> candidates = new HashSet<>(folder.pulled().keySet());
        if (options.contains(Option.PRUNE)) {
            inGit().stream()
                    .filter(name -> !FileNames.isHidden(name) && FileNames.problem("", name).isEmpty())
                    .forEach(candidates::add);
        }
        for (String name : candidates) {
            if (!files.containsKey(name) && folder.isFile(name) && isRestorable(name)) {
                deletions.add(name);
            }
        }
    }

    /** Returns what is in the way. */
    private Optional<String> planWrite(String name, Bytes content) throws IOException, InterruptedException {
        Optional<String> found = folder.firstNonFolder(name);
        if (found.isEmpty()) {
            if (Files.exists(folder.path(name), NOFOLLOW_LINKS) && !isEmptied(name)) {
                return Optional.of("it is a folder");
            }
        } else if (Files.isSymbolicLink(folder.path(found.get()))) {
            return isAlias(name, content)
                    ? Optional.empty()
                    : Optional.of("pull does not write through the link " + Printable.key(found.get()));
        } else if (!found.get().equals(name)) {
            if (!deletions.contains(found.get())) {
                return Optional.of(Printable.key(found.get()) + " is not a folder");
            }
        } else if (!folder.isFile(name)) {
            return Optional.of("it is not a regular file");
        } else if (has(name, content)) {
            return Optional.empty();
        } else if (!options.contains(Option.FORCE) && !isRestorable(name)) {
            return Optional.of("it has content that pull did not write. --force replaces it");
        }
        writes.add(name);
        return Optional.empty();
    }

    /** Whether the deletions leave nothing of this folder. */
    private boolean isEmptied(String name) throws IOException {
        Set<Path> removed = new HashSet<>();
        for (String deleted : deletions.subSet(name + "/", name + "0")) {
            removed.add(folder.path(deleted));
            FileNames.parents(deleted).forEach(parent -> removed.add(folder.path(parent)));
        }
        try (Stream<Path> entries = Files.walk(folder.path(name))) {
            return entries.allMatch(removed::contains);
        }
    }

    /** Push follows links within the folder. Such a link can stay while its target gets the same content. */
    private boolean isAlias(String name, Bytes content) throws IOException {
        if (!Files.isRegularFile(folder.path(name))) {
            return false;
        }
        Path target = folder.path(name).toRealPath();
        return target.startsWith(folder.root())
                && FileNames.of(folder.root(), target).map(files::get).filter(content::equals).isPresent();
    }

    private boolean isRestorable(String name) throws IOException, InterruptedException {
        Bytes pulled = folder.pulled().get(name);
        return (pulled != null && has(name, pulled)) || inGit().contains(name);
    }

    private boolean has(String name, Bytes content) throws IOException {
        Path file = folder.path(name);
        return Files.size(file) == content.size() && Arrays.equals(Files.readAllBytes(file), content.array());
    }

    private Set<String> inGit() throws InterruptedException {
        if (inGit == null) {
            inGit = GitIndex.unmodified(folder.root());
        }
        return inGit;
    }
}
