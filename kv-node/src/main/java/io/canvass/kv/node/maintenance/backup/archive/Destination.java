package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Predicate;

/** A flat set of files outside the cluster. Not thread-safe. */
public interface Destination extends AutoCloseable {
    /** Writes a file's bytes, and leaves the stream open. */
    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** The path or URL of a file, or of the destination itself if the name is empty. */
    String locate(String name);

    /** The sizes in bytes of at most {@code limit} files whose names have this prefix. */
    Map<String, Long> list(String prefix, int limit) throws IOException;

    /**
     * Durably stores a file. Its name appears only when it is complete, even if this process is killed.
     *
     * @param maxBytes an upper bound of the file's size
     */
    void write(String name, long maxBytes, Content content) throws IOException;

    InputStream read(String name) throws IOException;

    /** Does nothing if the file is missing. */
    void delete(String name) throws IOException;

    /** Whether {@link #delete} has only hidden a file, as it does in a bucket with versions. */
    default boolean hasKeptDeletedFile() {
        return false;
    }

    /** Frees the space of interrupted writes to the names that match. */
    void discardUnfinished(Predicate<String> names) throws IOException;

    @Override
    void close();
}
