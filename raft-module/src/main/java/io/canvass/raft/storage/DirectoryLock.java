package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Ensures that only one store uses a directory. It locks the file {@value #FILE} and writes the process ID to it. */
public final class DirectoryLock implements AutoCloseable {
    static final String FILE = "LOCK.canvass";

    private static final int MAX_CONTENT_BYTES = 64;

    /**
     * The directories locked by this JVM. Operating system locks are per process, so they do not exclude a second store
     * in the same JVM. The second store would also release the first store's lock when it closed the lock file.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path realDirectory;
    private final FileChannel channel;

    private DirectoryLock(Path realDirectory, FileChannel channel) {
        this.realDirectory = realDirectory;
        this.channel = channel;
    }

    /** @throws StorageException if another store holds the directory, or it cannot be locked */
    static DirectoryLock acquire(Path directory) {
        Path real;
        try {
            real = directory.toRealPath();
        } catch (IOException e) {
            throw DirectoryErrors.of(directory, "an error (" + e + ")", "a readable directory",
                    "Check the path and permissions.", e);
        }
        if (!HELD.add(real)) {
            throw DirectoryErrors.of(directory, "it is already open in this process", "one store per directory",
                    "Close the other store first, or give each node a directory of its own.");
        }
        try {
            DirectoryLock lock = open(real);
            lock.lock(directory);
            return lock;
        } catch (IOException e) {
            throw unlockable(directory, e);
        }
    }

    /**
     * Locks the directory of a stopped store, for a tool that moves or deletes it. The process ID is not written, so this
     * also works on a full disk.
     *
     * @return empty if a store in this or another process holds the directory
     */
    public static Optional<DirectoryLock> tryAcquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!HELD.add(real)) {
            return Optional.empty();
        }
        DirectoryLock lock = open(real);
        try {
            if (lock.channel.tryLock() != null) {
                return Optional.of(lock);
            }
        } catch (IOException | RuntimeException | Error e) {
            lock.closeAfter(e);
            throw e;
        }
        lock.close();
        return Optional.empty();
    }

    /** The directory must be in {@link #HELD}, and is removed from it on failure. */
    private static DirectoryLock open(Path real) throws IOException {
        try {
            return new DirectoryLock(real, FileChannel.open(real.resolve(FILE), StandardOpenOption.CREATE,
                    StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (IOException e) {
            HELD.remove(real);
            throw e;
        }
    }

    private void lock(Path directory) {
        try {
            if (channel.tryLock() == null) {
                throw DirectoryErrors.of(directory, "it is locked by another running process (" + content() + ")",
                        "a directory that no other process uses",
                        "Stop that process, or give this node a directory of its own. Do not delete " + FILE + ": the"
                                + " lock is released when the process exits.");
            }
            byte[] content = ("process id " + ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII);
            channel.truncate(0).write(ByteBuffer.wrap(content), 0);
        } catch (IOException e) {
            closeAfter(e);
            throw unlockable(directory, e);
        } catch (RuntimeException | Error e) {
            closeAfter(e);
            throw e;
        }
    }

    private static StorageException unlockable(Path directory, IOException e) {
        return DirectoryErrors.of(directory, "an error when locking " + FILE + " (" + e + ")",
                "a writable local file system that supports file locks",
                "Check permissions, free space, inodes (df -i), and where this directory is mounted from.", e);
    }

    private void closeAfter(Throwable failure) {
        try {
            close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private String content() throws IOException {
        ByteBuffer content = ByteBuffer.allocate(MAX_CONTENT_BYTES);
        int size = Math.max(0, channel.read(content, 0));
        return new String(content.array(), 0, size, StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            HELD.remove(realDirectory);
        }
    }
}
