package io.canvass.raft.runtime;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.Message.SnapshotRequest;
import io.canvass.raft.storage.Directories;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives snapshot chunks and writes them to disk on its own thread. Each chunk gets one {@link Verdict}. A request
 * passed to the core has {@code last} set only when the whole snapshot is verified and durable.
 *
 * <p>Only one snapshot is received at a time, and a newer epoch or session replaces an older one. If the new session
 * sends the same base and manifest, the transfer resumes. Transfers do not resume after a restart. Thread-safe.
 */
final class SnapshotReceiver implements AutoCloseable {
    /** Maximum number of queued chunks. A sender's window is never larger. */
    static final int MAX_WAITING_PARTS = 8;

    private static final long CLOSE_TIMEOUT_MILLIS = 10_000;
    private static final String UNFINISHED = "unfinished";
    private static final String COMPLETE = "complete";
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    private final Path directory;
    private final FileStore volume;
    private final Admission admission;
    private final Thread thread;
    private final Wakeup wakeup;

    // Guarded by this.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private boolean closed;

    // The transfer state. Guarded by disk, which is held while a chunk is written.
    private final Object disk = new Object();
    private @Nullable Transfer transfer;
    private @Nullable LogBase complete;
    /** Whether a chunk of the newest session was refused. */
    private boolean broken;

    private volatile Standing standing = new Standing(0, 0, 0, 0);

    /** See {@link StateMachine#admitSnapshot}. */
    interface Admission {
        void admit(long bytes) throws IOException;
    }

    private record Waiting(SnapshotRequest request, Consumer<Verdict> told) {}

    /** Progress in bytes. The total is 0 if no snapshot is being received. */
    record Progress(long receivedBytes, long totalBytes) {}

    /**
     * The progress of the newest session.
     *
     * @param total the size of the incoming snapshot; 0 if there is none
     */
    private record Standing(long epoch, long session, long received, long total) {
        Standing idle() {
            return new Standing(epoch, session, received, 0);
        }

        boolean isAfter(SnapshotRequest request) {
            return epoch > request.epoch() || (epoch == request.epoch() && session > request.session());
        }

        boolean isOf(SnapshotRequest request) {
            return epoch == request.epoch() && session == request.session();
        }
    }

    private record Transfer(LogBase base, SnapshotWriter writer) {}

    /** The result of receiving a chunk. */
    sealed interface Verdict {
        /** Pass the request to the core, which responds. The data is removed, because the core does not need it. */
        record Passed(SnapshotRequest request) implements Verdict {}

        /** The chunk was refused. Respond with {@code BUSY}, so that the sender starts again. */
        record Refused(String why) implements Verdict {}

        /** The session has already been refused. Do not respond. */
        record Outdated() implements Verdict {}
    }

    /**
     * @param directory a dedicated directory on the state's file system, which is emptied
     * @throws IOException if the directory cannot be emptied or created
     */
    SnapshotReceiver(Path directory, String threadName, Host host) throws IOException {
        this(directory, threadName, host, bytes -> {});
    }

    SnapshotReceiver(Path directory, String threadName, Host host, Admission admission) throws IOException {
        this.admission = admission;
        this.directory = directory;
        SnapshotFiles.prepareEmpty(directory);
        volume = Files.getFileStore(directory);
        wakeup = new Wakeup(host);
        thread = host.newThread(threadName, this::run);
    }

    void start() {
        thread.start();
    }

    /**
     * Queues a chunk.
     *
     * @param told called once with the verdict, on the receiver's thread; must not block
     * @return false if the queue is full or the receiver is closed; the chunk then gets no response
     */
    boolean offer(SnapshotRequest request, Consumer<Verdict> told) {
        synchronized (this) {
            if (closed || waiting.size() >= MAX_WAITING_PARTS) {
                return false;
            }
            waiting.addLast(new Waiting(request, told));
        }
        wakeup.signal();
        return true;
    }

    /** The number of bytes received, for the response. Returns 0 for any session but the newest. */
    long received(long epoch, long session) {
        Standing now = standing;
        return now.epoch() == epoch && now.session() == session ? now.received() : 0;
    }

    /** May be called from any thread. */
    Progress progress() {
        Standing now = standing;
        return new Progress(now.received(), now.total());
    }

    /**
     * The directory of the complete snapshot with this base. It is valid until {@link #clear}.
     *
     * @throws IllegalStateException if there is no such snapshot
     */
    Path completed(LogBase base) {
        synchronized (disk) {
            if (!base.equals(complete)) {
                throw new IllegalStateException("The snapshot up to " + base.position() + " has not been received"
                        + " completely");
            }
            return directory.resolve(COMPLETE);
        }
    }

    /**
     * Deletes the received files after the snapshot was installed or rejected. Blocks on the disk, so do not call it on
     * the core thread.
     */
    void clear() throws IOException {
        synchronized (disk) {
            complete = null;
            discard();
            SnapshotFiles.delete(directory.resolve(COMPLETE));
        }
    }

