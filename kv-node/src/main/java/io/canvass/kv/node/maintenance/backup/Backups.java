package io.canvass.kv.node.maintenance.backup;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.CopyReader;
import io.canvass.kv.store.StateCopies;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.RateBound;
import io.canvass.raft.runtime.StateCopy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/**
 * Creates and verifies backup snapshots, at most one of each at a time. Calls block on disk and CPU work, so do not
 * make them on a shared thread. Thread-safe.
 */
public final class Backups {
    private static final Logger LOG = LoggerFactory.getLogger(Backups.class);
    private static final long STOP_CHECK_MILLIS = 100;
    private static final int CHUNK_BYTES = 256 << 10;

    private final Source source;
    private final Supplier<UUID> clusterId;
    private final String nodeId;
    private final Limits limits;
    private final SnapshotCheck check;
    private final Path sorting;
    private final Clock clock;
    private final LongSupplier nanos;
    private final Semaphore making = new Semaphore(1);
    private final Semaphore checking = new Semaphore(1);
    private volatile @Nullable TransferPause latest;
    private volatile boolean comparing;
    private volatile boolean closed;

    /**
     * @param bytesPerSecond the rate limit for reading and sending; 0 for no limit
     * @param maxDuration the time limit for creating and sending a snapshot, during which a copy of the state uses disk space
     * @param maxCheckedBytes maximum size of a snapshot to verify, which needs that much temporary disk space
     */
    public record Limits(long bytesPerSecond, Duration maxDuration, long maxCheckedBytes) {
        public Limits {
            if (bytesPerSecond < 0 || maxDuration.isNegative() || maxDuration.isZero() || maxCheckedBytes < 1) {
                throw new IllegalArgumentException("Backup limits must be positive. Only the rate may be 0, for unlimited");
            }
        }
    }

    /**
     * @param clusterId called for each snapshot
     * @param scratch a dedicated directory inside the data directory, which is emptied, as is {@code sorting} beside it
     * @param clock supplies the creation time of snapshots
     * @throws IOException if the directory cannot be emptied
     */
    public Backups(
            Source source, Supplier<UUID> clusterId, String nodeId, Limits limits, Path scratch, Clock clock)
            throws IOException {
        this(source, clusterId, nodeId, limits, scratch, clock, System::nanoTime);
    }

    /** @param nanos measures the time limit and the rate */
    Backups(Source source, Supplier<UUID> clusterId, String nodeId, Limits limits, Path scratch, Clock clock,
            LongSupplier nanos) throws IOException {
        this.nanos = nanos;
        this.source = source;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.limits = limits;
        this.clock = clock;
        this.check = new SnapshotCheck(scratch, Progress.NONE);
        this.sorting = scratch.resolveSibling("sorting");
        check.clear();
        FileSystemUtils.deleteRecursively(sorting);
    }

    /**
     * Copies the state and reads the copy once to compute its digest.
     *
     * @return the backup; close it to delete the copy
     * @throws BackupRunningException if another backup is still open
     * @throws IOException if copying or reading fails, the time limit passes, or the node stops
     */
    public Backup begin() throws BackupRunningException, IOException, InterruptedException {
        return begin(writer -> Optional.of(writer.write(OutputStream.nullOutputStream(), () -> {})));
    }

    /** Like {@link #begin()}, but does not read the copy. Its time therefore does not grow with the state. */
    public Backup beginWithoutDigest() throws BackupRunningException, IOException, InterruptedException {
        return begin(_ -> Optional.empty());
    }

    private interface Digester {
        Optional<Bytes> digest(BackupWriter writer) throws IOException, InterruptedException;
    }

