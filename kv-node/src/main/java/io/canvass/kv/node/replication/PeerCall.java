package io.canvass.kv.node.replication;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.canvass.raft.runtime.Host;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;

/** One request to a peer. It ends in a {@link PeerReply} within its timeout. Thread-safe. */
public final class PeerCall<T> {
    private final CompletableFuture<PeerReply<T>> reply = new CompletableFuture<>();
    private volatile Runnable cancel = () -> {};
    /** Whether gRPC created a stream. Without one, nothing was sent. */
    private volatile boolean streamCreated;

    private PeerCall() {}

    /**
     * Sends a request without blocking.
     *
     * @param channel may throw, for example for an unknown peer; the request then ends as not sent
     */
    public static <Q, T> PeerCall<T> start(Supplier<Channel> channel, MethodDescriptor<Q, T> method, Q request, Duration timeout) {
        PeerCall<T> started = new PeerCall<>();
        PeerCall<T>.Observer observer = started.new Observer();
        try {
            ClientCall<Q, T> call = channel.get().newCall(
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS).withStreamTracerFactory(observer));
            started.cancel = () -> call.cancel("The caller stopped waiting", null);
            ClientCalls.asyncUnaryCall(call, request, observer);
        } catch (RuntimeException e) {
            started.reply.complete(started.failed(Status.UNAVAILABLE.withDescription(Failures.messageOf(e)).withCause(e)));
        }
        return started;
    }

    /** Never fails. May complete on a gRPC thread, which must not be blocked. */
    public CompletableFuture<PeerReply<T>> reply() {
        return reply;
    }

    /** Blocks until the call ends. An interrupt cancels it. */
    public PeerReply<T> await() throws InterruptedException {
        try {
            return reply.get();
        } catch (InterruptedException e) {
            cancel.run();
            throw e;
        } catch (ExecutionException e) {
            throw new IllegalStateException("A peer call completed exceptionally", e);
        }
    }

    /** Like {@link #await}, but gives up early if there is no connection after this time. */
    public PeerReply<T> awaitIfConnectedWithin(Host host, Duration limit) throws InterruptedException {
        if (poll(host, limit.toNanos()).isPresent() || streamCreated) {
            return await();
        }
        // Cancel first: gRPC creates no stream afterwards, so the outcome is then certain.
        cancel.run();
        return failed(Status.UNAVAILABLE.withDescription("no connection within " + limit.toMillis() + " ms"));
    }

    private Optional<PeerReply<T>> poll(Host host, long nanos) throws InterruptedException {
        try {
            return Optional.of(host.get(reply, nanos));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (InterruptedException e) {
            cancel.run();
            throw e;
        } catch (ExecutionException e) {
            throw new IllegalStateException("A peer call completed exceptionally", e);
        }
    }

    private PeerReply<T> failed(Status status) {
        return streamCreated ? new PeerReply.Lost<>(status) : new PeerReply.NotSent<>(status);
    }

    private final class Observer extends ClientStreamTracer.Factory implements StreamObserver<T> {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transportAttributes, Metadata streamHeaders) {
                    streamCreated = true;
                }
            };
        }

        @Override
        public void onNext(T response) {
            reply.complete(new PeerReply.Answered<>(response));
        }

        @Override
        public void onError(Throwable failure) {
            reply.complete(failed(Status.fromThrowable(failure)));
        }

        @Override
        public void onCompleted() {
            reply.complete(new PeerReply.Lost<>("the call ended without a response"));
        }
    }
}
