package io.canvass.raft.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.canvass.raft.runtime.SnapshotManifest.FileEntry;
import org.jspecify.annotations.Nullable;

/** File operations on snapshot directories. Symbolic links are never followed. */
final class SnapshotFiles {
    private static final int READ_BYTES = 1 << 20;

    private SnapshotFiles() {}

    /**
     * Builds a manifest by reading and checksumming every file.
     *
     * @param stopped polled periodically; returning true cancels the work
     * @throws IOException if reading fails, the directory contains a link or special file, or a manifest limit is
     *     exceeded
     * @throws CancellationException if the work was cancelled
     */
    static SnapshotManifest manifest(Path directory, BooleanSupplier stopped) throws IOException {
        return manifest(directory, (name, path) -> entry(name, path, stopped));
    }

    /** Like {@link #manifest(Path, BooleanSupplier)}, but reads no file. All checksums are 0. */
    static SnapshotManifest sizes(Path directory) throws IOException {
        return manifest(directory, (name, path) -> new FileEntry(name, Files.size(path), 0));
    }

    private interface Describer {
        FileEntry describe(String name, Path path) throws IOException;
    }

    private static SnapshotManifest manifest(Path directory, Describer describer) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                    found.add(path);
                } else if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                    throw new IOException(path + " cannot be part of a snapshot: it is neither a directory nor a regular"
                            + " file");
                }
            }
        }
        found.sort(Comparator.naturalOrder());
        List<FileEntry> files = new ArrayList<>();
        for (Path path : found) {
            List<String> names = new ArrayList<>();
            directory.relativize(path).forEach(name -> names.add(name.toString()));
            files.add(describer.describe(String.join("/", names), path));
        }
        try {
            return new SnapshotManifest(files);
        } catch (IllegalArgumentException e) {
            throw new IOException(directory + " cannot be sent as a snapshot: " + e.getMessage(), e);
        }
    }

    private static FileEntry entry(String name, Path path, BooleanSupplier stopped) throws IOException {
        CRC32C crc = new CRC32C();
        long size = 0;
        ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            while (channel.read(buffer) >= 0) {
                if (stopped.getAsBoolean()) {
                    throw new CancellationException("The snapshot was cancelled");
                }
                size += buffer.position();
                crc.update(buffer.flip());
                buffer.clear();
            }
        }
        return new FileEntry(name, size, (int) crc.getValue());
    }

    /** Deletes the path recursively, if it exists. Deletes links, not their targets. */
    static void delete(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Files.walkFileTree(path, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                    throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.delete(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /**
     * Creates the directory, or empties it if it exists.
     *
     * @throws IOException if that fails, or the path exists but is not a directory
     */
    static void prepareEmpty(Path directory) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)
                && !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(directory + " is reserved for temporary snapshots but is not a directory. Move this file"
                    + " elsewhere. Nothing was removed.");
        }
        delete(directory);
        Files.createDirectories(directory);
    }
}
