package io.canvass.kv.etcd.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.etcd.call.Headers;
import io.canvass.kv.node.service.Renewals;
import io.canvass.kv.node.service.Renewals.Renewed;
import io.canvass.proto.etcd.LeaseKeepAliveRequest;
import io.canvass.proto.etcd.LeaseKeepAliveResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * One stream of keep-alives. It reads ahead, so that the renewals of one client can share a batch, and answers in the
 * order of the requests. It asks for a further request only when it has sent an answer, which bounds the memory of a client
 * that does not read. Thread-safe.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    static final int READ_AHEAD = Math.min(Renewals.PER_BATCH, 1000);

    private final Calls.Stream<LeaseKeepAliveResponse> stream;
    private final Function<List<Long>, List<CompletableFuture<Renewed>>> renew;
    private final Headers headers;
    private final Function<Throwable, Status> statusOf;

    // Guarded by this.
    private List<Long> arrived = new ArrayList<>();
    private boolean halfClosed;
    private boolean stepQueued;

    /** Used only by steps. */
    private final Deque<Started> started = new ArrayDeque<>();

    /** The highest that was answered, because renewals can complete out of order. Used only by steps. */
    private long revision;

    private record Started(long lease, CompletableFuture<Renewed> answer) {}

    KeepAliveStream(
            Calls.Stream<LeaseKeepAliveResponse> stream,
            Function<List<Long>, List<CompletableFuture<Renewed>>> renew,
            Headers headers,
            Function<Throwable, Status> statusOf) {
        this.stream = stream;
        this.renew = renew;
        this.headers = headers;
        this.statusOf = statusOf;
    }

    KeepAliveStream start() {
        stream.onReady(this::wake);
        stream.request(READ_AHEAD);
        return this;
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        synchronized (this) {
            arrived.add(request.getID());
        }
        wake();
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            halfClosed = true;
        }
        wake();
    }

    /** The stream ends by itself. */
    @Override
    public void onError(Throwable failure) {}

    private void wake() {
        synchronized (this) {
            if (stepQueued) {
                return;
            }
            stepQueued = true;
        }
        stream.executeQuick(this::step);
    }

    private void step() {
        List<Long> leases;
        boolean last;
        synchronized (this) {
            stepQueued = false;
            leases = arrived;
            arrived = new ArrayList<>();
            last = halfClosed;
        }
        if (!leases.isEmpty()) {
            List<CompletableFuture<Renewed>> answers = renew.apply(leases);
            for (int i = 0; i < leases.size(); i++) {
                started.add(new Started(leases.get(i), answers.get(i)));
                CompletableFuture<?> _ = answers.get(i).whenComplete((_, _) -> wake());
            }
        }
        sendAnswers();
        if (last && started.isEmpty()) {
            stream.end(Status.OK);
        }
    }

    private void sendAnswers() {
        int sent = 0;
        while (!started.isEmpty() && started.getFirst().answer().isDone() && stream.isReady()) {
            Started next = started.getFirst();
            if (next.answer().isCompletedExceptionally()) {
                stream.end(statusOf.apply(next.answer().exceptionNow()));
                return;
            }
            Renewed renewed = started.remove().answer().resultNow();
            revision = Math.max(revision, renewed.revision());
            stream.send(LeaseKeepAliveResponse.newBuilder()
                    .setHeader(renewed.revision() == 0 ? headers.now() : headers.at(revision))
                    .setID(next.lease())
                    .setTTL(EtcdLeases.ttlSeconds(renewed.ttlMillis()))
                    .build());
            sent++;
        }
        if (sent > 0) {
            stream.request(sent);
        }
    }
}
