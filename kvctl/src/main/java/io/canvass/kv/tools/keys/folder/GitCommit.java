package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.canvass.client.Entry;
import io.canvass.kv.tools.cli.ApiJson;
import org.eclipse.jgit.dircache.DirCacheEntry;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.revwalk.RevCommit;
import tools.jackson.databind.node.ObjectNode;

/** Describes the commit from which a folder is pushed. */
final class GitCommit {
    private static final int MAX_CHARS = 200;

    private GitCommit() {}

    /**
     * Empty outside a checkout, if the checkout cannot be read, and if its commit has no file in the folder.
     *
     * @param names the pushed files
     */
    static Optional<ObjectNode> of(Path folder, Set<String> names, List<String> hidden) {
        try {
            Path root = folder.toRealPath();
            Optional<Path> top = Checkout.topOf(root);
            return top.isEmpty() ? Optional.empty() : of(new Checkout(top.get()), top.get(), root, names, hidden);
        } catch (IOException | InvalidPathException _) {
            return Optional.empty();
        }
    }

    private static Optional<ObjectNode> of(Checkout checkout, Path top, Path root, Set<String> names,
            List<String> hidden) throws IOException {
        Optional<RevCommit> head = checkout.head();
        Map<String, List<Checkout.Entry>> entries =
                head.isEmpty() ? Map.of() : checkout.entries(head.get(), root).orElse(Map.of());
        if (head.isEmpty() || entries.isEmpty()) {
            return Optional.empty();
        }
        int depth = root.getNameCount() - top.getNameCount();
        Map<String, DirCacheEntry> index = checkout.index(root);
        Set<String> unmodified = RestorableFiles.in(root);
        Set<String> others = new HashSet<>(names);
        boolean modified = false;
        for (Checkout.Entry entry : entries.values().stream().flatMap(List::stream).toList()) {
            String name = entry.name().split("/", depth + 1)[depth];
            DirCacheEntry staged = index.get(name);
            boolean isFile =
                    FileMode.REGULAR_FILE.equals(entry.mode()) || FileMode.EXECUTABLE_FILE.equals(entry.mode());
            // The commit does not have the content behind a link or in a submodule.
            if (!others.remove(name) && !isFile) {
                others.removeIf(other -> other.startsWith(name + "/"));
            }
            modified |= !FileNames.isHidden(name, hidden) && (staged == null || !entry.id().equals(staged.getObjectId())
                    || (isFile && !unmodified.contains(name)));
        }
        RevCommit commit = head.get();
        return Optional.of(ApiJson.object().put("id", commit.name())
                .put("author", cut(commit.getAuthorIdent() == null ? "" : commit.getAuthorIdent().getName()))
                .put("subject", cut(commit.getShortMessage())).put("modified", modified || !others.isEmpty()));
    }

    private static String cut(String text) {
        return text.codePoints().limit(MAX_CHARS).mapToObj(Character::toString).collect(Collectors.joining());
    }
}
