package io.canvass.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import org.rocksdb.Env;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unpacks and loads RocksDB's native library, and then deletes the file. RocksDB itself deletes it only at JVM exit.
 * Each killed process would leave tens of megabytes behind and eventually fill a container's temporary directory.
 */
public final class RocksLibrary {
    /**
     * If this variable is set, RocksDB unpacks the library there under a fixed name, and this class leaves it in place.
     */
    private static final String OWN_DIRECTORY = "ROCKSDB_SHAREDLIB_DIR";

    /**
     * All databases of a process share these pools, so each has one thread for the log besides those that the state can use.
     * Otherwise the log's work would wait behind a long compaction of the state, until RocksDB throttles the log's writes.
     */
    private static final int FLUSH_THREADS = 2;
    private static final int COMPACTION_THREADS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

    private static boolean unpacked;

    private RocksLibrary() {}

    /**
     * Loads the library if necessary. Call it, from any thread, before using any RocksDB class.
     *
     * @throws StorageException if the library cannot be unpacked or loaded; the message names the directory
     */
    public static synchronized void load() {
        try {
            if (System.getenv(OWN_DIRECTORY) == null) {
                unpackOnce();
            }
            RocksDB.loadLibrary();
            Env.getDefault()
                    .incBackgroundThreadsIfNeeded(FLUSH_THREADS, Priority.HIGH)
                    .incBackgroundThreadsIfNeeded(COMPACTION_THREADS, Priority.LOW);
        } catch (RuntimeException | UnsatisfiedLinkError e) {
            String directory = System.getenv().getOrDefault(OWN_DIRECTORY, System.getProperty("java.io.tmpdir", "java.io.tmpdir"));
            throw new StorageException("RocksDB's native library was not loaded (" + e + "). On Linux it needs libstdc++."
                    + " It is unpacked into " + directory + ", which must be writable"
                    + " and not mounted noexec. Set " + OWN_DIRECTORY + " to use another directory.", e);
        }
    }

    private static void unpackOnce() {
        if (unpacked) {
            return;
        }
        Path folder;
        try {
            folder = Files.createTempDirectory("canvass-rocksdb");
        } catch (IOException e) {
            // The library may be on the library path, as in the Docker image. If not, loading fails and reports the
            // error.
            LOG.debug("Could not create a temporary directory for RocksDB's native library", e);
            return;
        }
        try {
            NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
            unpacked = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            delete(folder);
        }
    }

    /** A loaded library keeps working after its file is deleted. If deletion fails, RocksDB retries at JVM exit. */
    private static void delete(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(folder);
        } catch (IOException e) {
            LOG.debug("Could not delete {}; it remains until this process exits", folder, e);
        }
    }
}
