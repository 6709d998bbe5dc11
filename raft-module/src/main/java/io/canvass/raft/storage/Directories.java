package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes changes to directories durable. */
public final class Directories {
    private Directories() {}

    /**
     * A new, renamed or deleted file is durable only after its directory is synced. Skips Windows and in-memory file systems,
     * which cannot open a directory.
     */
    public static void sync(Path directory) throws IOException {
        sync(directory, System.getProperty("os.name", ""));
    }

    static void sync(Path directory, String systemName) throws IOException {
        if (!systemName.startsWith("Windows") && directory.getFileSystem().equals(FileSystems.getDefault())) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /** Durably creates the directory and its missing parents. */
    public static void create(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                create(parent);
            }
            Files.createDirectories(directory);
            syncParentOf(directory);
        }
    }

    /** Syncs the directory that contains {@code file}. */
    public static void syncParentOf(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            sync(parent);
        }
    }
}
