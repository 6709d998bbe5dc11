package io.canvass.kv.node.replication;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.replication.WriteFates.Fate;
import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.kv.store.Formats;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.RaftException;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one write until its future completes. The write is retried only if it was definitely not applied: it enters
 * {@link HandedOver} before a leader can see it, and returns to {@link Waiting} only after a definite refusal, or when
 * {@link WriteFates} has proof from the log.
 *
 * <p>There is one exception. A write with an idempotency key is repeated once if its outcome is lost, because the state machine
 * applies it only once. Any failure after that has an unknown outcome.
 */
final class WriteAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(WriteAttempt.class);
    private static final String MAY_BE_APPLIED = "; the write may or may not be applied";
    private static final PeerReply<WriteResponse> NOT_AWAITED = new PeerReply.Lost<>("The answer is no longer needed");

    private final Context context;
    private final Bytes command;
    /** Captured here, because callbacks run on threads that have no request scope. */
    private final String requestId = RequestScope.current();
    private final String span;
    private final int requiredVersion;
    /** The parsed command, kept only if it may renew a lease. */
    private final Optional<Command> renewal;
    /** The parsed command, kept only if the leader may have to pass it to {@link VersionGate#marked}. */
    private final Optional<Command> markable;
    private final boolean hasIdempotencyKey;
    private final boolean needsSpace;
    private final Supplier<Optional<SpaceGuard.Shortage>> shortage;
    private final long timeoutNanos;
    private final long deadlineNanos;
    private int retries;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    /** Set by {@link #start} before the first attempt. */
    private Delays.Delayed deadline = Delays.Delayed.NONE;
    /** {@link LeaderChanges#count} before the latest attempt. */
    private volatile long leadersSeen;
    /** Why an earlier attempt may have been applied; empty if none can have been. */
    private volatile Optional<String> lostAttempt = Optional.empty();

    private final AtomicReference<Stage> stage =
            new AtomicReference<>(new Waiting(Reason.NO_QUORUM, "no leader was asked yet", ""));

    /**
     * The dependencies shared by all writes and reads on a node.
     *
     * @param heard see {@link ForwardProgress#heard}
     */
    record Context(
            String nodeId,
            RaftAccess raft,
            ForwardClient forwards,
            NodeGate gate,
            Delays delays,
            LeaderChanges leaders,
            LoggedRenewals loggedRenewals,
            Spans spans,
            WriteFates<Result> fates,
            LeaderPatience patience,
            LongConsumer heard) {
        /** Creates an instance without tracing. The caller must report the applied entries to {@link #fates}. */
        Context(
                String nodeId,
                RaftAccess raft,
                ForwardClient forwards,
                NodeGate gate,
                Delays delays,
                LoggedRenewals loggedRenewals) {
            this(nodeId, raft, forwards, gate, delays, new LeaderChanges(delays), loggedRenewals, Spans.OFF,
                    new WriteFates<>(1), new LeaderPatience(delays), _ -> {});
        }
    }

    /** Compared by identity. Each attempt has its own instance, so a late result cannot affect a newer attempt. */
    private sealed interface Stage {}

    /** No leader has the write. */
    private static final class Waiting implements Stage {
        private final Reason reason;
        private final String lastRefusal;
        private final String limit;

        /** @param reason the failure to report if the deadline passes in this stage */
        Waiting(Reason reason, String lastRefusal, String limit) {
            this.reason = reason;
            this.lastRefusal = lastRefusal;
            this.limit = limit;
        }

        String said(String waited) {
            return reason == Reason.NO_QUORUM ? "No leader accepted the write " + waited + ": " + lastRefusal : lastRefusal;
        }
    }

    /** A leader may have the write. */
    private static final class HandedOver implements Stage {
        private volatile Optional<ForwardCall> call = Optional.empty();
        private volatile Optional<WriteFates<Result>.Attempt> tagged = Optional.empty();

        boolean withdraw() {
            return call.map(ForwardCall::withdraw).orElse(false);
        }

        /** Stops waiting for the leader's answer and for the log. */
        void release() {
            tagged.ifPresent(attempt -> attempt.close());
            call.filter(open -> !open.result().isDone()).ifPresent(open -> {
                open.withdraw();
                open.end(NOT_AWAITED);
            });
        }
    }

    private static final class Done implements Stage {}

    private static final Done DONE = new Done();

    /** Creates a write that is exempt from the disk space check. */
    WriteAttempt(Context context, Command command, long timeoutNanos) {
        this(context, command, timeoutNanos, Optional::empty);
    }

    /** @param shortage why this node, as leader, would reject the write for lack of space */
    WriteAttempt(Context context, Command command, long timeoutNanos, Supplier<Optional<SpaceGuard.Shortage>> shortage) {
        this.context = context;
        this.shortage = shortage;
        this.span = context.spans().current();
        this.command = Bytes.wrap(command.toByteArray());
        this.requiredVersion = Formats.protocolOf(command);
        this.renewal = Optional.of(command).filter(context.loggedRenewals()::concern);
        this.markable = Optional.of(command).filter(VersionGate::mayMark);
        this.hasIdempotencyKey = command.hasIdempotency();
        this.needsSpace = SpaceGuard.grows(command);
        this.timeoutNanos = timeoutNanos;
        this.deadlineNanos = context.delays().nanoTime() + timeoutNanos;
    }

    /** Called once. */
    CompletableFuture<Result> start() {
        deadline = context.delays().after(deadlineNanos - context.delays().nanoTime(), this::timedOut);
        propose();
        return result;
    }

    private void propose() {
        if (!(stage.get() instanceof Waiting waiting)) {
            return;
        }
        if (context.gate().state() == NodeGate.State.DRAINING) {
            fail(waiting, Reason.DRAINING, "This node is stopping; the write was not started");
            return;
        }
        if (context.gate().isRemoved()) {
            fail(waiting, Reason.REMOVED, context.gate().whyRemoved());
            return;
        }
        leadersSeen = context.leaders().count();
        Leadership leadership = context.raft().leadership();
        Optional<VersionGate.Refusal> tooNew = VersionGate.refusal(requiredVersion, context.raft());
        if (tooNew.isPresent()) {
            if (tooNew.get().passing()) {
                again(waiting, Reason.UNSUPPORTED, tooNew.get().why());
            } else {
                fail(waiting, Reason.UNSUPPORTED, tooNew.get().why());
            }
            return;
        }
        Optional<SpaceGuard.Shortage> full = shortage.get();
        if (full.isPresent() && leadership.here()) {
            fail(waiting, full.get().reason(), "On this node " + full.get().why());
            return;
        }
        HandedOver handedOver = new HandedOver();
        if (!stage.compareAndSet(waiting, handedOver)) {
            return;
        }
        if (full.isPresent()) {
            // Skip the local replica: it could become the leader now and append a write that it must refuse.
            goToLeader(handedOver, leadership.leader(), leadership.epoch(), "this node is not the leader");
            return;
        }
        CompletableFuture<Applied<Result>> proposal = renewal
                .map(renewing -> context.loggedRenewals().during(renewing, this::proposeHere))
                .orElseGet(this::proposeHere);
        // An asynchronous result arrives on a replica thread, which must not be held up. A success is handled there, because
        // it only completes a future. A failure is passed to another thread.
        boolean immediate = proposal.isDone();
        // Each write on a follower fails here first, and whenComplete would build a stack trace for that.
        CompletableFuture<?> _ = proposal.handle((applied, failure) -> {
            if (failure == null) {
                succeed(handedOver, applied.result());
            } else if (immediate) {
                refused(handedOver, failure);
            } else {
                try (RequestScope _ = RequestScope.open(requestId)) {
                    context.delays().execute(() -> refused(handedOver, failure));
                }
            }
            return true;
        });
    }

    private CompletableFuture<Applied<Result>> proposeHere() {
        try {
            return context.raft().propose(markable.map(whole -> VersionGate.marked(whole, command)).orElse(command));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void refused(HandedOver handedOver, Throwable failure) {
        Throwable cause = Failures.causeOf(failure);
        if (cause instanceof RaftException.NotLeader notLeader) {
            goToLeader(handedOver, notLeader.leader(), notLeader.epoch(), Failures.messageOf(cause));
        } else if (cause instanceof RaftException.Stopped) {
            fail(handedOver, Failures.ofStopped(context.raft()), Failures.messageOf(cause));
        } else {
            answered(handedOver, Failures.responseTo(cause));
        }
    }

    private void goToLeader(HandedOver handedOver, ReplicaKey leader, long epoch, String why) {
        if (leader.isNone() || leader.nodeId().equals(context.nodeId())) {
            tryAgain(handedOver, why);
        } else if (stage.get() == handedOver) {
            forward(handedOver, leader.nodeId(), epoch);
        }
    }

    private void forward(HandedOver handedOver, String leader, long epoch) {
        LOG.debug("Forwarding the write to the leader {}", leader);
        context.patience().forwarding(epoch);
        WriteFates<Result>.Attempt attempt = context.fates().begin(epoch);
        handedOver.tagged = Optional.of(attempt);
        context.raft().reportWaiters();
        ByteString bytes = WriteTags.tagged(attempt.tag(), command);
        Spans.Work forward = context.spans().ask("forward", span).tag("kv.leader", leader);
        ForwardCall call = context.forwards().send(leader, bytes, epoch, deadlineNanos, forward.told());
        handedOver.call = Optional.of(call);
        context.leaders().forwarded(leadersSeen);
        CompletableFuture<?> _ = call.result().thenAccept(end -> {
            forward.end();
            try (RequestScope _ = RequestScope.open(requestId)) {
                forwarded(handedOver, attempt, epoch, end);
            }
        });
        CompletableFuture<?> _ = attempt.fate().thenAccept(fate -> {
            try (RequestScope _ = RequestScope.open(requestId)) {
                learned(handedOver, epoch, fate);
            }
        });
        // The deadline may have passed before there was anything to release.
        if (stage.get() != handedOver) {
            handedOver.release();
        }
    }

    private void forwarded(
            HandedOver handedOver, WriteFates<Result>.Attempt attempt, long epoch, PeerReply<WriteResponse> end) {
        switch (end) {
            case PeerReply.Answered<WriteResponse>(WriteResponse response) -> {
                context.heard().accept(epoch);
                leaderAnswered(handedOver, attempt, response);
            }
            case PeerReply.NotSent<WriteResponse> full when full.status().getCode() == Status.Code.RESOURCE_EXHAUSTED ->
                overloaded(handedOver, full.why(), full.limit());
            case PeerReply.NotSent<WriteResponse> notSent -> tryAgain(handedOver, notSent.why());
            case PeerReply.Lost<WriteResponse> _ -> attempt.answerLost();
        }
    }

    private void learned(HandedOver handedOver, long epoch, Fate<Result> fate) {
        switch (fate) {
            case Fate.Applied<Result>(Result own) when own.getRevision() == KvStore.OUTCOME_UNKNOWN.getRevision() ->
                fail(handedOver, Reason.OUTCOME_UNKNOWN,
                        "Applying the command failed because of a fault in Canvass. This node's log has the cause; please report it");
            case Fate.Applied<Result>(Result own) -> {
                context.heard().accept(epoch);
                succeed(handedOver, own);
            }
            case Fate.NeverApplied<Result> _ -> tryAgain(handedOver, "the leader of epoch " + epoch + " did not commit it");
            case Fate.Unknown<Result> _ -> lost(handedOver, "The leader did not answer, and a snapshot replaced this node's log");
        }
    }

    /**
     * Passes a success on to {@link WriteFates}. Retries after a refusal that may end when the leader recovers or hands
     * over.
     */
    private void leaderAnswered(HandedOver handedOver, WriteFates<Result>.Attempt attempt, WriteResponse response) {
        switch (response.getRefusal()) {
            case OUTCOME_UNKNOWN, UNRECOGNIZED -> attempt.answerLost();
            case OVERLOADED -> overloaded(handedOver, response.getDetail(), response.getLimit());
            case QUOTA_EXCEEDED -> {
                // If this node is short of space too, the fault is not the leader's alone.
                if (!response.getReadOnly() && shortage.get().isEmpty() && context.patience().waitsForSpace() && hasTimeToWait()) {
                    again(handedOver, Reason.QUOTA_EXCEEDED, response.getDetail());
                } else {
                    answered(handedOver, response);
                }
            }
            case NONE -> parse(handedOver, response, attempt::answered);
            case NOT_LEADER, STOPPING, SUPERSEDED, INVALID, TOO_NEW, VERSIONS_UNKNOWN -> answered(handedOver, response);
        }
    }

    private void overloaded(HandedOver handedOver, String why, String limit) {
        if (context.patience().waitsForQueue() && hasTimeToWait()) {
            again(handedOver, new Waiting(Reason.OVERLOADED, why, limit));
        } else {
            fail(handedOver, new ReplicationException(Reason.OVERLOADED, why, limit));
        }
    }

    /** A refusal is better than the unknown outcome of an attempt that the deadline cuts off. */
    private boolean hasTimeToWait() {
        return deadlineNanos - context.delays().nanoTime() > timeoutNanos / 5;
    }

    private void lost(HandedOver handedOver, String why) {
        if (stage.get() != handedOver) {
            return;
        }
        if (hasIdempotencyKey && lostAttempt.isEmpty()) {
            lostAttempt = Optional.of(why);
            again(handedOver, Reason.NO_QUORUM, why);
        } else {
            fail(handedOver, Reason.OUTCOME_UNKNOWN, why + MAY_BE_APPLIED);
        }
    }

    private void answered(HandedOver handedOver, WriteResponse response) {
        Failures.Action action = Failures.actionFor(response);
        if (action.retries()) {
            again(handedOver, action.reason(), response.getDetail());
        } else {
            fail(handedOver, new ReplicationException(action.reason(), response.getDetail(), response.getLimit()));
        }
    }

    private void parse(HandedOver handedOver, WriteResponse response, Consumer<Result> then) {
        try {
            then.accept(Result.parseFrom(response.getResult()));
        } catch (InvalidProtocolBufferException e) {
            fail(handedOver, Reason.OUTCOME_UNKNOWN, "The write was applied, but the leader's answer cannot be read: " + Failures.messageOf(e));
        }
    }

    /** Call this only if the write was definitely not applied. */
    private void tryAgain(HandedOver handedOver, String why) {
        again(handedOver, Reason.NO_QUORUM, why);
    }

    private void again(Stage expected, Reason reason, String why) {
        again(expected, new Waiting(reason, why, ""));
    }

    private void again(Stage expected, Waiting next) {
        if (leave(expected, next)) {
            LOG.debug("Retrying the write: {}", next.lastRefusal);
            context.leaders().retry(leadersSeen, retries++, this::propose);
        }
    }

    private boolean leave(Stage expected, Stage next) {
        boolean left = stage.compareAndSet(expected, next);
        if (left && expected instanceof HandedOver handedOver) {
            handedOver.release();
        }
        return left;
    }

    private void timedOut() {
        String waited = "within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms";
        boolean ended = false;
        while (!ended) {
            Stage now = stage.get();
            ended = switch (now) {
                case Waiting waiting ->
                    fail(waiting, new ReplicationException(waiting.reason, waiting.said(waited), waiting.limit));
                case HandedOver handedOver when handedOver.withdraw() ->
                    fail(handedOver, Reason.NO_QUORUM, "The leader could not be reached " + waited + "; the write was not sent");
                case HandedOver handedOver ->
                    fail(
                            handedOver,
                            Reason.OUTCOME_UNKNOWN,
                            "The write was not confirmed " + waited + "; it may or may not be applied");
                case Done _ -> true;
            };
        }
    }

    private void succeed(HandedOver handedOver, Result answer) {
        if (lostAttempt.isPresent() && answer.hasRefused() && !answer.getReplayed()) {
            // Some refusals, such as a lost right, are not stored under the key and so say nothing about the first attempt.
            fail(handedOver, Reason.OUTCOME_UNKNOWN, answer.getRefused().getDetail());
        } else if (leave(handedOver, DONE)) {
            if (handedOver.tagged.isPresent()) {
                context.patience().applied();
                if (needsSpace) {
                    context.patience().hasSpace();
                }
            }
            deadline.cancel();
            result.complete(answer);
        }
    }

    private boolean fail(Stage expected, Reason reason, String message) {
        return fail(expected, new ReplicationException(reason, message));
    }

    private boolean fail(Stage expected, ReplicationException failure) {
        boolean first = leave(expected, DONE);
        if (first) {
            deadline.cancel();
            result.completeExceptionally(lostAttempt
                    .map(why -> new ReplicationException(
                            Reason.OUTCOME_UNKNOWN, why + MAY_BE_APPLIED + ". A second attempt failed: " + failure.getMessage()))
                    .orElse(failure));
        }
        return first;
    }
}
