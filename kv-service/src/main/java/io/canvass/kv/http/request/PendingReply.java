package io.canvass.kv.http.request;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * A request that has been started but not answered. A request thread simply runs {@code finish}. An event loop waits for
 * {@code ready} first, so that it does not block.
 *
 * @param ready completes when the cluster has answered or failed
 * @param inMemory whether {@code finish} can run without disk access; evaluated after {@code ready} completes
 * @param finish writes the response; must run exactly once
 */
public record PendingReply(CompletableFuture<?> ready, BooleanSupplier inMemory, Step finish) {
    /**
     * The attribute of a request that begins on an event loop: an {@code Executor} for any thread. The loop runs its
     * tasks after it has begun the requests of a turn.
     */
    public static final String LOOP = "io.canvass.kv.loop";

    private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    /** For a request whose response is already written. */
    public static final PendingReply DONE = after(NOW, () -> {});

    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** A handler in two stages. For a request without a query, {@link #begin} must not wait for the cluster or the disk. */
    public interface Handler extends Endpoint.Handler {
        PendingReply begin(HttpServletRequest request, HttpServletResponse response) throws IOException;

        @Override
        default void handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
            begin(request, response).finish().run();
        }
    }

    /** Creates a reply that can be written without disk access once the cluster has answered. */
    public static PendingReply after(CompletableFuture<?> ready, Step finish) {
        return new PendingReply(ready, () -> true, finish);
    }

    /** Creates a reply that may block, and so must not be written on an event loop. */
    public static PendingReply blocking(Step finish) {
        return new PendingReply(NOW, () -> false, finish);
    }
}
