package io.canvass.kv.node.service;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Work that has been started.
 *
 * @param done completes when {@link #get} will not wait
 */
public record Pending<T>(CompletableFuture<?> done, Supplier<T> result) {
    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    public static <T> Pending<T> of(T result) {
        return new Pending<>(NOW, () -> result);
    }

    /**
     * Waits for the result. Call it once.
     *
     * @throws Refusal if the work failed
     */
    public T get() {
        return result.get();
    }

    /** Returns the future's result, or throws its exception unwrapped. The future must have a deadline of its own. */
    public static <T> T join(CompletableFuture<T> future) throws InterruptedException {
        try {
            Optional<Admitted> request = Admitted.current();
            Runnable resume = request.filter(_ -> !future.isDone()).map(Admitted::stepAside).orElse(() -> {});
            try {
                return future.get();
            } finally {
                resume.run();
                // The time that the cluster took must not make the client look stalled.
                request.ifPresent(Admitted::madeProgress);
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException("A request failed", e);
            }
        }
    }
}
