package io.canvass.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/** The result of a call. Cancelling a future that was derived from it cancels it too, as with the JDK's HTTP client. */
final class CallFuture<T> extends CompletableFuture<T> {
    /** The future that this one waits for. */
    private volatile @Nullable CompletableFuture<?> source;

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        CallFuture<U> derived = new CallFuture<>();
        derived.source = isDone() ? null : this;
        return derived;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        // This future comes first: the source's cancellation would complete it with a failure instead.
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        if (cancelled) {
            cancelSource();
        }
        return cancelled;
    }

    private void cancelSource() {
        CompletableFuture<?> awaited = source;
        if (awaited != null) {
            awaited.cancel(true);
        }
    }

    /** If the function starts another call, cancelling the result cancels that call. */
    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> next) {
        CompletableFuture<CallFuture<?>> started = new CompletableFuture<>();
        CompletableFuture<U> composed = super.thenCompose(value -> {
            CompletionStage<U> stage = next.apply(value);
            if (stage instanceof CallFuture<U> call) {
                started.complete(call);
            }
            return stage;
        });
        CompletableFuture<?> unused = composed.whenComplete((value, failure) -> {
            if (composed.isCancelled()) {
                CompletableFuture<?> unusedToo = started.thenAccept(call -> call.cancel(true));
            }
        });
        return composed;
    }

    /** Cancelling the copy has no effect on the call. */
    @Override
    public CompletableFuture<T> copy() {
        CompletableFuture<T> copy = super.copy();
        if (copy instanceof CallFuture<T> derived) {
            derived.source = null;
        }
        return copy;
    }
}
