package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.canvass.kv.backup.SnapshotFormat;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * A folder of ordinary files that follows one prefix. It can be a mount point or a Git checkout, and can hold other
 * files. Many programs read all subfolders, so {@code .kvctl} has no copy of a file. docs/reference/kvctl-rules.md
 * lists what it has. Like Git, this does not sync the files to disk. Not thread-safe, except for {@link #close}.
 */
final class PulledFolder implements AutoCloseable {
    static final String STATE = ".kvctl";

    private final Path root;
    private final Path state;
    private final FileChannel lock;
    /** The lines of {@code .kvctl/files}. During an update it has both versions, so a killed pull can continue. */
    private Set<String> written = Set.of();

    /** The content of some files, where an empty one is deleted, and the bookkeeping that goes with it. */
    record Version(Map<String, Optional<Bytes>> files, Map<String, PosixFileAttributes> access, Set<String> written) {}

    /** Creates the folder if it is missing, and locks it against other pulls. */
    PulledFolder(Path folder) throws IOException {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new IOException(folder + " is not a folder");
        }
        root = Files.createDirectories(folder).toRealPath();
        state = root.resolve(STATE);
        if (!Files.isDirectory(state, NOFOLLOW_LINKS)) {
            Files.createDirectory(state);
        }
        lock = FileChannel.open(state.resolve("lock"), CREATE, WRITE, NOFOLLOW_LINKS);
        try {
            if (lock.tryLock() == null) {
                throw new OverlappingFileLockException();
            }
            recover();
        } catch (IOException | OverlappingFileLockException e) {
            lock.close();
            throw e instanceof IOException failure ? failure : new IOException("Another pull is writing to " + folder);
        }
    }

    Path root() {
        return root;
    }

    Path path(String name) {
        return FileNames.resolve(root, name);
    }

    Stream<String> names() {
        return written.stream().map(line -> line.replaceFirst("^\\w+  ", ""));
    }

    boolean wrote(String name, Bytes content) {
        return written.contains(line(name, content));
    }

    private static String line(String name, Bytes content) {
        return HexFormat.of().formatHex(SnapshotFormat.sha256().digest(content.array())) + "  " + name;
    }

    /** Empty unless this is a file that could be a value. */
    Optional<Bytes> read(String name) throws IOException {
        return isFile(name) && Files.size(path(name)) <= StoredFiles.MAX_BYTES
                ? Optional.of(Bytes.wrap(Files.readAllBytes(path(name)))) : Optional.empty();
    }

    /** The text of a file in {@code .kvctl}. It is empty if the file is missing. */
    String note(String name) throws IOException {
        return read(STATE + "/" + name).map(Bytes::toUtf8).orElse("");
    }

    /** The hashes are private, because a short secret can be guessed from its hash. */
    void note(String name, String text) throws IOException {
        if (!note(name).equals(text)) {
            Path staged = stage(Bytes.ofUtf8(text));
            Files.move(name.equals("files") ? staged : grant(staged, null), state.resolve(name), ATOMIC_MOVE);
        }
    }

    /** The name itself or one of its parents, whichever is the first to exist as a link, a file or the like. */
    Optional<String> firstNonFolder(String name) {
        return Stream.concat(FileNames.parents(name).stream(), Stream.of(name))
                .filter(part -> !Files.isDirectory(path(part), NOFOLLOW_LINKS))
                .findFirst()
                .filter(part -> Files.exists(path(part), NOFOLLOW_LINKS));
    }

    /** Whether this is a regular file, with no link on the way to it. */
    boolean isFile(String name) {
        return firstNonFolder(name).equals(Optional.of(name)) && Files.isRegularFile(path(name), NOFOLLOW_LINKS);
    }

    /** Carries out the plan, and returns the version that takes it back. */
    synchronized Version update(Map<String, Bytes> files, PullPlan plan) throws IOException {
        Version before = new Version(new HashMap<>(), new HashMap<>(), written);
        Version after = new Version(new HashMap<>(), before.access(), new HashSet<>());
        files.forEach((name, content) -> after.written().add(line(name, content)));
        for (String name : Stream.concat(plan.deletions.stream(), plan.writes.stream()).toList()) {
            before.files().put(name, read(name));
            after.files().put(name, Optional.ofNullable(files.get(name)));
            for (String part : FileNames.parents(name + "/")) {
                if (Files.exists(path(part), NOFOLLOW_LINKS)) {
                    before.access().put(part, Files.readAttributes(path(part), PosixFileAttributes.class));
                }
            }
        }
        try {
            write(after);
            for (String name : plan.writes) {
                if (!read(name).equals(after.files().get(name))) {
                    throw new IOException(name + " was overwritten. The file system may take two names for the same");
                }
            }
        } catch (IOException e) {
            write(before);
            throw e;
        }
        return before;
    }

    /** Writes all content first, so that a full disk changes nothing, and the renames follow each other closely. */
    synchronized void write(Version version) throws IOException {
        if (!lock.isOpen() || !Files.isDirectory(state, NOFOLLOW_LINKS)) {
            throw new IOException(state + " was removed, or the pull is ending");
        }
        try {
            Map<String, Path> staged = new HashMap<>();
            for (Map.Entry<String, Optional<Bytes>> file : version.files().entrySet()) {
                if (file.getValue().isPresent() && !file.getValue().equals(read(file.getKey()))) {
                    staged.put(file.getKey(), stage(file.getValue().get()));
                }
            }
            remember(Stream.concat(written.stream(), version.written().stream()));
            for (Map.Entry<String, Optional<Bytes>> file : version.files().entrySet()) {
                if (file.getValue().isEmpty() && read(file.getKey()).isPresent()) {
                    delete(file.getKey());
                }
            }
            for (String name : staged.keySet()) {
                for (String parent : FileNames.parents(name)) {
                    if (!Files.isDirectory(path(parent), NOFOLLOW_LINKS)) {
                        grant(Files.createDirectory(path(parent)), version.access().get(parent));
                    }
                }
                Files.move(grant(staged.get(name), version.access().get(name)), path(name), ATOMIC_MOVE);
            }
            remember(version.written().stream());
        } finally {
            remove("new\\d+");
        }
    }

    private void remember(Stream<String> lines) throws IOException {
        written = new TreeSet<>(lines.toList());
        note("files", String.join("\n", written) + "\n");
    }

    /** The file is private, and has no extension, so that no program takes it for its configuration. */
    private Path stage(Bytes content) throws IOException {
        return Files.write(Files.createTempFile(state, "new", ""), content.array());
    }

    /** A private file stays private, and a script stays executable. A new file follows the umask. */
    private Path grant(Path entry, @Nullable PosixFileAttributes access) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(entry, PosixFileAttributeView.class);
        if (access != null && access.isDirectory() == Files.isDirectory(entry)) {
            view.setPermissions(access.permissions());
            try {
                view.setGroup(access.group());
                view.setOwner(access.owner());
            } catch (FileSystemException _) {
                // Only root can give a file away.
            }
        } else if (!Files.isDirectory(entry)) {
            Path sample = Files.createFile(state.resolve("new0"));
            view.setPermissions(Files.getPosixFilePermissions(sample));
            Files.delete(sample);
        }
        return entry;
    }

    private void delete(String name) throws IOException {
        try {
            for (String part : FileNames.parents(name + "/").reversed()) {
                Files.delete(path(part));
            }
        } catch (DirectoryNotEmptyException _) {
            // It has other files.
        }
    }

    /** Also converts the folder of an earlier release, which kept numbered copies of all files. */
    private void recover() throws IOException {
        remove("new\\d+");
        note(".gitignore", "*\n");
        List<String> lines = new ArrayList<>(note("files").lines().filter(line -> !line.isEmpty()).toList());
        List<Path> trees = entries("\\d+(\\.before)?");
        for (Path tree : trees) {
            try (Stream<Path> all = Files.walk(tree).skip(1)) {
                for (Path copy : all.filter(entry -> Files.isRegularFile(entry, NOFOLLOW_LINKS)).toList()) {
                    String name = FileNames.of(tree, copy).orElse(STATE);
                    if (Stream.of("current", "switch").anyMatch(
                            link -> Files.exists(FileNames.resolve(state.resolve(link), name)))) {
                        lines.add(line(name, Bytes.wrap(Files.readAllBytes(copy))));
                    }
                    settle(name);
                }
            }
        }
        if (!trees.isEmpty() || note("files").isEmpty()) {
            Path link = Files.createSymbolicLink(state.resolve("new0"), Path.of(".."));
            Files.move(link, state.resolve("current"), ATOMIC_MOVE);
        }
        remember(lines.stream());
        remove("switch|scratch|\\d+(\\.before)?");
        if (!trees.isEmpty()) {
            // A program that has read the copies, such as Traefik, may watch only the entries of the folder itself.
            Files.setLastModifiedTime(state, FileTime.from(Instant.now()));
        }
    }

    /** If an earlier release was killed during an update, it left links to its copies. */
    private void settle(String name) throws IOException {
        Path file = path(name);
        if (firstNonFolder(name).equals(Optional.of(name)) && Files.isSymbolicLink(file)
                && Files.readSymbolicLink(file).toString().contains(STATE + "/switch/")) {
            if (Files.isRegularFile(file) && file.toRealPath().startsWith(state)) {
                Files.move(Files.copy(file, state.resolve("new0"), COPY_ATTRIBUTES), file, ATOMIC_MOVE);
            } else {
                delete(name);
            }
        }
    }

    private List<Path> entries(String pattern) throws IOException {
        try (Stream<Path> entries = Files.list(state)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).matches(pattern)).toList();
        }
    }

    private void remove(String pattern) throws IOException {
        for (Path entry : entries(pattern)) {
            FileSystemUtils.deleteRecursively(entry);
            // That call skips a link without a target.
            Files.deleteIfExists(entry);
        }
    }

    /** Waits for an update that is in progress. */
    @Override
    public synchronized void close() throws IOException {
        lock.close();
    }
}