    private void run() {
        try {
            Waiting next = take();
            while (next != null) {
                tell(next.told(), judge(next.request()));
                next = take();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** An exception from the callback must not stop the thread. */
    private static void tell(Consumer<Verdict> told, Verdict verdict) {
        try {
            told.accept(verdict);
        } catch (RuntimeException e) {
            LOG.error("Could not report the result of a snapshot chunk", e);
        }
    }

    private @Nullable Waiting take() throws InterruptedException {
        wakeup.await(this::hasWork);
        synchronized (this) {
            return closed ? null : waiting.removeFirst();
        }
    }

    private synchronized boolean hasWork() {
        return !waiting.isEmpty() || closed;
    }

    private Verdict judge(SnapshotRequest request) {
        synchronized (disk) {
            if (standing.isAfter(request)) {
                // Let the core respond, because it knows whether the request's epoch is stale.
                return passed(request, false);
            }
            if (broken && standing.isOf(request)) {
                return new Verdict.Outdated();
            }
            try {
                return switch (SnapshotPart.decode(request.data())) {
                    case SnapshotPart.Manifest manifest -> begin(request, manifest.manifest());
                    case SnapshotPart.Piece piece -> proceed(request, piece);
                    case SnapshotPart.End e -> end(request);
                };
            } catch (BrokenSnapshotException e) {
                return refused(request, String.valueOf(e.getMessage()));
            } catch (SnapshotWriter.CorruptFileException e) {
                discard();
                return refused(request, String.valueOf(e.getMessage()));
            } catch (IOException | RuntimeException e) {
                LOG.warn("A snapshot could not be written to {}", directory, e);
                discard();
                return refused(request, "The snapshot could not be written: " + e);
            }
        }
    }

    private static Verdict passed(SnapshotRequest request, boolean all) {
        return new Verdict.Passed(new SnapshotRequest(
                request.clusterId(),
                request.to(),
                request.epoch(),
                request.session(),
                request.base(),
                Bytes.EMPTY,
                all,
                request.sentAtNanos()));
    }

    /** Refuses the rest of the session. Keeps the received data, so that a new session can resume. */
    private Verdict refused(SnapshotRequest request, String why) {
        broken |= standing.isOf(request);
        LOG.warn("Stopped receiving the snapshot up to log entry {}: {}", request.base().position(), why);
        return new Verdict.Refused(why);
    }

    private Verdict begin(SnapshotRequest request, SnapshotManifest manifest)
            throws IOException, BrokenSnapshotException {
        if (complete != null) {
            // A snapshot is being installed. The core responds with BUSY or INSTALLED.
            return passed(request, false);
        }
        if (request.last()) {
            throw new BrokenSnapshotException("A manifest must not be the last chunk of a snapshot");
        }
        Transfer before = transfer;
        if (before == null || !before.base.equals(request.base()) || !before.writer.manifest().equals(manifest)) {
            discard();
            requireRoom(manifest.totalBytes());
            transfer = new Transfer(request.base(), new SnapshotWriter(directory.resolve(UNFINISHED), manifest));
        }
        broken = false;
        note(request);
        return passed(request, false);
    }

    /** A partial snapshot that cannot be finished is deleted, because the disk needs its space. */
    private void requireRoom(long bytes) throws BrokenSnapshotException {
        try {
            admission.admit(bytes);
            long room = volume.getUsableSpace();
            if (bytes > room) {
                throw new IOException("The snapshot needs " + bytes + " bytes, but the disk that holds " + directory
                        + " has only " + room + " bytes available. Free some disk space");
            }
        } catch (IOException e) {
            discard();
            throw new BrokenSnapshotException("The snapshot could not be written: " + e.getMessage());
        }
    }

    private Verdict proceed(SnapshotRequest request, SnapshotPart.Piece piece)
            throws IOException, BrokenSnapshotException, SnapshotWriter.CorruptFileException {
        Transfer current = current(request);
        if (request.last()) {
            throw new BrokenSnapshotException("File data must not be the last chunk of a snapshot");
        }
        requireRoom(current.writer.manifest().totalBytes() - current.writer.received());
        current.writer.take(piece);
        note(request);
        return passed(request, false);
    }

    private Verdict end(SnapshotRequest request) throws IOException, BrokenSnapshotException {
        Transfer current = current(request);
        if (!request.last()) {
            throw new BrokenSnapshotException("The end marker must be the last chunk of a snapshot");
        }
        current.writer.finish();
        current.writer.close();
        Files.move(
                directory.resolve(UNFINISHED), directory.resolve(COMPLETE), StandardCopyOption.ATOMIC_MOVE);
        Directories.sync(directory);
        transfer = null;
        standing = standing.idle();
        complete = request.base();
        return passed(request, true);
    }

    private Transfer current(SnapshotRequest request) throws BrokenSnapshotException {
        Transfer current = transfer;
        if (current == null || !standing.isOf(request) || !current.base.equals(request.base())) {
            throw new BrokenSnapshotException("A snapshot chunk arrived without its manifest");
        }
        return current;
    }

    private void note(SnapshotRequest request) {
        Transfer current = transfer;
        standing = new Standing(
                request.epoch(),
                request.session(),
                current == null ? 0 : current.writer.received(),
                current == null ? 0 : current.writer.manifest().totalBytes());
    }

    private void discard() {
        Transfer unwanted = transfer;
        transfer = null;
        standing = standing.idle();
        try {
            if (unwanted != null) {
                unwanted.writer.close();
            }
            SnapshotFiles.delete(directory.resolve(UNFINISHED));
        } catch (IOException e) {
            LOG.warn("Could not delete the abandoned snapshot in {}", directory, e);
        }
    }

    /** Stops the thread after the current chunk and deletes any partial snapshot. Queued chunks get no verdict. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            waiting.clear();
        }
        wakeup.signal();
        try {
            thread.join(CLOSE_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            LOG.warn("A snapshot chunk is still being written to {}, so the directory was not deleted", directory);
        } else {
            synchronized (disk) {
                discard();
            }
        }
    }
}
