package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

/**
 * Keeps the copy behind {@code .kvctl/current}, and the one before it. They are outside the folder, because many
 * programs read all subfolders. Their names are random, and other users learn them only from that link.
 *
 * @param option the value of {@code --copies}, or empty
 */
record CurrentCopy(String option, Consumer<String> warnings) {
    static final String NONE = "none";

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
        FileTree.remove(root.resolve(PulledFolder.STATE), "current");
        if (!problem.isEmpty()) {
            warnings.accept(problem + "There is no .kvctl/current. Choose another place with --copies.");
        }
    }

    private List<Path> places(Path root) {
        String name = ".kvctl-" + UUID.nameUUIDFromBytes(Bytes.ofUtf8(root.toUri().toString()).array());
        if (!option.isEmpty()) {
            return option.equals(NONE) ? List.of() : List.of(Path.of(option, name));
        }
        return Stream.of(root.resolveSibling(name), Path.of(System.getProperty("user.home"), name),
                Path.of("/tmp", name)).filter(place -> place.isAbsolute() && !place.startsWith(root)).toList();
    }

    private void publish(Path root, Map<String, Bytes> files, Path place) throws IOException {
        Path state = root.resolve(PulledFolder.STATE);
        if (!Files.isDirectory(place, NOFOLLOW_LINKS)) {
            Files.writeString(Files.createDirectory(place).resolve(".gitignore"), "*\n");
            if (option.isEmpty() && !Files.getFileStore(place).equals(Files.getFileStore(root))) {
                warnings.accept("The copies for .kvctl/current are on another volume, in " + place + ". See --copies.");
            }
        } else if (!Files.getOwner(place).equals(Files.getOwner(state.resolve(".gitignore")))) {
            throw new IOException(place + " belongs to another user");
        }
        Files.setAttribute(place, "unix:mode", 0711, NOFOLLOW_LINKS);
        FileTree.remove(place, "scratch");
        List<Path> copies = FileTree.list(place, "[-0-9a-f]{36}");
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
            for (Path copy : copies) {
                if (!FileTree.leadsTo(state.resolve("current"), copy)) {
                    // A slow reader then misses the whole copy, and not some of its files.
                    Files.move(copy, place.resolve("scratch"), ATOMIC_MOVE);
                    FileTree.remove(place, "scratch");
                }
            }
            FileTree.write(next, files, FileTree.Access.of(root, files.keySet()), name -> name);
        }
        if (!FileTree.leadsTo(state.resolve("current"), next)) {
            FileTree.link(state, state.resolve("current"), next.toRealPath());
        }
    }
}
