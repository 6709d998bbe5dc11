package io.canvass.kv.tools.keys.undo;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;

import io.canvass.kv.node.maintenance.backup.InvalidSnapshotException;
import io.canvass.kv.node.maintenance.backup.SnapshotCheck;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.SnapshotTooLargeException;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.CopyReader;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.MigratingException;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoredValue;
import org.springframework.util.FileSystemUtils;

/** A private directory for the state in a backup. It is not encrypted, so it is also deleted after Ctrl-C. */
final class UnpackedBackup implements AutoCloseable {
    private final Path directory;
    private final Path state;
    private final Thread cleanup = new Thread(this::delete, "kvctl-cleanup");

    UnpackedBackup(Path parent) throws IOException {
        directory = Files.createTempDirectory(parent, "kvctl-undo");
        state = directory.resolve("state");
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    /** Reads and verifies the whole backup. */
    SnapshotHeader unpack(InputStream backup, Progress progress) throws IOException {
        try {
            return new SnapshotCheck(state, progress).extract(backup, Long.MAX_VALUE).header();
        } catch (InvalidSnapshotException e) {
            throw new IOException("The backup is invalid: " + e.what(), e);
        } catch (SnapshotTooLargeException e) {
            throw new AssertionError("There is no limit", e);
        }
    }

    void read(KeySpan span, CopyReader.Visitor<Iterator<StoredValue>> work) throws IOException, InterruptedException {
        try {
            CopyReader.readSpan(state, span, work);
        } catch (MigratingException e) {
            throw new IOException("The backup was made during a migration, so its keys may be incomplete", e);
        } catch (StoreException e) {
            throw new IOException("The backup cannot be read: " + e.getMessage(), e);
        }
    }

    private synchronized void delete() {
        // After the rename, an extraction that is still running cannot add files.
        File renamed = directory.resolve("deleted").toFile();
        boolean _ = state.toFile().renameTo(renamed);
        FileSystemUtils.deleteRecursively(directory.toFile());
    }

    @Override
    public void close() {
        delete();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException _) {
            // The JVM is already exiting.
        }
    }
}
