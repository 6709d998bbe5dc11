package io.canvass.raft.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.jspecify.annotations.Nullable;

/**
 * The core thread's event queue. It has no limit of its own and relies on its sources: streams limit their unreleased
 * messages, proposals are counted before they are queued, and the log writer only reports on submitted writes.
 */
final class Inbox {
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private volatile Runnable signal = () -> {};
    private volatile @Nullable String whyEnded;

    /** Queues an event, or fails it if the core thread has stopped. */
    void offer(Event event) {
        String why = whyEnded;
        if (why != null) {
            refuse(event, why);
            return;
        }
        events.add(event);
        // Check again: the core thread may have emptied the queue for the last time meanwhile.
        why = whyEnded;
        if (why != null) {
            refuseAll(why);
        } else {
            signal.run();
        }
    }

    /** Sets what runs after each event is queued. */
    void signalWith(Runnable action) {
        signal = action;
    }

    @Nullable Event poll() {
        return events.poll();
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    /** Takes linear time. Use it only for metrics. */
    int size() {
        return events.size();
    }

    /** Fails all queued and all later requests, once the loop has stopped. May be called from any thread. */
    void refuseAll(String why) {
        whyEnded = why;
        Event event = events.poll();
        while (event != null) {
            refuse(event, why);
            event = events.poll();
        }
    }

    private static void refuse(Event event, String why) {
        switch (event) {
            case Event.FromPeer peer -> peer.inbound().release();
            case Event.Proposed proposed -> proposed.outcome().failed(new RaftException.Stopped(why));
            case Event.ReadAsked read -> read.applied().completeExceptionally(new RaftException.Stopped(why));
            case Event.ReadAnswered late -> late.read().applied().completeExceptionally(new RaftException.Stopped(why));
            case Event.ResignAsked resign -> resign.handedOver().complete(null);
            case Event.ChangeAsked asked -> asked.outcome().failed(new RaftException.Stopped(why));
            case Event.CheckAsked asked -> asked.judged().completeExceptionally(new RaftException.Stopped(why));
            case Event.TransferAsked asked ->
                asked.handedOver().completeExceptionally(new RaftException.Stopped(why));
            case Event.SnapshotPart part -> part.inbound().release();
            case Event.SnapshotRefused refused -> refused.inbound().release();
            case Event.BaseAsked asked -> asked.base().completeExceptionally(new RaftException.Stopped(why));
            case Event.SnapshotEnded s -> {}
            case Event.Installed i -> {}
            case Event.Flushed f -> {}
            case Event.CallersWait c -> {}
            case Event.Durable d -> {}
            case Event.StoreFailed s -> {}
            case Event.EntriesRead e -> {}
            case Event.EntriesMissing e -> {}
            case Event.StreamLost s -> {}
            case Event.PeerGone g -> {}
            case Event.ApplyFailed a -> {}
            case Event.DamageFound d -> {}
            case Event.CloseAsked c -> {}
        }
    }
}
