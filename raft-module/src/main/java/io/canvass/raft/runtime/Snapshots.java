package io.canvass.raft.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns a replica's snapshot senders (one per peer), its receiver and its checkpoints. Called on the core thread; slow
 * work runs on other threads.
 */
final class Snapshots implements AutoCloseable {
    /**
     * A peer that refuses this often in a row probably lacks space. Each further attempt follows a pause without a
     * checkpoint, in which this replica can free the space of old files, and the state can shrink.
     */
    private static final int MAX_QUICK_ATTEMPTS = 10;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    private final UUID clusterId;
    private final Transport transport;
    private final Inbox inbox;
    private final ReplicaClock clock;
    private final Host host;
    private final RaftListener listener;
    private final SnapshotSender.Limits limits;
    private final Checkpoints checkpoints;
    private final Checkpoints exports;
    private final SnapshotReceiver receiver;
    /** Modified only by the core thread. */
    private final Map<String, SnapshotSender> senders = new ConcurrentHashMap<>();

    private final Map<String, Long> sessions = new HashMap<>();
    private final Map<String, Refusals> refusals = new HashMap<>();
    private final AtomicLong correlation = new AtomicLong();
    private final BooleanSupplier yields;
    private final String name;

    /** The transfers in a row that a peer has refused. */
    private record Refusals(int count, long lastNanos) {}

    /** @param yields whether the senders must pause */
    Snapshots(LogPolicy policy, RaftNodeConfig config, Transport transport, Applier<?> applier, Inbox inbox, ReplicaClock clock,
            RaftListener listener, Host host, BooleanSupplier yields) {
        this.yields = yields;
        this.host = host;
        this.clusterId = config.raft().clusterId();
        this.transport = transport;
        this.inbox = inbox;
        this.clock = clock;
        this.listener = listener;
        this.name = config.raft().self().nodeId();
        SnapshotSender.Limits usual = SnapshotSender.Limits.DEFAULT;
        this.limits = new SnapshotSender.Limits(
                usual.maxPartBytes(),
                usual.window(),
                policy.snapshotBytesPerSecond(),
                usual.lineTimeout(),
                usual.answerTimeout(),
                usual.installTimeout());
        try {
            this.checkpoints =
                    new Checkpoints(policy.snapshots().resolve("outgoing"), empty -> copy(applier, inbox, empty));
            this.exports = new Checkpoints(policy.snapshots().resolve("exported"),
                    empty -> copy(applier, inbox, empty, _ -> {}), (copy, _) -> SnapshotFiles.sizes(copy));
            this.receiver = new SnapshotReceiver(policy.snapshots().resolve("incoming"),
                    "raft-snapshot-receiver-" + name, host, applier::admitSnapshot);
        } catch (IOException e) {
            throw new UncheckedIOException("The directory for snapshots, " + policy.snapshots() + ", cannot be used", e);
        }
    }

    void start() {
        receiver.start();
    }

    /** Creates and verifies a checkpoint, and asks the core for the checkpoint's epoch and configuration. Blocks the caller. */
    static LogBase copy(Applier<?> applier, Inbox inbox, Path empty) throws IOException, InterruptedException {
        return copy(applier, inbox, empty, applier::verify);
    }

    private static LogBase copy(Applier<?> applier, Inbox inbox, Path empty, Consumer<Path> verify)
            throws IOException, InterruptedException {
        try {
            // Flush first, so that the checkpoint pauses the apply thread only briefly.
            applier.flush();
            long index = applier.checkpoint(empty).get();
            CompletableFuture<LogBase> base = new CompletableFuture<>();
            inbox.offer(new Event.BaseAsked(index, base));
            verify.accept(empty);
            return base.get();
        } catch (RuntimeException e) {
            throw new IOException("The checkpoint is unusable: " + e.getMessage(), e);
        } catch (ExecutionException e) {
            throw new IOException("The state could not be copied: " + e.getCause(), e);
        }
    }

