package io.canvass.kv.node.maintenance.backup.archive;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;

import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.store.StateSpace;
import io.canvass.raft.storage.Directories;

/** A local or mounted folder, whose new files are private. */
public final class FolderDestination implements Destination {
    private static final String UNFINISHED = ".part";
    /** One sync of a whole backup would delay the log's syncs on the same disk. */
    private static final int SYNC_BYTES = 4 << 20;

    private final Path folder;
    private final long reserveBytes;

    /** @param reserveBytes the space that a new file must leave free */
    public FolderDestination(Path folder, long reserveBytes) {
        this.folder = folder;
        this.reserveBytes = reserveBytes;
    }

    @Override
    public String locate(String name) {
        return folder.resolve(name).toString();
    }

    @Override
    public Map<String, Long> list(String prefix, int limit) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, file -> file.getFileName().toString().startsWith(prefix))) {
            for (Iterator<Path> each = files.iterator(); each.hasNext() && sizes.size() < limit; ) {
                Path file = each.next();
                try {
                    sizes.put(file.getFileName().toString(), Files.size(file));
                } catch (NoSuchFileException _) {
                    // The leader has just deleted it.
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        return sizes;
    }

    @Override
    public void write(String name, long maxBytes, Content content) throws IOException {
        requireSpace(maxBytes);
        Path part = folder.resolve("." + name + UNFINISHED);
        try {
            try (FileChannel channel = PrivateFiles.open(part)) {
                content.writeTo(new Syncing(channel));
                channel.force(true);
            }
            Files.move(part, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            Directories.sync(folder);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private void requireSpace(long bytes) throws IOException {
        long free = StateSpace.of(folder).measure().freeBytes();
        if (free - reserveBytes < bytes) {
            throw new IOException("The disk is full: it has " + free + " bytes free, and the backup needs " + bytes
                    + (reserveBytes > 0 ? ", besides " + reserveBytes + " that are kept for the node's data." : "."));
        }
    }

    @Override
    public InputStream read(String name) throws IOException {
        return Files.newInputStream(folder.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }

    @Override
    public void discardUnfinished(Predicate<String> names) throws IOException {
        for (String part : list("." + StoredBackup.PREFIX, Archive.MAX_FILES).keySet()) {
            if (part.endsWith(UNFINISHED) && names.test(part.substring(1, part.length() - UNFINISHED.length()))) {
                delete(part);
            }
        }
    }

    @Override
    public void close() {}

    private final class Syncing extends FilterOutputStream {
        private final FileChannel channel;
        private long unsyncedBytes;

        Syncing(FileChannel channel) {
            super(Channels.newOutputStream(channel));
            this.channel = channel;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            unsyncedBytes += length;
            if (unsyncedBytes >= SYNC_BYTES) {
                channel.force(false);
                unsyncedBytes = 0;
                // Other work may have taken the space since the start.
                requireSpace(0);
            }
        }
    }
}
