package io.canvass.raft.runtime;

import java.util.function.Consumer;

import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a pre-vote request while a follower finds out whether its leader is gone. The first follower to notice a crash
 * often asks just before the others have their evidence, and a refusal would waste its turn. To the core, this looks like a
 * delay in the network. Used on the core thread.
 */
final class EarlyPreVote {
    /** The wait is this fraction of the election timeout, which is half of a follower's slot. */
    private static final int WAITS_PER_TIMEOUT = 20;

    private final long waitNanos;
    private final Consumer<Transport.Inbound> core;
    private long untilNanos = Long.MIN_VALUE;
    private Transport.@Nullable Inbound held;

    /** @param core receives all messages, in the order of each peer */
    EarlyPreVote(long electionTimeoutNanos, Consumer<Transport.Inbound> core) {
        this.waitNanos = electionTimeoutNanos / WAITS_PER_TIMEOUT;
        this.core = core;
    }

    void received(Transport.Inbound in, Role role, long nowNanos) {
        passRequestOf(in.from());
        if (held == null && isUnsure(role, nowNanos) && in.message() instanceof Message.VoteRequest request && request.preVote()) {
            held = in;
        } else {
            core.accept(in);
        }
    }

    /** Call this before the core learns of the loss. */
    void streamLost(ReplicaKey peer, Role role, long nowNanos) {
        passRequestOf(peer);
        if (held == null && role instanceof Role.Follower follower && follower.leader().matches(peer)) {
            untilNanos = nowNanos + waitNanos;
        }
    }

    boolean isHeld() {
        return held != null;
    }

    /** Passes the request on if the evidence has come or the wait is over. */
    void review(Role role, long nowNanos) {
        if (held != null && !isUnsure(role, nowNanos)) {
            passRequestOf(held.from());
        }
    }

    /** The latest time for the next {@link #review}. */
    long deadlineNanos() {
        return held == null ? Long.MAX_VALUE : untilNanos;
    }

    void discard() {
        if (held != null) {
            held.release();
            held = null;
        }
    }

    private boolean isUnsure(Role role, long nowNanos) {
        return nowNanos < untilNanos && role instanceof Role.Follower follower && follower.heardFromLeader();
    }

    private void passRequestOf(ReplicaKey peer) {
        Transport.Inbound request = held;
        if (request != null && request.from().matches(peer)) {
            held = null;
            core.accept(request);
        }
    }
}