    /**
     * Creates a copy for a backup. It includes everything queued for the apply thread before this call. Checkpoints
     * made for peers are not reused, because they may be older. The copy is not verified.
     */
    StateCopy export() throws IOException, InterruptedException {
        // No existing checkpoint reaches this index, so a new one is always created.
        Checkpoints.Share share = exports.take(Long.MAX_VALUE, () -> false);
        exports.retire();
        return new Export(share);
    }

    private record Export(Checkpoints.Share share) implements StateCopy {
        @Override
        public Path directory() {
            return share.checkpoint().directory();
        }

        @Override
        public LogBase base() {
            return share.checkpoint().base();
        }

        @Override
        public List<File> files() {
            return share.checkpoint().manifest().files().stream()
                    .map(file -> new File(file.path(), file.size()))
                    .toList();
        }

        @Override
        public void close() {
            share.close();
        }
    }

    // ---- sending

    void send(Effect.SendSnapshot asked, long logBase) {
        ReplicaKey peer = asked.peer();
        cancel(senders.remove(peer.nodeId()));
        if (isPaused(peer.nodeId())) {
            // A sender that waited would make the core retain its log.
            sessions.put(peer.nodeId(), asked.session());
            inbox.offer(new Event.SnapshotEnded(peer, asked.session(), SnapshotSender.Ending.UNREACHABLE));
            return;
        }
        SnapshotSender.Line line = new SnapshotSender.Line() {
            @Override
            public boolean isReady() {
                return transport.prepare(peer, Lane.SNAPSHOT);
            }

            @Override
            public boolean isPaused() {
                return yields.getAsBoolean();
            }

            @Override
            public void send(Message.SnapshotRequest part) {
                transport.send(peer, Lane.SNAPSHOT, correlation.incrementAndGet(), part);
            }
        };
        LOG.info("{} needs log entries that were compacted, sending a snapshot", peer.nodeId());
        SnapshotSender sender = new SnapshotSender(
                new SnapshotSender.Recipient(clusterId, peer, asked.epoch(), asked.session()),
                stopped -> checkpoints.take(logBase, stopped),
                line,
                limits,
                clock::now,
                clock::listened,
                ended -> ended(peer, asked.session(), ended),
                "raft-snapshot-sender-" + name + "-" + peer.nodeId(),
                host);
        senders.put(peer.nodeId(), sender);
        sessions.put(peer.nodeId(), asked.session());
        sender.start();
    }

    private boolean isPaused(String peer) {
        Refusals past = refusals.get(peer);
        return past != null && past.count() >= MAX_QUICK_ATTEMPTS && host.nanoTime() - past.lastNanos() < PAUSE_NANOS;
    }

    /** Runs on the sender's thread. */
    private void ended(ReplicaKey peer, long session, SnapshotSender.Ended ended) {
        listener.snapshotSent(
                switch (ended.ending()) {
                    case INSTALLED -> SnapshotEnding.INSTALLED;
                    case BUSY, FENCED, LOST, CANCELLED -> SnapshotEnding.INTERRUPTED;
                    case REFUSED, UNREACHABLE, SILENT, FAILED -> SnapshotEnding.FAILED;
                });
        inbox.offer(new Event.SnapshotEnded(peer, session, ended.ending()));
    }

    /**
     * Cleans up after a sender. The sender's checkpoint uses disk space, so the checkpoint is kept only if a retry is
     * likely soon.
     *
     * @return whether to report a lost stream to the core
     */
    boolean over(Event.SnapshotEnded event) {
        String peer = event.peer().nodeId();
        Long newest = sessions.get(peer);
        if (newest == null || newest != event.session()) {
            return false;
        }
        sessions.remove(peer);
        if (senders.remove(peer) == null) {
            return true;
        }
        boolean again = event.how() == SnapshotSender.Ending.LOST || event.how() == SnapshotSender.Ending.BUSY;
        if (event.how() == SnapshotSender.Ending.BUSY) {
            refusals.merge(peer, new Refusals(1, host.nanoTime()),
                    (past, now) -> new Refusals(past.count() + 1, now.lastNanos()));
        } else {
            refusals.remove(peer);
        }
        if ((senders.isEmpty() && !again) || isPaused(peer)) {
            beside(checkpoints::retire);
        }
        return event.how().mustBeReportedToCore();
    }

