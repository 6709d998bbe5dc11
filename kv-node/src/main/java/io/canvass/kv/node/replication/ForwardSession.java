package io.canvass.kv.node.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.canvass.kv.node.support.logging.RequestScope;
import io.canvass.kv.node.support.tracing.Spans;
import io.canvass.kv.store.Formats;
import io.canvass.kv.store.model.Commands;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.WriteRequest;
import io.canvass.proto.kv.v1.WriteResponse;
import io.canvass.proto.kv.v1.WriteResponse.Refusal;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.runtime.RaftException;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One incoming stream of forwarded writes. It limits the number of unanswered requests, and reads further requests only
 * while the peer is reading its responses.
 */
final class ForwardSession implements StreamObserver<WriteRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardSession.class);

    private final ServiceGate<RaftAccess> gate;
    private final SpaceGuard space;
    private final ServerCallStreamObserver<WriteResponse> responses;
    private final LoggedRenewals loggedRenewals;
    private final Spans spans;
    private final Results results;
    private final Fences fences;
    private final Executor readers;
    private final Delays delays;

    // Only this executor's tasks use the fields below and the response observer. Unlike a lock, it never makes the peer
    // port's thread wait.
    private final Executor serial = new SynchronizationContext((_, bug) -> LOG.error("Answering a forwarded write failed", bug));
    private int unanswered;
    private int owedRequests;
    /** Memory reserved for responses that the peer may not have read yet. */
    private final List<MemoryBudget.Hold> unread = new ArrayList<>();
    private boolean peerIsDone;
    private boolean closed;

    /** Reserves memory for a command's result, or returns empty if there is not enough. */
    interface Results {
        Results UNLIMITED = _ -> Optional.of(MemoryBudget.NOTHING);

        Optional<MemoryBudget.Hold> reserve(Command command);
    }

    ForwardSession(
            ServiceGate<RaftAccess> gate,
            ServerCallStreamObserver<WriteResponse> responses,
            int maxInFlight,
            SpaceGuard space,
            LoggedRenewals loggedRenewals,
            Spans spans,
            Results results,
            Fences fences,
            Executor readers,
            Delays delays) {
        this.delays = delays;
        this.fences = fences;
        this.readers = readers;
        this.gate = gate;
        this.results = results;
        this.loggedRenewals = loggedRenewals;
        this.spans = spans;
        this.space = space;
        this.responses = responses;
        responses.disableAutoRequest();
        responses.setOnCancelHandler(this::close);
        responses.setOnReadyHandler(this::requestMore);
        responses.request(maxInFlight);
    }

    @Override
    public void onNext(WriteRequest request) {
        serial.execute(() -> unanswered++);
        try (RequestScope _ = RequestScope.openIfSound(request.getRequestId())) {
            take(request, spans.serve("forwarded write", request.getTraceparent()));
        }
    }

    private void take(WriteRequest request, Spans.Work work) {
        Optional<RaftAccess> raft = gate.admit(
                request.getClusterId(),
                why -> ended(refused(request, Refusal.STOPPING, why), work, MemoryBudget.NOTHING),
                why -> ended(refused(request, Refusal.INVALID, why), work, MemoryBudget.NOTHING));
        if (raft.isEmpty()) {
            return;
        }
        Bytes bytes = Bytes.wrap(request.getCommand().toByteArray());
        Command command;
        try {
            // Parse as strictly as the state machine, because an invalid entry would halt every replica.
            command = Commands.parse(bytes);
        } catch (IllegalArgumentException e) {
            ended(refused(request, Refusal.TOO_NEW, "The leader's version cannot apply the write: " + Failures.messageOf(e)),
                    work, MemoryBudget.NOTHING);
            return;
        }
        Leadership leadership = raft.get().leadership();
        if (command.hasTag() && !WriteTags.of(bytes).equals(Optional.of(command.getTag()))) {
            ended(refused(request, Refusal.INVALID, "The command does not begin with its tag"), work, MemoryBudget.NOTHING);
        } else if (command.hasTag() && !(leadership.here() && leadership.epoch() == request.getEpoch())) {
            // Before the other checks, because the disk of a former leader no longer matters.
            ended(failed(request, new RaftException.NotLeader(leadership.leader(), leadership.epoch())), work, MemoryBudget.NOTHING);
        } else if (needsDisk(command)) {
            // Switch to another thread: gRPC's thread also carries heartbeats, and the disk may hang.
            long deadlineNanos = delays.nanoTime() + timeoutNanos(request);
            readers.execute(RequestScope.carried(() -> {
                if (delays.nanoTime() - deadlineNanos < 0) {
                    admit(raft.get(), request, command, bytes, work);
                } else {
                    ended(refused(request, Refusal.SUPERSEDED, "The leader's disk was too slow"), work, MemoryBudget.NOTHING);
                }
            }));
        } else {
            admit(raft.get(), request, command, bytes, work);
        }
    }

    /** Whether proposing this command needs a store read first, to estimate its result size. */
    private static boolean needsDisk(Command command) {
        return command.hasTxn()
                || command.hasAdd()
                || command.hasLockAcquire()
                || command.getPut().getReturnPrevious()
                || command.getDeleteRange().getReturnPrevious()
                || command.getDelete().getReturnPrevious();
    }

    private void admit(RaftAccess raft, WriteRequest request, Command command, Bytes bytes, Spans.Work work) {
        Optional<WriteResponse> refused;
        Optional<MemoryBudget.Hold> hold;
        try {
            refused = refusal(raft, request, command);
            hold = refused.isPresent() ? Optional.empty() : results.reserve(command);
        } catch (RuntimeException e) {
            ended(failed(request, e), work, MemoryBudget.NOTHING);
            return;
        }
        if (refused.isPresent()) {
            ended(refused.get(), work, MemoryBudget.NOTHING);
            return;
        }
        LOG.debug("Received a forwarded write ({})", command.getKindCase());
        propose(raft, request, command, bytes, work, hold);
    }

    @Override
    public void onError(Throwable failure) {
        close();
    }

    @Override
    public void onCompleted() {
        serial.execute(() -> peerIsDone = true);
        completeIfDone();
    }

    /** @param hold empty if there is no memory to send the result; the follower then takes it from its own log */
    private void propose(
            RaftAccess access,
            WriteRequest request,
            Command command,
            Bytes bytes,
            Spans.Work work,
            Optional<MemoryBudget.Hold> hold) {
        CompletableFuture<Applied<Result>> proposal = loggedRenewals.concern(command)
                ? loggedRenewals.during(command, () -> proposed(access, request.getEpoch(), command, bytes))
                : proposed(access, request.getEpoch(), command, VersionGate.marked(command, bytes));
        // Apply the client's deadline to a copy of the future. Only the replica may complete the original.
        CompletableFuture<Applied<Result>> timed = proposal.copy();
        // Unlike orTimeout, this wakes no timer thread for each write.
        Delays.Delayed deadline = delays.after(timeoutNanos(request), () -> timed.completeExceptionally(new TimeoutException()));
        CompletableFuture<?> _ = timed.whenComplete((applied, failure) -> {
            deadline.cancel();
            // Runs on the apply thread or the timeout thread.
            try (RequestScope _ = RequestScope.openIfSound(request.getRequestId())) {
                WriteResponse response = failure != null ? failed(request, Failures.causeOf(failure))
                        : hold.isPresent() ? applied(request, applied)
                        : refused(request, Refusal.OUTCOME_UNKNOWN, "The leader has no memory left to send the result");
                ended(response, work, hold.orElse(MemoryBudget.NOTHING));
            }
        });
    }

    private static long timeoutNanos(WriteRequest request) {
        return TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getTimeoutMillis()));
    }

    private void ended(WriteResponse response, Spans.Work work, MemoryBudget.Hold hold) {
        if (response.getRefusal() != Refusal.NONE) {
            work.fail(response.getRefusal().name());
            LOG.debug("Forwarded write failed with {}: {}", response.getRefusal(), response.getDetail());
        }
        work.end();
        answer(response, hold);
    }

    private CompletableFuture<Applied<Result>> proposed(RaftAccess access, long epoch, Command command, Bytes bytes) {
        try {
            return command.hasTag()
                    ? fences.propose(command.getTag(), epoch, () -> access.proposeInEpoch(bytes, epoch))
                    : access.propose(bytes);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Optional<WriteResponse> refusal(RaftAccess raft, WriteRequest request, Command command) {
        return VersionGate.refusal(Formats.protocolOf(command), raft)
                .map(tooNew ->
                        refused(request, tooNew.passing() ? Refusal.VERSIONS_UNKNOWN : Refusal.TOO_NEW, tooNew.why()))
                .or(() -> space.refusalOf(command)
                        .map(shortage -> refused(request, Refusal.QUOTA_EXCEEDED, "On the leader " + shortage.why())
                                .toBuilder()
                                .setReadOnly(shortage.ofVoters())
                                .build()));
    }

    private static WriteResponse applied(WriteRequest request, Applied<Result> applied) {
        return WriteResponse.newBuilder()
                .setId(request.getId())
                .setResult(applied.result().toByteString())
                .setIndex(applied.index())
                .setEpoch(applied.epoch())
                .build();
    }

    private static WriteResponse failed(WriteRequest request, Throwable failure) {
        return Failures.responseTo(failure).toBuilder().setId(request.getId()).build();
    }

    private static WriteResponse refused(WriteRequest request, Refusal refusal, String detail) {
        return WriteResponse.newBuilder()
                .setId(request.getId())
                .setRefusal(refusal)
                .setDetail(detail)
                .build();
    }

    private void answer(WriteResponse response, MemoryBudget.Hold hold) {
        serial.execute(() -> {
            unanswered--;
            owedRequests++;
            unread.add(hold);
            if (!closed) {
                responses.onNext(response);
            }
        });
        requestMore();
        completeIfDone();
    }

    /** Requests one new message for each response sent, but only if the peer is reading its responses. */
    private void requestMore() {
        serial.execute(() -> {
            if (closed || responses.isReady()) {
                unread.forEach(MemoryBudget.Hold::close);
                unread.clear();
            }
            if (!closed && owedRequests > 0 && responses.isReady()) {
                responses.request(owedRequests);
                owedRequests = 0;
            }
        });
    }

    private void completeIfDone() {
        serial.execute(() -> {
            if (!closed && peerIsDone && unanswered == 0) {
                closed = true;
                responses.onCompleted();
            }
        });
    }

    private void close() {
        serial.execute(() -> closed = true);
        requestMore();
    }
}
