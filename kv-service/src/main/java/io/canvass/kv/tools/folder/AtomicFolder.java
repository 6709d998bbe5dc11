package io.canvass.kv.tools.folder;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.canvass.kv.files.PrivateFiles;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import org.springframework.util.FileSystemUtils;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * A folder of ordinary files, any number of which change at one instant. It can be a mount point or a Git checkout, and
 * can hold other files. An update has four steps, with its bookkeeping in {@code .kvctl}:
 *
 * <ol>
 *   <li>The snapshot {@code N} gets all new files, and {@code N.before} copies of those that will change. The link
 *       {@code switch} points to the copies.
 *   <li>Each file that will change becomes a link through {@code switch}. Readers still get the old content, and the
 *       link of a new file has no target.
 *   <li>One rename points {@code switch} to the snapshot. The link {@code current} follows.
 *   <li>Each link becomes a file again, or is deleted.
 * </ol>
 *
 * <p>A process that is killed leaves the old or the new content, and the next update first completes step 4. A file
 * that replaces a folder of the same name, or the reverse, appears only in step 4. Like Git, this syncs nothing to
 * disk. Not thread-safe, except for {@link #close}.
 *
 * <p>A folder follows one prefix, which the file {@code prefix} names, because an update deletes the files of the last
 * one. If that file is missing or empty, the next update writes it.
 */
final class AtomicFolder implements AutoCloseable {
    static final String STATE = ".kvctl";

    private static final String SNAPSHOT = "[1-9]\\d{0,17}";
    private static final String BEFORE = ".before";

    private final Path root;
    private final String prefix;
    private final Path state;
    private final Path prefixFile;
    private final Path current;
    private final Path switchLink;
    /** Private, because files pass through it. */
    private final Path scratch;
    private final FileChannel lock;
    private Map<String, Bytes> pulled = Map.of();
    private boolean settled;

    private AtomicFolder(Path root, String prefix, FileChannel lock) {
        this.root = root;
        this.prefix = prefix;
        this.state = root.resolve(STATE);
        this.prefixFile = state.resolve("prefix");
        this.current = state.resolve("current");
        this.switchLink = state.resolve("switch");
        this.scratch = state.resolve("scratch");
        this.lock = lock;
    }

    /** Creates the folder if it is missing, and locks it against other pulls. */
    static AtomicFolder open(Path folder, String prefix) throws IOException {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new IOException(folder + " is not a folder");
        }
        Path root = Files.createDirectories(folder).toRealPath();
        Path state = root.resolve(STATE);
        if (!Files.isDirectory(state, NOFOLLOW_LINKS)) {
            Files.createDirectory(state);
        }
        if (!Files.exists(state.resolve(".gitignore"), NOFOLLOW_LINKS)) {
            Files.writeString(state.resolve(".gitignore"), "*\n", CREATE_NEW);
        }
        FileChannel lock = FileChannel.open(state.resolve("lock"), CREATE, WRITE, NOFOLLOW_LINKS);
        boolean locked = false;
        try {
            locked = lock.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            // The other pull is in this process.
        } finally {
            if (!locked) {
                lock.close();
            }
        }
        if (!locked) {
            throw new IOException("Another pull is writing to " + folder);
        }
        return new AtomicFolder(root, prefix, lock);
    }

    Path root() {
        return root;
    }

    Path path(String name) {
        return FileNames.resolve(root, name);
    }

    /** The files of the last update. */
    Map<String, Bytes> pulled() {
        return pulled;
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

    /**
     * Makes the folder show these files, and returns what that has changed.
     *
     * @throws ToolException if the folder has the files of another prefix, or something in it is in the way
     */
    synchronized PullPlan update(Map<String, Bytes> files, Set<PullPlan.Option> options)
            throws IOException, InterruptedException {
        if (!lock.isOpen() || !Files.isDirectory(state, NOFOLLOW_LINKS)) {
            throw new IOException(state + " was removed, or the pull is ending");
        }
        if (!settled) {
            recover();
        }
        String followed = Files.isRegularFile(prefixFile, NOFOLLOW_LINKS) ? Files.readString(prefixFile) : "";
        if (!followed.isEmpty() && !followed.equals(prefix) && !pulled.isEmpty()) {
            throw new ToolException(ExitStatus.REFUSED, root + " has the files of the prefix " + Printable.key(followed)
                    + ". Nothing was written. Pull " + Printable.key(prefix) + " into another folder. To replace those"
                    + " files instead, first delete " + prefixFile + ".");
        }
        PullPlan plan = PullPlan.of(this, files, options);
        if (!prefix.equals(followed)) {
            Files.move(Files.writeString(scratch.resolve("prefix"), prefix), prefixFile, ATOMIC_MOVE);
        }
        if (plan.writes().isEmpty() && plan.deletions().isEmpty() && files.equals(pulled)) {
            return plan;
        }
        try {
            apply(files, plan);
        } catch (IOException e) {
            try {
                recover();
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
        return plan;
    }

    private void apply(Map<String, Bytes> files, PullPlan plan) throws IOException {
        settled = false;
        String snapshot = Long.toString(number(current) + 1);
        List<String> changed = new ArrayList<>(plan.deletions());
        changed.addAll(plan.writes());
        Map<String, Bytes> before = new HashMap<>();
        for (String name : changed) {
            if (isFile(name)) {
                before.put(name, read(path(name)));
            }
        }
        writeTree(snapshot, files);
        writeTree(snapshot + BEFORE, before);
        link(switchLink, Path.of(snapshot + BEFORE));
        for (String name : changed) {
            if (before.containsKey(name)
                    || (firstNonFolder(name).isEmpty() && !Files.exists(path(name), NOFOLLOW_LINKS))) {
                createParents(name);
                link(path(name), linkText(name));
            }
        }
        link(switchLink, Path.of(snapshot));
        link(current, Path.of(snapshot));
        for (String name : changed) {
            settle(name);
        }
        pulled = files;
        removeOldSnapshots();
        settled = true;
    }

    /** Completes or takes back an update that was interrupted, and reads the last snapshot. */
    private void recover() throws IOException {
        if (Files.isDirectory(scratch, NOFOLLOW_LINKS)) {
            FileSystemUtils.deleteRecursively(scratch);
        }
        PrivateFiles.createDirectory(scratch);
        if (number(switchLink) > number(current)) {
            link(current, Files.readSymbolicLink(switchLink));
        }
        for (Path tree : trees()) {
            for (String name : names(tree)) {
                if (firstNonFolder(name).equals(Optional.of(name)) && Files.isSymbolicLink(path(name))
                        && Files.readSymbolicLink(path(name)).equals(linkText(name))) {
                    settle(name);
                }
            }
        }
        removeOldSnapshots();
        Map<String, Bytes> files = new HashMap<>();
        if (number(current) > 0) {
            Path snapshot = state.resolve(Long.toString(number(current)));
            for (String name : names(snapshot)) {
                files.put(name, read(FileNames.resolve(snapshot, name)));
            }
        }
        pulled = files;
        settled = true;
    }

    /** Step 4, for one name. */
    private void settle(String name) throws IOException {
        Path source = FileNames.resolve(switchLink, name);
        if (Files.isRegularFile(source) && source.toRealPath().startsWith(state)) {
            createParents(name);
            Files.move(Files.copy(source, scratch.resolve("file"), COPY_ATTRIBUTES), path(name), ATOMIC_MOVE);
            return;
        }
        Files.delete(path(name));
        try {
            for (String parent : FileNames.parents(name).reversed()) {
                Files.delete(path(parent));
            }
        } catch (DirectoryNotEmptyException _) {
            // It has other files.
        }
    }

    private void createParents(String name) throws IOException {
        for (String parent : FileNames.parents(name)) {
            if (!Files.isDirectory(path(parent), NOFOLLOW_LINKS)) {
                Files.createDirectory(path(parent));
            }
        }
    }

    /** Relative, so that it also works where the folder is mounted at another path. */
    private static Path linkText(String name) {
        return FileNames.resolve(Path.of("../".repeat(FileNames.parents(name).size()) + STATE, "switch"), name);
    }

    private void link(Path link, Path target) throws IOException {
        Files.move(Files.createSymbolicLink(scratch.resolve("link"), target), link, ATOMIC_MOVE);
    }

    /** The snapshot that the link points to, or 0. */
    private long number(Path link) throws IOException {
        String target = Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "";
        return target.matches(SNAPSHOT) && Files.isDirectory(state.resolve(target), NOFOLLOW_LINKS)
                ? Long.parseLong(target)
                : 0;
    }

    private void writeTree(String treeName, Map<String, Bytes> files) throws IOException {
        Path tree = Files.createDirectory(scratch.resolve(treeName));
        Set<String> folders = new HashSet<>();
        for (Map.Entry<String, Bytes> file : files.entrySet()) {
            for (String parent : FileNames.parents(file.getKey())) {
                if (folders.add(parent)) {
                    copyAccess(path(parent), Files.createDirectory(FileNames.resolve(tree, parent)));
                }
            }
            // Fails if the file system takes two names for the same.
            Path copy = Files.write(FileNames.resolve(tree, file.getKey()), file.getValue().array(), CREATE_NEW);
            copyAccess(path(file.getKey()), copy);
        }
        Files.move(tree, state.resolve(treeName), ATOMIC_MOVE);
    }

    /** A private file stays private, and a script stays executable. */
    private static void copyAccess(Path original, Path copy) throws IOException {
        boolean folder = Files.isDirectory(copy);
        if (folder ? !Files.isDirectory(original) : !Files.isRegularFile(original)) {
            return;
        }
        PosixFileAttributes access = Files.readAttributes(original, PosixFileAttributes.class);
        Set<PosixFilePermission> permissions = new HashSet<>(access.permissions());
        permissions.addAll(PosixFilePermissions.fromString(folder ? "rwx------" : "r--------"));
        PosixFileAttributeView view = Files.getFileAttributeView(copy, PosixFileAttributeView.class);
        view.setPermissions(permissions);
        try {
            view.setGroup(access.group());
            view.setOwner(access.owner());
        } catch (FileSystemException _) {
            // Only root can give a file away.
        }
    }

    /** The previous snapshot stays, because a reader may have resolved {@code current} just before the update. */
    private void removeOldSnapshots() throws IOException {
        long newest = number(current);
        Set<String> kept = Set.of(Long.toString(newest), newest + BEFORE, Long.toString(newest - 1));
        for (Path tree : trees()) {
            if (!kept.contains(String.valueOf(tree.getFileName()))) {
                // A slow reader then misses the whole snapshot, and not some of its files.
                FileSystemUtils.deleteRecursively(Files.move(tree, scratch.resolve("old"), ATOMIC_MOVE));
            }
        }
    }

    private List<Path> trees() throws IOException {
        try (Stream<Path> entries = Files.list(state)) {
            return entries.filter(entry -> String.valueOf(entry.getFileName()).matches(SNAPSHOT + "(\\.before)?"))
                    .filter(entry -> Files.isDirectory(entry, NOFOLLOW_LINKS))
                    .toList();
        }
    }

    private static List<String> names(Path tree) throws IOException {
        try (Stream<Path> entries = Files.walk(tree)) {
            return entries.filter(entry -> Files.isRegularFile(entry, NOFOLLOW_LINKS))
                    .flatMap(file -> FileNames.of(tree, file).stream())
                    .filter(name -> !FileNames.isHidden(name))
                    .toList();
        }
    }

    private static Bytes read(Path file) throws IOException {
        if (Files.size(file) > StoredFiles.MAX_BYTES) {
            throw new IOException(file + " has more than " + StoredFiles.MAX_BYTES + " bytes");
        }
        return Bytes.wrap(Files.readAllBytes(file));
    }

    /** Waits for an update that is in progress. */
    @Override
    public synchronized void close() throws IOException {
        lock.close();
    }
}