    private Backup begin(Digester digester) throws BackupRunningException, IOException, InterruptedException {
        if (closed) {
            throw new BrokenOffException("Cannot create a snapshot, because the node is stopping");
        }
        if (!making.tryAcquire()) {
            throw new BackupRunningException("This node is already creating a snapshot.");
        }
        Turn turn = new Turn();
        try {
            YieldingCopy copy = new YieldingCopy(source.copy(), source.watchWrites());
            try {
                return prepare(copy, turn, digester);
            } catch (IOException | InterruptedException | RuntimeException | Error e) {
                copy.close();
                copy.requireKept();
                throw e;
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            making.release();
            throw e;
        }
    }

    private Backup prepare(YieldingCopy copy, Turn turn, Digester digester) throws IOException, InterruptedException {
        StoreState state;
        try {
            state = StateCopies.state(copy.directory());
        } catch (StoreException e) {
            requireIntact(copy, copy.directory());
            throw e;
        }
        List<SnapshotHeader.File> files = copy.files().stream()
                .map(file -> new SnapshotHeader.File(file.path(), file.size()))
                .toList();
        SnapshotHeader header = new SnapshotHeader(
                clusterId.get(),
                clock.instant().truncatedTo(ChronoUnit.MILLIS),
                nodeId,
                copy.base(),
                state.revision(),
                state.compactRevision(),
                state.keyCount(),
                files);
        if (!header.describes(state)) {
            throw new IOException("The copy of the state ends at log position " + state.appliedIndex() + "@"
                    + state.appliedEpoch() + ", but should end at " + copy.base().position());
        }
        requireTimeFor(header.totalBytes());
        BackupWriter writer = new BackupWriter(header, copy.directory(), new BackupWriter.Pace() {
            private final Set<Path> verified = new HashSet<>();

            @Override
            public void await(int bytes) throws IOException, InterruptedException {
                turn.await(bytes);
                copy.requireKept();
            }

            // File by file, so that the download begins at once, and its read finds the file in the page cache.
            @Override
            public void begin(Path file) throws IOException {
                if (verified.add(file)) {
                    requireIntact(copy, file);
                }
            }
        });
        return new Backup(header, digester.digest(writer), writer, copy, turn);
    }

    /** Also call this after a failed read, so that the node learns of its damage. */
    private void requireIntact(YieldingCopy copy, Path files) throws IOException {
        try {
            source.verify(files);
        } catch (StoreException e) {
            copy.requireKept();
            throw new IOException("The checkpoint is unusable: " + e.getMessage(), e);
        }
        copy.requireKept();
    }

    /** Once a download has begun, the node can no longer tell the client why it ends. */
    private void requireTimeFor(long bytes) throws BrokenOffException {
        long rate = limits.bytesPerSecond();
        if (rate > 0 && Duration.ofSeconds(bytes / rate).compareTo(limits.maxDuration()) > 0) {
            throw new BrokenOffException("The snapshot would take longer than " + limits.maxDuration().toSeconds()
                    + " s (kv.backup.max-duration) at " + rate + " bytes per second");
        }
    }

    /**
     * Copies the state, and writes it as an {@link EtcdSnapshot}. It waits for a backup in progress, which has a time limit.
     *
     * @param unwanted polled often; true ends the work with a {@link CancellationException}, as the node's shutdown does
     * @throws IOException if copying or the sink fails, or the time limit passes
     */
    public void writeForEtcd(BooleanSupplier unwanted, EtcdSnapshot.Sink sink) throws IOException, InterruptedException {
        BooleanSupplier stopped = () -> closed || unwanted.getAsBoolean();
        do {
            cancelIf(stopped);
        } while (!making.tryAcquire(STOP_CHECK_MILLIS, TimeUnit.MILLISECONDS));
        Turn turn = new Turn();
        try (YieldingCopy copy = new YieldingCopy(source.copy(), source.watchWrites())) {
            Reserve reserve = new Reserve();
            // The rest is for the remaining keys, and for the node's writes.
            long roomBytes = source.spareBytes() / 2 - CopyReader.SORT_BYTES;
            try {
                EtcdSnapshot.write(copy.directory(), sorting, roomBytes, (bytes, scratchBytes) -> {
                    cancelIf(stopped);
                    turn.await(bytes);
                    copy.requireKept();
                    reserve.require(bytes, scratchBytes);
                }, sink, Progress.NONE);
            } catch (StoreException e) {
                requireIntact(copy, copy.directory());
                throw e;
            }
        } finally {
            making.release();
        }
    }

    /** Keeps the file that sorts the keys out of the reserve. Few keys are sorted in memory. */
    private final class Reserve {
        private long uncheckedBytes;

        void require(int bytes, long scratchBytes) throws NoSpaceException {
            uncheckedBytes += bytes;
            if (uncheckedBytes >= CHUNK_BYTES) {
                uncheckedBytes = 0;
                // The file grows in steps, and the next one must fit too.
                if (scratchBytes > 0 && source.spareBytes() < Math.min(scratchBytes, CopyReader.SORT_BYTES)) {
                    throw new NoSpaceException("sort the keys");
                }
            }
        }
    }

    /** The work would take space that the node needs to keep running. */
    public static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        NoSpaceException(String work) {
            super("This node's disk has too little free space to " + work + ". Free some, or use another node");
        }
    }

