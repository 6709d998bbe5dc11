package io.canvass.kv.http.request;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Waiting;
import jakarta.servlet.http.HttpServletRequest;

/**
 * Lets a handler wait without a thread. The handler names what comes next and returns. The dispatcher then parks the
 * request, and later runs the next step like a handler.
 */
public final class Parking {
    private static final String NEXT = Parking.class.getName();

    private Parking() {}

    /** Continues a request with a result. */
    @FunctionalInterface
    public interface Then<T> {
        void accept(T result) throws IOException;
    }

    /** Whether the request asks for a stream or a wait. */
    public static boolean isAskedFor(HttpServletRequest request) {
        String query = Objects.requireNonNullElse(request.getQueryString(), "");
        return request.getRequestURI().endsWith("/watch")
                || query.contains("wait=")
                || query.contains("min-revision=")
                || RequestHeaders.preferences(request, "wait").findAny().isPresent();
    }

    /** Continues with the result, at once if it is ready. This must be the handler's last statement. */
    public static <T> void after(HttpServletRequest request, Pending<T> pending, Then<T> then) throws IOException {
        if (pending.done().isDone()) {
            then.accept(pending.get());
        } else {
            until(request, pending.done(), () -> then.accept(pending.get()));
        }
    }

    /** Runs all steps of a waiting request, and then {@code end}. This must be the handler's last statement. */
    public static void drive(HttpServletRequest request, Waiting waiting, PendingReply.Step end) throws IOException {
        Optional<CompletableFuture<?>> due = waiting.advance();
        if (due.isPresent()) {
            until(request, due.get(), () -> drive(request, waiting, end));
        } else {
            end.run();
        }
    }

    private static void until(HttpServletRequest request, CompletableFuture<?> ready, PendingReply.Step next) {
        request.setAttribute(NEXT, new PendingReply(ready, () -> false, next));
    }

    /** Returns and forgets what the last step asked to wait for. Empty if the request is over. */
    public static Optional<PendingReply> take(HttpServletRequest request) {
        if (!(request.getAttribute(NEXT) instanceof PendingReply next)) {
            return Optional.empty();
        }
        request.removeAttribute(NEXT);
        return Optional.of(next);
    }
}
