package io.canvass.raft.runtime;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Converts a copy of the state to snapshot chunks and back, for transfers outside log replication. Every chunk and
 * every file has a checksum.
 */
public final class StateFiles {
    private static final int MAX_PART_BYTES = 1 << 20;

    private StateFiles() {}

    /** Receives the chunks. */
    @FunctionalInterface
    public interface Sink {
        void take(Bytes part) throws IOException, InterruptedException;
    }

    /** Creates the directory, or empties it if it exists. */
    public static void prepareEmpty(Path directory) throws IOException {
        SnapshotFiles.prepareEmpty(directory);
    }

    /** Deletes the directory recursively, if it exists. */
    public static void delete(Path directory) throws IOException {
        SnapshotFiles.delete(directory);
    }

    /**
     * Passes all chunks to the sink, in order. Each is at most 1 MiB, except possibly the manifest.
     *
     * @param directory its files must not change during the call
     */
    public static void send(Path directory, Sink sink) throws IOException, InterruptedException {
        SnapshotManifest manifest = SnapshotFiles.manifest(directory, () -> false);
        sink.take(SnapshotPart.encode(manifest));
        try (SnapshotReader reader = new SnapshotReader(directory, manifest, 0)) {
            while (reader.hasNext()) {
                sink.take(reader.next(MAX_PART_BYTES));
            }
        }
        sink.take(SnapshotPart.encodeEnd());
    }

    /** Rebuilds the files from their chunks. Not thread-safe. */
    public static final class Receiver implements Closeable {
        private final Path directory;
        private @Nullable SnapshotWriter writer;
        private boolean complete;

        /** @param directory created when the first chunk arrives */
        public Receiver(Path directory) {
            this.directory = directory;
        }

        /** @throws IOException if writing fails, or the chunk is corrupt or out of order */
        public void take(Bytes part) throws IOException {
            try {
                switch (SnapshotPart.decode(part)) {
                    case SnapshotPart.Manifest manifest -> writer = new SnapshotWriter(directory, manifest.manifest());
                    case SnapshotPart.Piece piece -> begun().take(piece);
                    case SnapshotPart.End _ -> {
                        begun().finish();
                        complete = true;
                    }
                }
            } catch (BrokenSnapshotException | SnapshotWriter.CorruptFileException e) {
                throw new IOException("The copy of the state is corrupt: " + e.getMessage(), e);
            }
        }

        private SnapshotWriter begun() throws IOException {
            SnapshotWriter begun = writer;
            if (begun == null || complete) {
                throw new IOException("Unexpected chunk in the copy of the state");
            }
            return begun;
        }

        /** Whether all files have been received and are durable. */
        public boolean isComplete() {
            return complete;
        }

        @Override
        public void close() throws IOException {
            if (writer != null) {
                writer.close();
            }
        }
    }
}
