package io.canvass.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits for the results of asynchronous calls. */
final class Results {
    private Results() {}

    /** @throws CanvassException if the call failed, or the thread was interrupted */
    static <T> T await(CompletableFuture<T> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            CanvassException reason = reason(e);
            // The caller's stack trace is more useful than the client thread's.
            reason.setStackTrace(new Throwable().getStackTrace());
            throw reason;
        } catch (InterruptedException e) {
            result.cancel(true);
            Thread.currentThread().interrupt();
            throw new CanvassException(
                    "interrupted", "The thread was interrupted while it waited for the result", CanvassException.Outcome.UNKNOWN, e);
        }
    }

    /** Like {@link #await(CompletableFuture)}, but a thread that is already interrupted does not start the call. */
    static <T> T await(Supplier<CompletableFuture<T>> call) {
        if (Thread.currentThread().isInterrupted()) {
            throw new CanvassException(
                    "interrupted", "The thread was interrupted before the call", CanvassException.Outcome.NOT_APPLIED, new InterruptedException());
        }
        return await(call.get());
    }

    /** @param dispose cleans up a result that the caller will not receive because it was interrupted */
    static <T> T await(CompletableFuture<T> result, Consumer<T> dispose) {
        try {
            return await(result);
        } catch (CanvassException e) {
            CompletableFuture<?> unused = result.thenAccept(dispose);
            throw e;
        }
    }

    /** Like {@link #await(CompletableFuture)}, but an interrupt only sets the thread's flag. */
    static <T> T awaitUninterruptibly(CompletableFuture<T> result) {
        result.handle((value, failure) -> true).join();
        boolean interrupted = Thread.interrupted();
        try {
            return result.isCompletedExceptionally() ? await(result) : result.join();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The result is empty if the call fails with the given type. */
    static <T> CompletableFuture<Optional<T>> optional(CompletableFuture<T> result, String missing) {
        return result.thenApply(Optional::of).exceptionally(failure -> {
            CanvassException unused = expect(failure, missing);
            return Optional.empty();
        });
    }

    /** Returns the failure if it has the given type, and throws it otherwise. */
    static CanvassException expect(Throwable failure, String type) {
        CanvassException reason = reason(failure);
        if (!reason.type().equals(type)) {
            throw reason;
        }
        return reason;
    }

    static CanvassException reason(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof CanvassException reason
                ? reason
                : new CanvassException(
                        "client-error", "The response could not be used: " + cause + "." + Hints.NODES, CanvassException.Outcome.UNKNOWN, cause);
    }
}
