package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectId;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Keeps {@code --prune} from deleting the key of a file that is missing only from this checkout. The push is refused,
 * because keeping the key would leave files of two commits in the store.
 */
final class CommittedFiles {
    private final Path root;
    private final Map<Path, Optional<ObjectId>> heads = new HashMap<>();
    private final Map<Commit, Optional<Map<String, List<Checkout.Entry>>>> contents = new HashMap<>();
    private final Map<Path, List<String>> declared = new HashMap<>();

    private record Commit(Path top, ObjectId id) {}

    private CommittedFiles(Path root) {
        this.root = root;
    }

    /**
     * @param names the files that the folder lacks
     * @throws ToolException if the commit has one of them, or may have it
     */
    static void requireNone(Path folder, List<String> names) {
        Problems problems = new Problems();
        try {
            CommittedFiles committed = new CommittedFiles(folder.toRealPath());
            for (String name : names) {
                committed.problem(name).ifPresent(problem -> problems.add(name, problem));
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, Problems.describe(e) + "\nNothing was pushed, because the"
                    + " commit may have files that --prune would delete: " + Problems.list(names, 10) + ". Fix this"
                    + " error, or delete their keys with 'kvctl del'.");
        }
        problems.requireNone("Nothing was pushed, because --prune would delete the keys of these files. Check out the"
                + " whole folder with its submodules, or commit the deletion. To keep the keys, leave out --prune.");
    }

    /** Asks each checkout from the file up to the one that contains the folder. */
    private Optional<String> problem(String name) throws IOException {
        Path file = root;
        for (String part : name.split("/", -1)) {
            file = FileNames.resolve(file, part);
            file = Files.exists(file) ? file.toRealPath() : file;
        }
        Optional<Path> outermost = Checkout.topOf(root);
        for (Path folder : FileNames.ancestry(file).skip(1).toList()) {
            Optional<String> problem = Optional.empty();
            if (Checkout.isTop(folder)) {
                Optional<ObjectId> head = head(folder);
                problem = head.isEmpty() ? problem : problem(new Commit(folder, head.get()), file);
            } else if (outermost.isEmpty()) {
                problem = problemInArchive(folder, file);
            }
            if (problem.isPresent() || outermost.equals(Optional.of(folder))) {
                return problem;
            }
        }
        return Optional.empty();
    }

    private Optional<String> problem(Commit commit, Path file) throws IOException {
        Optional<Map<String, List<Checkout.Entry>>> entries = content(commit);
        if (entries.isEmpty()) {
            return Optional.of("the submodule " + shown(commit.top()) + " lacks the commit " + commit.id().name());
        }
        String name = FileNames.normalized(commit.top(), file);
        for (String above : FileNames.parents(name)) {
            for (Checkout.Entry entry : entries.get().getOrDefault(above, List.of())) {
                Path path = FileNames.resolve(commit.top(), entry.name());
                if (entry.mode().equals(FileMode.GITLINK)) {
                    return Checkout.isTop(path) ? problem(new Commit(path, entry.id()), file) : notCheckedOut(path);
                } else if (entry.mode().equals(FileMode.SYMLINK) && !Files.exists(path, NOFOLLOW_LINKS)) {
                    return Optional.of("the commit has the link " + shown(path) + ", but the folder does not");
                }
            }
        }
        // If the file exists, its name is only spelled differently from the key.
        return entries.get().getOrDefault(name, List.of()).stream()
                .filter(entry -> !entry.mode().equals(FileMode.GITLINK)
                        && !Files.isRegularFile(FileNames.resolve(commit.top(), entry.name())))
                .findAny().map(_ -> "the commit has this file, but the folder does not");
    }

    /** An archive has no repository, and an empty folder in the place of each submodule. */
    private Optional<String> problemInArchive(Path folder, Path file) throws IOException {
        if (!declared.containsKey(folder)) {
            declared.put(folder, Files.isRegularFile(folder.resolve(".gitmodules"))
                    ? Checkout.submodules(folder.resolve(".gitmodules")) : List.of());
        }
        for (String name : declared.get(folder)) {
            if (FileNames.normalized(folder, file).startsWith(FileNames.normalized(name) + "/")) {
                Path submodule = FileNames.resolve(folder, name);
                if (!Files.isDirectory(submodule) || FileTree.list(submodule, "(?s).*").isEmpty()) {
                    return notCheckedOut(submodule);
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> notCheckedOut(Path submodule) {
        return Optional.of("the submodule " + shown(submodule) + " is not checked out");
    }

    private String shown(Path path) {
        return Printable.key(FileNames.bytes(root, path));
    }

    private Optional<ObjectId> head(Path top) throws IOException {
        if (!heads.containsKey(top)) {
            heads.put(top, new Checkout(top).head().map(ObjectId::copy));
        }
        return heads.getOrDefault(top, Optional.empty());
    }

    /** Empty if the repository lacks the commit. */
    private Optional<Map<String, List<Checkout.Entry>>> content(Commit commit) throws IOException {
        if (!contents.containsKey(commit)) {
            Path folder = root.startsWith(commit.top()) ? root : commit.top();
            contents.put(commit, new Checkout(commit.top()).entries(commit.id(), folder));
        }
        return contents.getOrDefault(commit, Optional.empty());
    }
}
