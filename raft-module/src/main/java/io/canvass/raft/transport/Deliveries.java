package io.canvass.raft.transport;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.canvass.proto.raft.v1.Frame;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;

/** Passes a stream's messages to the listener, and requests more only while the stream has credit. */
final class Deliveries {
    private final Transport.Listener listener;
    private final ReplicaKey from;
    private final Lane lane;
    private final Runnable requestOne;
    private final InboundCredit credit;

    /** @param requestOne requests one more message from the stream; must be thread-safe */
    Deliveries(Transport.Listener listener, ReplicaKey from, Lane lane, Runnable requestOne) {
        this.listener = listener;
        this.from = from;
        this.lane = lane;
        this.requestOne = requestOne;
        this.credit = new InboundCredit(StreamBounds.unreleasedBytes(lane));
    }

    ReplicaKey from() {
        return from;
    }

    /** Whether such a message belongs on this stream's lane. */
    boolean carries(Message message) {
        return StreamBounds.carries(lane, message);
    }

    /**
     * Call this in stream order, on the stream's thread.
     *
     * @param correlation the ID that the listener sees, which differs from the one in the frame
     */
    void deliver(Frame frame, long correlation, Message message) {
        int size = frame.getSerializedSize();
        boolean more = credit.hold(size);
        listener.received(new Delivery(correlation, message, size));
        // Request the next message here, on the stream's thread. Requesting it when a message is released would wake
        // that thread for every message.
        if (more) {
            requestOne.run();
        }
    }

    private void release(int size) {
        if (credit.release(size)) {
            try {
                requestOne.run();
            } catch (RejectedExecutionException e) {
                // The transport is closed, so there is nothing left to request.
            }
        }
    }

    private final class Delivery implements Transport.Inbound {
        private final long correlation;
        private final Message message;
        private final int size;
        private final AtomicBoolean released = new AtomicBoolean();

        Delivery(long correlation, Message message, int size) {
            this.correlation = correlation;
            this.message = message;
            this.size = size;
        }

        @Override
        public ReplicaKey from() {
            return from;
        }

        @Override
        public Lane lane() {
            return lane;
        }

        @Override
        public long correlation() {
            return correlation;
        }

        @Override
        public Message message() {
            return message;
        }

        @Override
        public void release() {
            if (released.getAndSet(true)) {
                throw new IllegalStateException("Message " + correlation + " from " + from + " was released twice");
            }
            Deliveries.this.release(size);
        }

        @Override
        public String toString() {
            return message + " from " + from + " on " + lane + ", correlation " + correlation;
        }
    }
}