    private static void cancelIf(BooleanSupplier stopped) {
        if (stopped.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    /** The node cancelled the backup, because of the time limit or a shutdown. */
    public static final class BrokenOffException extends IOException {
        private static final long serialVersionUID = 1L;

        BrokenOffException(String message) {
            super(message);
        }
    }

    /** A snapshot that is ready to send. Its copy of the state stays on disk until it is closed. */
    public final class Backup implements AutoCloseable {
        private final SnapshotHeader header;
        private final Optional<Bytes> sha256;
        private final BackupWriter writer;
        private final YieldingCopy copy;
        private final Turn turn;
        private boolean over;

        private Backup(
                SnapshotHeader header, Optional<Bytes> sha256, BackupWriter writer, YieldingCopy copy, Turn turn) {
            this.header = header;
            this.sha256 = sha256;
            this.writer = writer;
            this.copy = copy;
            this.turn = turn;
        }

        public SnapshotHeader header() {
            return header;
        }

        /** The digest of all bytes that {@link #writeTo} writes; empty after {@link #beginWithoutDigest}. */
        public Optional<Bytes> sha256() {
            return sha256;
        }

        /**
         * Writes the snapshot's {@code header().totalBytes()} bytes. Call it only once. The backup is closed before the
         * last bytes are written, so that the client can start another as soon as it has them.
         */
        public void writeTo(OutputStream out) throws IOException, InterruptedException {
            try {
                writer.write(out, this::close);
            } catch (NoSuchFileException e) {
                copy.requireKept();
                throw e;
            }
        }

        /**
         * Decodes every row, as a restore does. Call it before {@link #writeTo}.
         *
         * @throws IOException if a restore would refuse this state
         */
        public void checkRows() throws IOException {
            try {
                StateCopies.check(copy.directory());
            } catch (StoreException e) {
                copy.requireKept();
                throw new IOException("This node's state cannot be restored. " + e.getMessage(), e);
            }
        }

        /** Whether the stream has exactly this snapshot's bytes. The snapshot's rate and time limits apply. */
        public boolean matches(InputStream stored) throws IOException, InterruptedException {
            MessageDigest digest = SnapshotFormat.sha256();
            byte[] chunk = new byte[CHUNK_BYTES];
            comparing = true;
            try {
                for (int read = stored.read(chunk); read >= 0; read = stored.read(chunk)) {
                    turn.await(read);
                    digest.update(chunk, 0, read);
                }
            } finally {
                comparing = false;
            }
            return Bytes.wrap(digest.digest()).equals(sha256.orElseThrow());
        }

        /** Removes the copy of the state. A second call does nothing. */
        @Override
        public synchronized void close() {
            if (!over) {
                over = true;
                try {
                    copy.close();
                } finally {
                    making.release();
                }
            }
        }
    }

    /** Enforces the rate and time limits of one snapshot. Not thread-safe. */
    private final class Turn {
        private final RateBound rate = new RateBound(limits.bytesPerSecond());
        private final TransferPause pause = new TransferPause(() -> !closed && source.pausesTransfers(), nanos);
        private long startNanos = nanos.getAsLong();
        private boolean warned;

        Turn() {
            latest = pause;
        }

        void await(int bytes) throws IOException, InterruptedException {
            // The leader's pauses do not count against the time limit.
            startNanos += pause.await(bytes);
            long now = nanos.getAsLong();
            long wait = rate.waitNanos(now, bytes);
            if (now + wait - startNanos > limits.maxDuration().toNanos()) {
                throw new BrokenOffException("The snapshot took longer than " + limits.maxDuration().toSeconds()
                        + " s and was aborted (kv.backup.max-duration)");
            }
            if (!warned && now + wait - startNanos > limits.maxDuration().toNanos() / 2) {
                warned = true;
                LOG.warn("A snapshot has used half of its time limit of {} s. Raise kv.backup.max-duration before the"
                        + " state grows further (docs/operate/sizing.md)", limits.maxDuration().toSeconds());
            }
            TimeUnit.NANOSECONDS.sleep(wait);
            if (closed) {
                throw new BrokenOffException("The snapshot was aborted, because the node is stopping");
            }
        }
    }

    /**
     * Reads and verifies a whole snapshot without keeping it.
     *
     * @throws BackupRunningException if another verification is in progress
     * @throws InvalidSnapshotException if the snapshot is corrupt
     * @throws SnapshotTooLargeException if the snapshot exceeds the size limit
     * @throws IOException if the stream or the disk fails
     */
    public SnapshotCheck.Verified verify(InputStream snapshot)
            throws BackupRunningException, InvalidSnapshotException, SnapshotTooLargeException, IOException {
        if (!checking.tryAcquire()) {
            throw new BackupRunningException("This node is already verifying a snapshot.");
        }
        try {
            return check.run(whileSpaceLasts(snapshot), Math.clamp(source.spareBytes(), 0, limits.maxCheckedBytes()));
        } catch (SnapshotTooLargeException e) {
            if (e.actualBytes() > limits.maxCheckedBytes()) {
                throw new SnapshotTooLargeException(e.actualBytes(), limits.maxCheckedBytes());
            }
            throw new NoSpaceException("unpack " + e.actualBytes() + " bytes");
        } finally {
            checking.release();
        }
    }

    private InputStream whileSpaceLasts(InputStream snapshot) {
        return new FilterInputStream(snapshot) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (source.spareBytes() < length) {
                    throw new NoSpaceException("unpack the snapshot");
                }
                return in.read(bytes, offset, length);
            }
        };
    }

