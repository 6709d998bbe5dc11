package io.canvass.raft.transport;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The dependencies shared by all outgoing streams.
 *
 * @param sessions the last session ID issued; IDs are never reused
 */
record PeerContext(
        TransportConfig config,
        StreamTable<PeerStream> table,
        Handshake handshake,
        Transport.Listener listener,
        Refusals refusals,
        EnumCounters<DropReason> drops,
        DuplicateReplicas duplicates,
        DialLoop loop,
        EventLoops eventLoops,
        AsyncResolver resolver,
        PeerChannels channels,
        AtomicLong sessions) {
    /** Time for peers to receive the withdrawal. Nothing else is sent or delivered meanwhile. */
    private static final long WITHDRAWAL_NANOS = 200_000_000;

    /** Reports a lost stream. Call it before the next stream to that peer delivers anything. */
    void tell(Optional<StreamTable.Lost> loss) {
        loss.ifPresent(lost -> listener.peerLost(lost.peer(), lost.lane()));
    }

    /**
     * Withdraws this process from the cluster, because its data directory was copied.
     *
     * @param by the peer that detected the copy
     */
    void withdraw(String by) {
        if (table.hasWithdrawn()) {
            return;
        }
        table.withdraw().forEach(PeerStream::withdraw);
        String why = "Another process runs as " + config.self() + " on a copy of this node's data directory, or the directory was"
                + " rolled back, so " + by + " refused this process. This process has withdrawn and serves no requests. Stop it,"
                + " and delete its data directory";
        duplicates.found(config.self(), why);
        // The listener closes this transport, so give the peers time to receive the withdrawal.
        var _ = loop.schedule(() -> listener.withdrawn(why), WITHDRAWAL_NANOS);
    }

    /** Runs the task on the dial loop once this node has listened for so long. */
    Future<?> afterListening(long nanos, Runnable task) {
        return eventLoops.afterListening(nanos, loop::execute, task);
    }

    GrowingLimit growing(Duration first) {
        return new GrowingLimit(first, eventLoops::listeningNanos);
    }

    long nextSession() {
        return sessions.incrementAndGet();
    }
}
