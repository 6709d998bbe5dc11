package io.canvass.raft.exploration;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import org.jspecify.annotations.Nullable;

/**
 * A message in flight.
 *
 * @param correlation the correlation ID of the request and its response
 * @param heldUntil the write that must be durable before the message is sent; 0 once it is sent
 * @param unanswerable whether the sender of this request has crashed, which closed the stream for the response
 */
record Flight(
        ReplicaKey from,
        ReplicaKey to,
        Lane lane,
        long correlation,
        Message message,
        long heldUntil,
        boolean unanswerable) {

    /** The replica that made the request. The IDs and times in the message are that replica's. */
    ReplicaKey owner() {
        return message instanceof Message.Request ? from : to;
    }

    boolean isHeld() {
        return heldUntil > 0;
    }

    Flight with(Message other, long otherCorrelation, long until) {
        return new Flight(from, to, lane, otherCorrelation, other, until, unanswerable);
    }

    Flight left() {
        return with(message, correlation, 0);
    }

    /**
     * Applies a crash of this node. Its unsent messages and incoming responses are lost, and its requests become
     * unanswerable.
     */
    @Nullable Flight afterCrashOf(String node) {
        boolean own = from.nodeId().equals(node);
        boolean answersIt = to.nodeId().equals(node) && message instanceof Message.Response;
        if ((own && isHeld()) || answersIt) {
            return null;
        }
        boolean orphaned = own && message instanceof Message.Request;
        return orphaned ? new Flight(from, to, lane, correlation, message, heldUntil, true) : this;
    }
}
