package io.canvass.kv.node.replication;

import java.util.concurrent.TimeUnit;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.proto.kv.v1.WriteTag;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Leadership;

/** Sends fences to the leader while {@link WriteFates} needs one. One thread runs it periodically. */
final class FenceSender implements Runnable {
    /** How long a fence may take to reach this node's log before another is sent. */
    static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Only the tag matters. Compacting up to revision 0 changes nothing, and needs no free space. */
    static final Bytes NO_CHANGE = Bytes.wrap(Command.newBuilder().setCompact(Compact.getDefaultInstance()).build().toByteArray());

    private final WriteAttempt.Context context;
    private volatile long dueNanos;

    FenceSender(WriteAttempt.Context context) {
        this.context = context;
        this.dueNanos = context.delays().nanoTime();
    }

    @Override
    public void run() {
        Leadership leadership = context.raft().leadership();
        long now = context.delays().nanoTime();
        if (leadership.leader().isKnown() && now - dueNanos >= 0) {
            context.fates().fence(leadership.epoch()).ifPresent(tag -> send(tag, leadership, now));
        }
    }

    private void send(WriteTag tag, Leadership to, long now) {
        dueNanos = now + REPEAT_NANOS;
        ForwardCall call = context.forwards().send(to.leader().nodeId(), WriteTags.tagged(tag, NO_CHANGE), to.epoch(), dueNanos, "");
        context.delays().after(REPEAT_NANOS, call::withdraw);
        var _ = call.result().thenAccept(reply -> {
            if (reply instanceof PeerReply.Failed<WriteResponse>) {
                dueNanos = now;
            }
        });
    }
}
