package io.canvass.kv.tools.keys.folder;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.canvass.kv.node.maintenance.backup.SnapshotFormat;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.tools.keys.folder.FileTree.Access;
import io.canvass.raft.core.Bytes;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * A folder of ordinary files, any number of which change at one instant. It can be a mount point or a Git checkout, and
 * can hold other files. An update is taken back unless it is {@linkplain #keep kept}, even if the process is killed.
 * Like Git, this does not sync the files to disk. Not thread-safe, except for {@link #close}.
 *
 * <p>Later releases read the subfolder {@code .kvctl}. It has these files:
 *
 * <ul>
 * <li>{@code prefix}: the prefix that the folder follows. {@code lock} keeps a second pull out.
 * <li>{@code files}: the SHA-256 and the name of each pulled file.
 * <li>{@code accepted}: the revision of the files, if the command has succeeded with them.
 * <li>{@code current}: a relative link to the {@link CurrentCopy}, if there is one.
 * <li>{@code undo}: the replaced files as JSON, until the command has ended. Only its owner can read it.
 * <li>{@code old}, {@code new}, {@code ready}, {@code switch} and {@code next}: the changed files during an update.
 * </ul>
 */
final class PulledFolder implements AutoCloseable {
    static final String STATE = ".kvctl";

    /** Time for a reader that has just read a link to open its target. */
    private static final long LINK_GRACE_MILLIS = 200;
    private static final String STAGED = "switch|old|new|ready|next|scratch";
    private static final String NUMBERED = "\\d+(\\.before)?";

    final Path root;
    private final Path state;
    private final FileChannel lock;
    private final CurrentCopy copy;
    /** The lines of {@code .kvctl/files}. */
    private Set<String> written = Set.of();

    /** The names that an update changes, and the state before it. */
    record Undo(Set<String> names, Map<String, byte[]> files, Access access, Set<String> written) {}

    /** Creates the folder if it is missing, and locks it against other pulls. */
    PulledFolder(Path folder, CurrentCopy copy) throws IOException {
        this.copy = copy;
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
        } catch (IOException | OverlappingFileLockException | JacksonException e) {
            lock.close();
            throw e instanceof IOException failure ? failure : new IOException(e instanceof JacksonException
                    ? state + "/undo is damaged. Delete it" : "Another pull is writing to " + folder);
        }
    }

    Path path(String name) {
        return FileNames.resolve(root, name);
    }

    Set<String> names() {
        return Set.copyOf(written.stream().map(line -> line.replaceFirst("^\\w+  ", "")).toList());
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

    private Map<String, Bytes> read(Set<String> names) throws IOException {
        Map<String, Bytes> files = new HashMap<>();
        for (String name : names.stream().filter(PulledFolder::isWritable).toList()) {
            read(name).ifPresent(content -> files.put(name, content));
        }
        return files;
    }

    /** The bookkeeping may have come with a checkout, so its names are checked too. */
    private static boolean isWritable(String name) {
        return FileNames.problem("", name).isEmpty() && !FileNames.isHidden(name, List.of(name.split("/", -1)));
    }

    /** The text of a file in {@code .kvctl}. It is empty if the file is missing. */
    String note(String name) throws IOException {
        return read(STATE + "/" + name).map(Bytes::toUtf8).orElse("");
    }

    /** The hashes are private too, because a short secret can be guessed from its hash. */
    void note(String name, String text) throws IOException {
        if (name.matches("files|undo")) {
            PrivateFiles.create(state.resolve("next"), Bytes.ofUtf8(text).array());
        } else {
            Files.writeString(state.resolve("next"), text, CREATE_NEW);
        }
        Files.move(state.resolve("next"), state.resolve(name), ATOMIC_MOVE);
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

    /** Writes or deletes the changed names, so that the folder has these files. */
    synchronized void update(Map<String, Bytes> files, Set<String> changed) throws IOException {
        if (!lock.isOpen() || !Files.isDirectory(state, NOFOLLOW_LINKS)) {
            throw new IOException(state + " was removed, or the pull is ending");
        }
        Undo undo = new Undo(changed, new HashMap<>(), Access.of(root, changed), written);
        read(changed).forEach((name, content) -> undo.files().put(name, content.array()));
        if (!changed.isEmpty()) {
            note("undo", JsonMapper.shared().writeValueAsString(undo));
        }
        remember(files.entrySet().stream().map(file -> line(file.getKey(), file.getValue())));
        replace(changed, files, undo.access());
        finish(files);
    }

    /** Ends an update. The copy gets the permissions that a command has set. */
    synchronized void keep(Map<String, Bytes> files) throws IOException {
        if (Files.deleteIfExists(state.resolve("undo"))) {
            copy.publish(root, files);
        }
    }

    /** Takes back the update that has not been kept, if there is one. A file that was edited since then stays. */
    synchronized void undo() throws IOException {
        if (!lock.isOpen() || !isFile(STATE + "/undo")) {
            return;
        }
        Undo undo = JsonMapper.shared().readValue(state.resolve("undo"), Undo.class);
        Set<String> names = new HashSet<>();
        for (String name : undo.names().stream().filter(PulledFolder::isWritable).toList()) {
            settle(name);
            if (read(name).map(content -> wrote(name, content)).orElse(undo.files().containsKey(name))) {
                names.add(name);
            }
        }
        Map<String, Bytes> files = new HashMap<>();
        undo.files().forEach((name, content) -> files.put(name, Bytes.wrap(content)));
        replace(names, files, undo.access());
        remember(undo.written().stream());
        finish(read(names()));
        Files.delete(state.resolve("undo"));
    }

    /**
     * Each name becomes a link through {@code switch}, which one rename turns from the old content to the new. Then it
     * becomes a file again. A file that replaces a folder, or the reverse, appears only then.
     */
    private void replace(Set<String> names, Map<String, Bytes> all, Access access) throws IOException {
        FileTree.remove(FileTree.list(state, STAGED));
        if (names.isEmpty()) {
            return;
        }
        Map<String, Bytes> files = new HashMap<>(all);
        files.keySet().retainAll(names);
        FileTree.write(state.resolve("ready"), files, access, PulledFolder::staged);
        if (names.size() > 1) {
            FileTree.write(state.resolve("old"), read(names), access, PulledFolder::staged);
            FileTree.write(state.resolve("new"), files, access, PulledFolder::staged);
            FileTree.link(state, state.resolve("switch"), state.resolve("old"));
            for (String name : names) {
                if (isFile(name) || (firstNonFolder(name).isEmpty() && !Files.exists(path(name)))) {
                    FileTree.createParents(root, name, access);
                    FileTree.link(state, path(name), path(STATE + "/switch/" + staged(name)));
                }
            }
            FileTree.link(state, state.resolve("switch"), state.resolve("new"));
        }
        for (String name : names.stream().filter(name -> !files.containsKey(name)).toList()) {
            delete(name);
        }
        for (String name : files.keySet()) {
            FileTree.createParents(root, name, access);
            Files.move(path(STATE + "/ready/" + staged(name)), path(name), ATOMIC_MOVE);
        }
        if (!read(files.keySet()).equals(files)) {
            throw new IOException("A file was overwritten. The file system may take two names for the same");
        }
    }

    /** No program takes a file with this name for its configuration. Its folders stay, for their permissions. */
    private static String staged(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1) + UUID.nameUUIDFromBytes(Bytes.ofUtf8(name).array());
    }

    /** A program that has stumbled over the bookkeeping, such as Traefik, may watch only the folder's own entries. */
    private void finish(Map<String, Bytes> files) throws IOException {
        copy.publish(root, files);
        List<Path> old = FileTree.unused(state, state, STAGED + "|" + NUMBERED + "|" + CurrentCopy.NAMES);
        if (!old.isEmpty()) {
            long graceMillis = old.equals(List.of(state.resolve("ready"))) ? 0 : LINK_GRACE_MILLIS;
            new CompletableFuture<>().completeOnTimeout(0, graceMillis, MILLISECONDS).join();
            FileTree.remove(old);
            Files.setLastModifiedTime(state, FileTime.fromMillis(System.currentTimeMillis()));
        }
    }

    private void remember(Stream<String> lines) throws IOException {
        Set<String> next = new TreeSet<>(lines.toList());
        if (!next.equals(written)) {
            note("files", String.join("\n", next) + "\n");
            written = next;
        }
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

    /** Also reads the numbered copies of an earlier release. The next update removes them. */
    private void recover() throws IOException {
        FileTree.remove(FileTree.list(state, "next"));
        // Always written, because its owner tells CurrentCopy who is pulling.
        note(".gitignore", "*\n");
        Path current = state.resolve("current");
        if (Files.isSymbolicLink(current) && Files.readSymbolicLink(current).toString().matches(NUMBERED)) {
            note(CurrentCopy.INSIDE, "");
        }
        written = Set.copyOf(note("files").lines().filter(line -> !line.isEmpty()).toList());
        Set<String> lines = new HashSet<>(written);
        for (Path tree : FileTree.list(state, NUMBERED)) {
            for (Map.Entry<String, Bytes> file : FileTree.read(tree).entrySet()) {
                if (Stream.of("/current/", "/switch/").anyMatch(by -> Files.exists(path(STATE + by + file.getKey())))) {
                    lines.add(line(file.getKey(), file.getValue()));
                }
                settle(file.getKey());
            }
        }
        remember(lines.stream());
        undo();
    }

    /** An update that was killed may have left a link. */
    private void settle(String name) throws IOException {
        Path file = path(name);
        if (firstNonFolder(name).equals(Optional.of(name)) && Files.isSymbolicLink(file)
                && Files.readSymbolicLink(file).toString().contains(STATE + "/switch/")) {
            if (Files.isRegularFile(file) && file.toRealPath().startsWith(state)) {
                Path next = Files.copy(file, state.resolve("next"), COPY_ATTRIBUTES, REPLACE_EXISTING);
                Files.move(next, file, ATOMIC_MOVE);
            } else {
                delete(name);
            }
        }
    }

    /** Waits for a write that is in progress. */
    @Override
    public synchronized void close() throws IOException {
        try (lock) {
            undo();
        }
    }
}
