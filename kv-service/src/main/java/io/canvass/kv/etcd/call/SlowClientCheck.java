package io.canvass.kv.etcd.call;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.canvass.kv.node.support.tasks.ClientClock;
import io.grpc.Status;

/**
 * The rule for slow clients. While memory is short, a call ends if its client keeps the node waiting: for a request,
 * for taking output, or for the answer to a ping. A call that waits for a budget pings its client, because each call of
 * a frozen client would otherwise get the memory in turn, and hold it until it counts as stalled. The client's times are
 * those of the port's {@link io.canvass.kv.node.support.tasks.ClientClock}. Thread-safe.
 */
final class SlowClientCheck {
    private static final long SECOND_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration PING_AFTER = Duration.ofSeconds(1);
    /** Longer than other waits, because a busy client answers only after what it has already sent. */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);
    private static final Status TOO_SLOW = Status.DEADLINE_EXCEEDED.withDescription(
            "canvass: The request did not arrive within kv.request.body-timeout. Nothing was done.");
    private static final String BODIES = "capacity.body_bytes";
    private static final String BODY_TIMEOUT = "kv.request.body-timeout";

    private final Exchange<?, ?> call;
    private final Inbox inbox;
    private final Outbox outbox;
    private final long bodyNanos;
    private final LongSupplier clock;
    private final LongSupplier realTime;
    private volatile long movedNanos;

    SlowClientCheck(Exchange<?, ?> call, Inbox inbox, Outbox outbox, long bodyNanos, LongSupplier clock, LongSupplier realTime) {
        this.call = call;
        this.inbox = inbox;
        this.outbox = outbox;
        this.bodyNanos = bodyNanos;
        this.clock = clock;
        this.realTime = realTime;
        movedNanos = clock.getAsLong();
    }

    void moved() {
        movedNanos = clock.getAsLong();
    }

    /** Ends the call if it has waited for its client for this long without any bytes moving, or for very long. */
    void cutIfStalled(Duration silence) {
        long now = clock.getAsLong();
        if (Math.max(outbox.waitedNanos(now), inbox.awaitedNanos(now)) > stallNanos(silence, now) || ignoresPing()) {
            // A loop that turns can still be behind on this socket, which only its next read shows. A loop that lags
            // gets more time for that, because the clock waits only three seconds for it.
            long queuedNanos = realTime.getAsLong();
            call.onLoop(() -> call.onLoopAfter(SECOND_LOOK_NANOS + realTime.getAsLong() - queuedNanos, () -> cutIfStillStalled(silence, now)));
        }
    }

    private boolean ignoresPing() {
        return call.isQueued() && call.link().ignoresPing(PING_AFTER, PING_TIMEOUT);
    }

    private long stallNanos(Duration silence, long now) {
        return (now - movedNanos < silence.toNanos() ? Backlog.SLOWEST : silence).toNanos();
    }

    private void cutIfStillStalled(Duration silence, long noticedNanos) {
        // The client's request, window update or answer may be among that input. The limit ends the calls of one that floods.
        if (call.link().hasUnreadInputSince(noticedNanos) && outbox.waitedNanos(noticedNanos) <= bodyNanos) {
            return;
        }
        long limit = stallNanos(silence, noticedNanos);
        long since = noticedNanos - Backlog.PATIENCE.toNanos();
        if (outbox.waitedNanos(noticedNanos) > limit && !call.link().isOutputBusySince(since)) {
            call.abort(Backlog.LIMIT);
        } else if (inbox.awaitedNanos(noticedNanos) > limit && !call.link().isInputBusySince(since)) {
            call.fail(EtcdError.TOO_MANY_REQUESTS.ofLimit(BODIES));
        } else if (ignoresPing()) {
            call.leaveQueues();
        }
    }

    /** Ends the call if one message of either direction has taken this long. */
    void cutIfOverdue(long now) {
        if (inbox.awaitedNanos(now) > bodyNanos) {
            call.onLoop(() -> failIfAwaiting(TOO_SLOW.withCause(new LimitReached(BODY_TIMEOUT))));
        }
        if (outbox.blocksSender() && outbox.waitedNanos(now) > bodyNanos) {
            call.abort(BODY_TIMEOUT);
        }
    }

    /** On the loop, because a request that has just arrived may already be running. */
    private void failIfAwaiting(Status status) {
        if (inbox.awaitedNanos(clock.getAsLong()) > 0) {
            call.fail(status);
        }
    }
}