    void answered(ReplicaKey from, Message.SnapshotResponse response) {
        SnapshotSender sender = senders.get(from.nodeId());
        if (sender != null) {
            sender.answered(response);
        }
    }

    void lost(ReplicaKey peer) {
        SnapshotSender sender = senders.get(peer.nodeId());
        if (sender != null) {
            sender.lost();
        }
    }

    /** Cancels all outgoing transfers. */
    void endAll() {
        senders.values().forEach(Snapshots::cancel);
        senders.clear();
        sessions.clear();
        refusals.clear();
        beside(checkpoints::retire);
    }

    /** Runs a deletion in the background, because the core thread must not wait for the disk. */
    private void beside(Runnable task) {
        host.newThread("raft-snapshot-cleaner-" + name, task).start();
    }

    private static void cancel(@Nullable SnapshotSender sender) {
        if (sender != null) {
            sender.cancel();
        }
    }

    // ---- receiving

    /** Passes a chunk to the receiver. The verdict reaches the core thread as an event. */
    void take(Transport.Inbound inbound, Message.SnapshotRequest part) {
        boolean taken = receiver.offer(part, verdict -> {
            switch (verdict) {
                case SnapshotReceiver.Verdict.Passed passed ->
                    inbox.offer(new Event.SnapshotPart(inbound, passed.request()));
                case SnapshotReceiver.Verdict.Refused refused -> {
                    LOG.warn("Refused a snapshot chunk from {}: {}", inbound.from().nodeId(), refused.why());
                    listener.snapshotTaken(SnapshotEnding.FAILED);
                    inbox.offer(new Event.SnapshotRefused(inbound, part));
                }
                case SnapshotReceiver.Verdict.Outdated o -> inbound.release();
            }
        });
        if (!taken) {
            inbound.release();
        }
    }

    /** Adds the received byte count to a response, so that an interrupted transfer can resume. */
    Message.SnapshotResponse completed(Message.SnapshotResponse response) {
        return response.withReceived(receiver.received(response.epoch(), response.session()));
    }

    /** The directory of the received snapshot. May block on the disk. */
    Path directoryOf(LogBase base) {
        return receiver.completed(base);
    }

    /** Called after the received snapshot was installed. */
    void installed() {
        listener.snapshotTaken(SnapshotEnding.INSTALLED);
        clear();
    }

    /** Whether chunks are on their way to any peer. */
    boolean awaitsChunks() {
        return senders.values().stream().anyMatch(SnapshotSender::awaitsChunks);
    }

    /** The number of outgoing transfers. May be called from any thread. */
    int sending() {
        return senders.size();
    }

    /** Progress of the least advanced outgoing transfer, from 0 to 1. May be called from any thread. */
    OptionalDouble sentPart() {
        return senders.values().stream()
                .map(SnapshotSender::progress)
                .mapToDouble(progress -> part(progress.sentBytes(), progress.totalBytes()))
                .min();
    }

    /** Progress of the incoming transfer, from 0 to 1. May be called from any thread. */
    OptionalDouble takenPart() {
        SnapshotReceiver.Progress progress = receiver.progress();
        return progress.totalBytes() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(part(progress.receivedBytes(), progress.totalBytes()));
    }

    private static double part(long some, long all) {
        return all == 0 ? 0 : (double) some / all;
    }

    /** Deletes the received files in the background. */
    void clear() {
        beside(() -> {
            try {
                receiver.clear();
            } catch (IOException e) {
                LOG.warn("Could not delete leftover snapshot files: {}", e.getMessage());
            }
        });
    }

    @Override
    public void close() {
        endAll();
        receiver.close();
        checkpoints.close();
        exports.close();
    }
}
