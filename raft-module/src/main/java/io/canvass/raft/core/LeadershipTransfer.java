package io.canvass.raft.core;

import java.util.List;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to another voter (Raft dissertation, section 3.10). The leader stops accepting proposals, waits
 * until the target has the whole log, and asks it to campaign. It remains leader until the target accepts. If the
 * deadline passes first, it accepts proposals again. Owned by {@link Replication}.
 */
final class LeadershipTransfer {
    private record UnderWay(long requestId, String target, long deadlineNanos, boolean ordered) {}

    private final ReplicaState state;
    private final LeaderState leader;
    private @Nullable UnderWay now;
    /** Never reset, because a delayed or duplicated transfer request can still take effect. */
    private boolean everOrdered;

    LeadershipTransfer(ReplicaState state, LeaderState leader) {
        this.state = state;
        this.leader = leader;
    }

    boolean isUnderWay() {
        return now != null;
    }

    /**
     * Whether this leader has ever asked a voter to campaign. Vote requests for a transfer bypass the leader lease, and
     * the transfer request may arrive at any later time. The lease is therefore unsafe for the rest of the epoch.
     */
    boolean hasOrdered() {
        return everOrdered;
    }

    long deadlineNanos() {
        return now == null ? Outcome.NEVER : now.deadlineNanos();
    }

    void ask(Input.TransferTo asked) {
        boolean unnamed = asked.target().isNone();
        Optional<Progress> named = leader.peers().stream()
                .filter(peer -> peer.isVoter() && (unnamed || peer.key().matches(asked.target())))
                .findFirst();
        // Wait for an explicit target even if it seems down. The caller may know that it is coming back.
        Optional<Progress> target = unnamed ? bestSuccessor() : named;
        if (named.isEmpty()) {
            refuse(asked, Effect.Result.TransferFailed.Why.NO_SUCH_VOTER);
        } else if (isUnderWay() || state.log.configurationIndex() > state.log.commitIndex()) {
            refuse(asked, Effect.Result.TransferFailed.Why.BUSY);
        } else if (target.isEmpty()) {
            refuse(asked, Effect.Result.TransferFailed.Why.NO_VOTER_ANSWERS);
        } else {
            begin(asked.requestId(), target.get(), asked.timeoutNanos());
        }
    }

    /** The best successor among the voters that have responded recently. */
    private Optional<Progress> bestSuccessor() {
        long timeoutAgo = state.now() - state.config.electionTimeoutNanos();
        return leader.successors(List.of()).stream().filter(peer -> peer.hasAnsweredSince(timeoutAgo)).findFirst();
    }

    private void refuse(Input.TransferTo asked, Effect.Result.TransferFailed.Why why) {
        state.emit(new Effect.Complete(asked.requestId(), new Effect.Result.TransferFailed(why)));
    }

    private void begin(long requestId, Progress target, long timeoutNanos) {
        now = new UnderWay(requestId, target.key().nodeId(), state.now() + timeoutNanos, false);
        review(target);
    }

    boolean isTo(Progress peer) {
        return now != null && now.target().equals(peer.key().nodeId());
    }

    /** Asks the target to campaign once it has the whole log. */
    void review(Progress target) {
        UnderWay handover = now;
        if (handover != null && !handover.ordered() && target.match() == state.log.lastIndex()) {
            now = new UnderWay(handover.requestId(), handover.target(), handover.deadlineNanos(), true);
            everOrdered = true;
            Message order = new Message.TransferRequest(
                    state.config.clusterId(), target.key(), state.epoch(), state.log.lastIndex());
            state.sendNow(target.key(), Lane.CONTROL, order);
        }
    }

    /** Returns true if the target campaigns with this leader's whole log, and so deserves its vote. */
    boolean onResponse(ReplicaKey from, Message.TransferResponse response) {
        Progress target = leader.peer(from);
        if (target == null || !isTo(target)) {
            return false;
        }
        if (!response.accepted()) {
            fail(Effect.Result.TransferFailed.Why.REFUSED);
            return false;
        }
        // The response may belong to an earlier transfer, after which the log has grown.
        return target.key().equals(from) && target.match() == state.log.lastIndex();
    }

    void onPaused(long nanos) {
        if (now != null) {
            now = new UnderWay(now.requestId(), now.target(), now.deadlineNanos() + nanos, now.ordered());
        }
    }

    void onTime() {
        if (now != null && state.now() >= now.deadlineNanos()) {
            fail(Effect.Result.TransferFailed.Why.TIMED_OUT);
        }
    }

    /** Called when the target is no longer a voter. */
    void cancel() {
        if (now != null) {
            fail(Effect.Result.TransferFailed.Why.REFUSED);
        }
    }

    private void fail(Effect.Result.TransferFailed.Why why) {
        UnderWay handover = now;
        now = null;
        if (handover != null) {
            state.emit(new Effect.Complete(handover.requestId(), new Effect.Result.TransferFailed(why)));
        }
    }

    /** Called when leadership ends, for any reason. */
    void end() {
        UnderWay handover = now;
        now = null;
        if (handover != null) {
            state.emit(new Effect.Complete(handover.requestId(), new Effect.Result.LeadershipLeft(handover.ordered())));
        }
    }
}
