package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

import io.canvass.raft.core.Bytes;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Keeps the copy behind {@code .kvctl/current}, and the one before it. They are outside the folder, because many
 * programs read all subfolders. Their names are random, and other users learn them only from that link. By default,
 * no copy leaves the volume: another container may see nothing else. A mount point keeps only the current one, inside.
 * So does a folder with the mark {@link #INSIDE}.
 *
 * @param option the value of {@code --copies}, or empty
 */
record CurrentCopy(String option, Consumer<String> warnings) {
    static final String NONE = "none";
    static final String NAMES = "[-0-9a-f]{36}";
    /** Marks a folder in which an earlier release kept its copies. A container may mount only that folder. */
    static final String INSIDE = "inside";

    /** If no place takes the copy, a script must fail, and not read old files. The pull itself continues. */
    void publish(Path root, Map<String, Bytes> files) throws IOException {
        String problem = "";
        for (Path place : places(root)) {
            try {
                publish(root, files, place);
                return;
            } catch (IOException e) {
                problem += Problems.describe(e) + ". ";
            }
        }
        FileTree.remove(List.of(root.resolve(PulledFolder.STATE + "/current")));
        if (!problem.isEmpty()) {
            warnings.accept(problem + "There is no .kvctl/current. Choose another place with --copies.");
        }
    }

    List<Path> places(Path root) throws IOException {
        String name = ".kvctl-" + UUID.nameUUIDFromBytes(Bytes.ofUtf8(root.toUri().toString()).array());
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
            } else if (!Files.getOwner(place).equals(Files.getOwner(state.resolve(".gitignore")))) {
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
