package io.canvass.raft.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Message.SnapshotRequest;
import io.canvass.raft.core.Message.SnapshotResponse;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Checkpoints.Checkpoint;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one snapshot to one peer, on its own thread. It waits for the stream, takes a checkpoint and sends the
 * manifest. It then sends the bytes that the receiver lacks, with a few chunks in flight. It never retransmits, and it
 * reports its outcome exactly once.
 *
 * <p>{@link #answered}, {@link #lost} and {@link #cancel} are thread-safe and do not block.
 */
final class SnapshotSender {
    private static final long LINE_POLL_NANOS = 20_000_000;
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    private final Recipient recipient;
    private final Source source;
    private final Line line;
    private final Limits limits;
    private final LongSupplier clock;
    private final LongSupplier listened;
    private final Consumer<Ended> told;
    private final RateBound rate;
    private final Thread thread;
    private final Wakeup wakeup;

    private final Object lock = new Object();
    // Guarded by lock.
    private @Nullable Ended ended;
    private int underWay;
    private boolean installing;
    private long progressNanos;
    private long received;

    private volatile Progress progress = new Progress(0, 0);

    /** The header fields of every chunk, taken from {@code Effect.SendSnapshot}. */
    record Recipient(UUID clusterId, ReplicaKey to, long epoch, long session) {}

    /** Supplies the checkpoint. Called on the sender's thread once the stream is ready, and may block. */
    interface Source {
        /** @param stopped returns true once the transfer is cancelled */
        Checkpoints.Share take(BooleanSupplier stopped) throws IOException, InterruptedException;
    }

    /** The stream to the peer. */
    interface Line {
        /** Whether a chunk can be sent now. This method is polled, and must open the stream if necessary. */
        boolean isReady();

        /** Whether the data must wait. This method is polled. */
        default boolean isPaused() {
            return false;
        }

        /** Does not block. The chunk may be lost. */
        void send(SnapshotRequest part);
    }

    /**
     * @param maxPartBytes maximum data per chunk; this plus the configuration must fit in one transport message
     * @param window maximum number of unacknowledged chunks
     * @param bytesPerSecond the rate limit for this peer; 0 for no limit
     * @param lineTimeout how long to wait for the stream to open or become ready
     * @param answerTimeout how long to wait for a response while chunks are in flight
     * @param installTimeout how long to wait for the last response, which is sent after the installation
     */
    record Limits(
            int maxPartBytes,
            int window,
            long bytesPerSecond,
            Duration lineTimeout,
            Duration answerTimeout,
            Duration installTimeout) {
        static final int MIN_PART_BYTES = 1024;
        static final int MAX_WINDOW = SnapshotReceiver.MAX_WAITING_PARTS;
        static final Limits DEFAULT =
                new Limits(1 << 20, 4, 0, Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofMinutes(10));

        Limits {
            if (maxPartBytes < MIN_PART_BYTES) {
                throw new IllegalArgumentException(
                        "maxPartBytes is " + maxPartBytes + "; it must be at least " + MIN_PART_BYTES);
            }
            if (window < 1 || window > MAX_WINDOW) {
                throw new IllegalArgumentException("window is " + window + "; it must be from 1 to " + MAX_WINDOW);
            }
            if (bytesPerSecond < 0) {
                throw new IllegalArgumentException("bytesPerSecond is " + bytesPerSecond + "; use 0 for no limit");
            }
        }
    }

    enum Ending {
        /** The peer installed the snapshot or does not need it. */
        INSTALLED,
        /** The peer asked the sender to start again. */
        BUSY,
        /** The peer knows a later epoch. */
        FENCED,
        /** The peer rejected the snapshot request as invalid or meant for another replica or cluster. */
        REFUSED,
        /** The stream did not become ready in time. */
        UNREACHABLE,
        /** The peer did not respond in time. */
        SILENT,
        /** The checkpoint could not be created or read. */
        FAILED,
        /** The stream broke: {@link SnapshotSender#lost}. */
        LOST,
        /** {@link SnapshotSender#cancel} was called. */
        CANCELLED;

        /** Whether the core must be told that the stream was lost, because it cannot learn of this outcome in any other way. */
        boolean mustBeReportedToCore() {
            return switch (this) {
                case UNREACHABLE, SILENT, FAILED -> true;
                case INSTALLED, BUSY, FENCED, REFUSED, LOST, CANCELLED -> false;
            };
        }
    }

    /** @param why a human-readable reason */
    record Ended(Ending ending, String why) {}

    /** Progress in bytes. Bytes that the receiver already had count as sent. */
    record Progress(long sentBytes, long totalBytes) {}

    private static final class EndedException extends Exception {
        final Ended how;

        EndedException(Ended how) {
            super(how.why());
            this.how = how;
        }
    }

    /**
     * @param clock the core's clock in nanoseconds, used to timestamp chunks
     * @param listened the clock for the time limits
     * @param told called once with the outcome, on the sender's thread, after its resources are released
     */
    SnapshotSender(
            Recipient recipient,
            Source source,
            Line line,
            Limits limits,
            LongSupplier clock,
            LongSupplier listened,
            Consumer<Ended> told,
            String threadName,
            Host host) {
        this.recipient = recipient;
        this.source = source;
        this.line = line;
        this.limits = limits;
        this.clock = clock;
        this.listened = listened;
        this.told = told;
        this.rate = new RateBound(limits.bytesPerSecond());
        this.wakeup = new Wakeup(host);
        this.thread = host.newThread(threadName, this::run);
    }

    void start() {
        thread.start();
    }

    Progress progress() {
        return progress;
    }

    /** Whether data is on its way. The last chunk does not count, because its response waits for the installation. */
    boolean awaitsChunks() {
        synchronized (lock) {
            return underWay > 0 && !installing;
        }
    }

    /** Handles a response from the peer. Responses for other sessions are ignored. */
    void answered(SnapshotResponse response) {
        if (response.session() != recipient.session()) {
            return;
        }
        switch (response.result()) {
            case TAKEN -> taken(response.received());
            case INSTALLED -> end(Ending.INSTALLED, "The peer installed the snapshot");
            case BUSY -> end(Ending.BUSY, "The peer asked to restart the transfer");
            case FENCED -> end(Ending.FENCED, "The peer is in epoch " + response.epoch());
            case REFUSED -> end(Ending.REFUSED, "The peer rejected the snapshot from this leader in epoch " + recipient.epoch());
        }
    }

    private void taken(long there) {
        synchronized (lock) {
            if (underWay > 0) {
                underWay--;
                received = there;
                progressNanos = listened.getAsLong();
            }
        }
        wakeup.signal();
    }

    /** The stream to the peer broke. */
    void lost() {
        end(Ending.LOST, "The stream broke");
    }

    void cancel() {
        end(Ending.CANCELLED, "The transfer was cancelled");
    }

    /** Records the outcome unless there already is one, and returns the first outcome. */
    private Ended end(Ending ending, String why) {
        Ended first;
        synchronized (lock) {
            first = ended == null ? new Ended(ending, why) : ended;
            ended = first;
        }
        wakeup.signal();
        return first;
    }

    private boolean isOver() {
        synchronized (lock) {
            return ended != null;
        }
    }

    /** Waits for the thread to stop. Returns false on timeout. */
    boolean join(Duration timeout) throws InterruptedException {
        return thread.join(timeout);
    }

    // ---- the sender's thread

    private void run() {
        Ended how;
        try {
            awaitLine();
            try (Checkpoints.Share share = source.take(this::isOver)) {
                how = send(share.checkpoint());
            }
        } catch (EndedException e) {
            how = e.how;
        } catch (CancellationException e) {
            how = new Ended(Ending.CANCELLED, "The transfer was cancelled");
        } catch (InterruptedException e) {
            how = new Ended(Ending.CANCELLED, "The thread was interrupted");
        } catch (IOException | RuntimeException | Error e) {
            LOG.warn("The snapshot for {} could not be sent", recipient.to(), e);
            how = new Ended(Ending.FAILED, "The snapshot could not be created or read: " + e);
        }
        Ended first = end(how.ending(), how.why());
        LOG.info("The snapshot transfer to {} ended with result {}: {}", recipient.to(), first.ending(), first.why());
        told.accept(first);
    }

    /**
     * Sends the checkpoint. The outcome, even success, is normally thrown as an {@code EndedException}. The method
     * returns only if the peer accepts the last chunk but does not install the snapshot.
     */
    private Ended send(Checkpoint checkpoint) throws EndedException, IOException, InterruptedException {
        SnapshotManifest manifest = checkpoint.manifest();
        Bytes first = SnapshotPart.encode(manifest);
        if (first.size() > limits.maxPartBytes()) {
            throw new IOException("The manifest lists " + manifest.files().size() + " files and is " + first.size()
                    + " bytes long, but the chunk limit is " + limits.maxPartBytes());
        }
        long total = manifest.totalBytes();
        progress = new Progress(0, total);
        submit(checkpoint, first, false);
        awaitAnswers(1, limits.answerTimeout());
        long position = receivedByPeer();
        if (position > total) {
            throw new IOException("The peer reports " + position + " bytes received, but the snapshot is only " + total
                    + " bytes long");
        }
        LOG.info("Sending {} a snapshot up to log entry {}: {} bytes in {} files, {} bytes already transferred",
                recipient.to(), checkpoint.base().position(), total, manifest.files().size(), position);
        try (SnapshotReader reader = new SnapshotReader(checkpoint.directory(), manifest, position)) {
            progress = new Progress(position, total);
            while (reader.hasNext()) {
                awaitAnswers(limits.window(), limits.answerTimeout());
                Bytes piece = reader.next(limits.maxPartBytes());
                awaitTurn(piece.size());
                submit(checkpoint, piece, false);
                progress = new Progress(reader.position(), total);
            }
        }
        awaitAnswers(1, limits.answerTimeout());
        submit(checkpoint, SnapshotPart.encodeEnd(), true);
        // The peer responds after the installation, which makes this call throw EndedException.
        awaitAnswers(1, limits.installTimeout());
        return new Ended(Ending.SILENT, "The peer received the last chunk but did not install the snapshot");
    }

    private void submit(Checkpoint checkpoint, Bytes data, boolean last) throws EndedException, InterruptedException {
        awaitLine();
        long now = clock.getAsLong();
        SnapshotRequest part = new SnapshotRequest(
                recipient.clusterId(),
                recipient.to(),
                recipient.epoch(),
                recipient.session(),
                checkpoint.base(),
                data,
                last,
                now);
        synchronized (lock) {
            throwIfEnded();
            installing = last;
            if (underWay++ == 0) {
                progressNanos = listened.getAsLong();
            }
        }
        line.send(part);
    }

    /** Waits until fewer than {@code fewerThan} chunks are in flight. */
    private void awaitAnswers(int fewerThan, Duration timeout) throws EndedException, InterruptedException {
        while (true) {
            long left;
            synchronized (lock) {
                throwIfEnded();
                if (underWay < fewerThan) {
                    return;
                }
                left = progressNanos + timeout.toNanos() - listened.getAsLong();
            }
            if (left <= 0) {
                throw new EndedException(new Ended(Ending.SILENT, "No answer for " + timeout.toMillis() + " ms"));
            }
            pause(() -> hasFewer(fewerThan), left);
        }
    }

    private boolean hasFewer(int underWayThan) {
        synchronized (lock) {
            return ended != null || underWay < underWayThan;
        }
    }

    private void pause(BooleanSupplier goOn, long nanos) throws InterruptedException {
        wakeup.await(goOn, nanos);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private long receivedByPeer() {
        synchronized (lock) {
            return received;
        }
    }

    private void awaitTurn(long bytes) throws EndedException, InterruptedException {
        while (line.isPaused()) {
            awaitAnswers(1, limits.answerTimeout());
            // A stream that nobody asks for is closed.
            awaitLine();
            pause(this::isOver, LINE_POLL_NANOS);
        }
        long due = clock.getAsLong();
        due += rate.waitNanos(due, bytes);
        requireNotEnded();
        for (long left = due - clock.getAsLong(); left > 0; left = due - clock.getAsLong()) {
            pause(this::isOver, left);
            requireNotEnded();
        }
    }

    private void awaitLine() throws EndedException, InterruptedException {
        long deadline = listened.getAsLong() + limits.lineTimeout().toNanos();
        while (!line.isReady()) {
            if (listened.getAsLong() >= deadline) {
                throw new EndedException(new Ended(
                        Ending.UNREACHABLE, "No connection for " + limits.lineTimeout().toMillis() + " ms"));
            }
            requireNotEnded();
            pause(this::isOver, LINE_POLL_NANOS);
        }
    }

    private void requireNotEnded() throws EndedException {
        synchronized (lock) {
            throwIfEnded();
        }
    }

    /** The caller holds the lock. */
    private void throwIfEnded() throws EndedException {
        Ended how = ended;
        if (how != null) {
            throw new EndedException(how);
        }
    }
}
