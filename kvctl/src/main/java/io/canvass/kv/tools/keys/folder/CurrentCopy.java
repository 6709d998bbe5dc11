package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

import io.canvass.raft.core.Bytes;
import org.springframework.util.FileSystemUtils;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Keeps the copy behind {@code .kvctl/current}, and the one before it. A copy misses a later {@code chmod}, and
 * outlives its folder, so there is none unless the option is given or the link exists.
 *
 * <p>Without the option, the copies are beside the folder, because many programs read all subfolders. Their names are
 * random, and other users learn them only from that link. No copy leaves the volume: another container may see nothing
 * else. A mount point keeps only the current one, inside. So does a folder with the mark {@link #INSIDE}.
 *
 * @param option the value of {@code --copies}, or empty
 */
record CurrentCopy(String option, Consumer<String> warnings) {
    static final String NONE = "none";
    static final String NAMES = "[-0-9a-f]{36}";
    /** Marks a folder in which an earlier release kept its copies. A container may mount only that folder. */
    static final String INSIDE = "inside";

    void publish(Path root, Map<String, Bytes> files) throws IOException {
        Path link = root.resolve(PulledFolder.STATE + "/current");
        List<Path> earlier = List.of(root.resolveSibling(name(root)), linkedPlace(link));
        boolean wanted = !option.isEmpty() || Files.isSymbolicLink(link);
        publish(root, files, wanted ? places(root) : List.of(), link);
        for (Path place : earlier) {
            try {
                if (place.endsWith(name(root)) && Files.isDirectory(place, NOFOLLOW_LINKS) && isOwn(root, place)
                        && !place.toRealPath().equals(linkedPlace(link))) {
                    FileSystemUtils.deleteRecursively(place);
                }
            } catch (IOException e) {
                warnings.accept(Problems.describe(e) + ". Delete the unused copies in " + place + ".");
            }
        }
    }

    /** The folder of the linked copy. Without a copy, it is that of the link. */
    private static Path linkedPlace(Path link) throws IOException {
        return (Files.exists(link) ? link.toRealPath() : link).resolveSibling("");
    }

    /**
     * If no place takes the copy, a script must fail, and not read old files. The pull itself continues. A link without
     * a target stays, so that the next pull tries again.
     */
    private void publish(Path root, Map<String, Bytes> files, List<Path> places, Path link) throws IOException {
        String problem = "";
        for (Path place : places) {
            try {
                publish(root, files, place);
                return;
            } catch (IOException e) {
                problem += Problems.describe(e) + ". ";
            }
        }
        FileTree.remove(List.of(link));
        if (!problem.isEmpty()) {
            Files.createSymbolicLink(link, Path.of("missing"));
            warnings.accept(problem + ".kvctl/current has no target. Choose another place with --copies.");
        }
    }

    private static String name(Path root) {
        return ".kvctl-" + UUID.nameUUIDFromBytes(Bytes.ofUtf8(root.toUri().toString()).array());
    }

    private static boolean isOwn(Path root, Path place) throws IOException {
        return Files.getOwner(place).equals(Files.getOwner(root.resolve(PulledFolder.STATE + "/.gitignore")));
    }

    List<Path> places(Path root) throws IOException {
        String name = name(root);
        if (!option.isEmpty()) {
            return option.equals(NONE) ? List.of() : List.of(Path.of(option, name));
        }
        Path inside = root.resolve(PulledFolder.STATE);
        Path parent = root.getParent();
        return parent != null && !Files.exists(inside.resolve(INSIDE), NOFOLLOW_LINKS)
                && Files.getAttribute(parent, "unix:dev").equals(Files.getAttribute(root, "unix:dev"))
                ? List.of(parent.resolve(name), inside) : List.of(inside);
    }

    private void publish(Path root, Map<String, Bytes> files, Path place) throws IOException {
        Path state = root.resolve(PulledFolder.STATE);
        if (!place.equals(state)) {
            if (!Files.isDirectory(place, NOFOLLOW_LINKS)) {
                Files.writeString(Files.createDirectory(place).resolve(".gitignore"), "*\n");
            } else if (!isOwn(root, place)) {
                throw new IOException(place + " belongs to another user");
            }
            Files.setAttribute(place, "unix:mode", 0711, NOFOLLOW_LINKS);
        }
        List<Path> copies = FileTree.list(place, NAMES);
        Path next = place.resolve(UUID.randomUUID().toString());
        for (Path copy : copies) {
            Map<String, Bytes> copied = FileTree.read(copy);
            next = copied.equals(files) ? copy : next;
            FileTree.Access access = FileTree.Access.of(root, copied.keySet());
            for (String name : access.entries().keySet()) {
                access.grant(name, FileNames.resolve(copy, name));
            }
        }
        if (!copies.contains(next)) {
            FileTree.remove(FileTree.unused(state, place, NAMES + "|scratch"));
            FileTree.write(next, files, FileTree.Access.of(root, files.keySet()), name -> name);
        }
        if (FileTree.unused(state, place, NAMES).contains(next.toRealPath())) {
            FileTree.link(state, state.resolve("current"), next.toRealPath());
        }
    }
}
