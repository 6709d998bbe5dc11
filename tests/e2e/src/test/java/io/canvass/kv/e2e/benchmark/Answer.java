package io.canvass.kv.e2e.benchmark;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Receives the one response of a gRPC call. */
final class Answer<T> implements StreamObserver<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private @Nullable T response;

    private Answer() {}

    static <Q, T> CompletableFuture<T> of(BiConsumer<Q, StreamObserver<T>> method, Q request) {
        Answer<T> answer = new Answer<>();
        method.accept(request, answer);
        return answer.future;
    }

    /** Waits for calls that prepare or clean up a run. */
    static <T> List<T> awaitAll(Stream<CompletableFuture<T>> calls) {
        List<CompletableFuture<T>> started = calls.map(call -> call.orTimeout(30, TimeUnit.SECONDS)).toList();
        return started.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public void onNext(T value) {
        response = value;
    }

    @Override
    public void onError(Throwable error) {
        future.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
        if (response == null) {
            future.completeExceptionally(new AssertionError("A call ended without a response"));
        } else {
            future.complete(response);
        }
    }
}
