package io.canvass.kv.node.support.files;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

import io.canvass.raft.storage.Directories;

/** Creates files and directories that only their owner can read, from the first byte and whatever the umask. */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Writes the content of a file. It must flush what it buffers, and leave the stream open. */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Creates the directory and its missing parents. Existing directories keep their permissions. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, permissions(directory, "rwx------"));
    }

    /** Like {@link Files#createDirectory}, so the parent must exist. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, permissions(directory, "rwx------"));
    }

    /** Creates a file that must not exist, and opens it for writing. */
    public static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), permissions(file, "rw-------"));
    }

    /** @throws java.nio.file.FileAlreadyExistsException if the file exists */
    public static void create(Path file, byte[] content) throws IOException {
        create(file, out -> out.write(content));
    }

    /** Like {@link #create(Path, byte[])}. The file is deleted if the content fails. */
    public static void create(Path file, Content content) throws IOException {
        write(file, content);
        syncName(file);
    }

    private static void write(Path file, Content content) throws IOException {
        FileChannel channel = open(file);
        try (channel) {
            content.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, out -> out.write(content));
    }

    /**
     * Creates or replaces the file in one step, so a failure leaves the old content. A link is followed. A pipe or a device
     * is written directly.
     */
    public static void replace(Path file, Content content) throws IOException {
        boolean exists = Files.exists(file);
        if (exists && !Files.isRegularFile(file)) {
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.WRITE)) {
                content.writeTo(out);
            }
            return;
        }
        Path target = exists ? file.toRealPath() : file;
        Path partial = target.resolveSibling("." + UUID.randomUUID() + ".partial");
        // Removes the partial file if the process is interrupted.
        partial.toFile().deleteOnExit();
        write(partial, content);
        try {
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
            syncName(target);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private static void syncName(Path file) {
        try {
            Directories.syncParentOf(file);
        } catch (IOException _) {
            // An unreadable folder cannot be synced, nor can some shared folders. The file itself is complete.
        }
    }

    private static FileAttribute<?>[] permissions(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
