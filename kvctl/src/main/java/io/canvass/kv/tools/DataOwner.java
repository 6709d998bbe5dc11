package io.canvass.kv.tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.support.files.DataPermissions;

/**
 * Keeps a data directory usable for the node's user. Even a command that only reads creates files there, because
 * RocksDB does.
 */
final class DataOwner {
    private static final String ROOT = "root";

    private final Path directory;
    private final UserPrincipal owner;

    private DataOwner(Path directory, UserPrincipal owner) {
        this.directory = directory;
        this.owner = owner;
    }

    /**
     * Runs the task. As root, gives what it has created to the node's user, also if it fails or is interrupted.
     *
     * @param named the node's user; by default the owner of the data, or of the folder that will hold it
     * @throws IOException before the task, if this user is neither root nor the node's
     */
    static <T> T run(Path directory, Optional<String> named, Callable<T> task) throws Exception {
        Optional<UserPrincipal> owner = named.isPresent() ? Optional.of(lookUp(directory, named.get())) : of(directory);
        String user = System.getProperty("user.name");
        // A user without an entry in /etc/passwd, as in a container, has no name to compare.
        if (owner.isEmpty() || List.of(ROOT, user).contains(owner.get().getName()) || user.equals("?")) {
            return task.call();
        }
        if (!user.equals(ROOT)) {
            throw new IOException("The data in " + directory + " belongs to " + owner.get().getName() + ", and this"
                    + " command runs as " + user + ". Nothing was changed. Repeat it with sudo.");
        }
        DataOwner data = new DataOwner(directory, owner.get());
        Thread onSignal = new Thread(data::giveBackOrWarn);
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            return task.call();
        } finally {
            data.giveBack();
            try {
                Runtime.getRuntime().removeShutdownHook(onSignal);
            } catch (IllegalStateException _) {
                // The JVM is already exiting.
            }
        }
    }

    private static UserPrincipal lookUp(Path directory, String name) throws IOException {
        try {
            return directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name);
        } catch (IOException e) {
            throw new IOException("There is no user " + name + ". Nothing was changed.", e);
        }
    }

    private static Optional<UserPrincipal> of(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return Optional.empty();
        }
        Path holder = Files.notExists(directory) ? directory.resolveSibling("") : directory;
        for (Path path : List.of(DataPaths.raft(directory), holder)) {
            if (Files.exists(path) && !Files.getOwner(path).getName().equals(ROOT)) {
                return Optional.of(Files.getOwner(path));
            }
        }
        return Optional.empty();
    }

    private void giveBackOrWarn() {
        try {
            giveBack();
        } catch (IOException e) {
            // A task that is cleaning up deletes files meanwhile, and then gives the rest itself.
            if (!(e.getCause() instanceof NoSuchFileException)) {
                System.err.println(e.getMessage());
            }
        }
    }

    /** Touches only a node's own files, because the directory may have been mistyped. */
    private void giveBack() throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> own = entries
                    .filter(entry -> DataPermissions.holdsData(entry) || entry.endsWith(KvProperties.HEAL))
                    .toList();
            for (Path entry : own) {
                try (Stream<Path> files = Files.walk(entry)) {
                    for (Path file : files.toList()) {
                        give(file);
                    }
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
            if (own.contains(DataPaths.raft(directory))) {
                give(directory.toRealPath());
            }
        } catch (IOException e) {
            throw new IOException("The files in " + directory + " could not be given to " + owner.getName() + " (" + e
                    + "). Change their owner with chown -R before you start the node.", e);
        }
    }

    private void give(Path file) throws IOException {
        if (Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName().equals(ROOT)) {
            Files.setAttribute(file, "posix:owner", owner, LinkOption.NOFOLLOW_LINKS);
        }
    }
}