    /** Whether a snapshot may be on this node's link. Does not block. */
    public boolean isSending() {
        TransferPause pause = latest;
        return (making.availablePermits() == 0 || comparing) && (pause == null || !pause.hasDrained());
    }

    /** The time limit for one snapshot. */
    public Duration maxDuration() {
        return limits.maxDuration();
    }

    /** Makes any backup in progress fail soon. Called at shutdown. */
    public void close() {
        closed = true;
    }

    /** Supplies the state for a backup. Thread-safe. */
    @FunctionalInterface
    public interface Source {
        /**
         * Copies the current state, blocking until it is done. The caller must close the copy.
         *
         * @throws IOException if the copy fails
         */
        StateCopy copy() throws IOException, InterruptedException;

        /**
         * Verifies the checksums in a copy's directory, or in one of its files.
         *
         * @throws StoreException if it is damaged or cannot be read
         */
        default void verify(Path files) {}

        /** The disk space that temporary files may still take; negative if they must give some back. */
        default long spareBytes() {
            return Long.MAX_VALUE;
        }

        /** Whether snapshots must wait, because the leader measures its link. */
        default boolean pausesTransfers() {
            return false;
        }

        /** Returns a check of whether the writes from now on are filling the disk. */
        default BooleanSupplier watchWrites() {
            return () -> false;
        }
    }
}
