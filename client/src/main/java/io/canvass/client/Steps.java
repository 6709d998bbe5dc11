package io.canvass.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** A call that consists of several requests, one after the other, to one cluster. Each request has the client's whole timeout. */
// Callbacks complete the result, so their own futures are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class Steps<T> {
    private final Calls calls;
    private final Function<Reply, Optional<Request>> next;
    private final Supplier<T> outcome;
    private final CompletableFuture<T> result = new CallFuture<>();
    private volatile CompletableFuture<?> current = result;

    private Steps(Calls calls, Function<Reply, Optional<Request>> next, Supplier<T> outcome) {
        this.calls = calls;
        this.next = next;
        this.outcome = outcome;
    }

    /**
     * @param next takes in a reply, and returns the next request if there is one
     * @param outcome supplies the result after the last reply
     */
    static <T> CompletableFuture<T> run(Calls calls, Request first, Function<Reply, Optional<Request>> next, Supplier<T> outcome) {
        Steps<T> steps = new Steps<>(calls, next, outcome);
        steps.send(first, 0);
        steps.result.whenComplete((value, failure) -> steps.current.cancel(true));
        return steps.result;
    }

    private void send(Request request, int earlier) {
        CompletableFuture<Reply> sent = calls.send(request);
        current = sent;
        if (result.isDone()) {
            sent.cancel(true);
        }
        sent.thenAcceptAsync(reply -> replied(reply, earlier), calls::execute).whenComplete((none, failure) -> {
            if (failure != null) {
                CanvassException reason = Results.reason(failure);
                result.completeExceptionally(earlier == 0 || request.isRead() ? reason : partly(reason));
            }
        });
    }

    private void replied(Reply reply, int earlier) {
        Optional<Request> following = next.apply(reply);
        if (following.isEmpty()) {
            result.complete(outcome.get());
        } else if (!result.isDone()) {
            send(following.get().expecting(reply.cluster()), earlier + 1);
        }
    }

    private static CanvassException partly(CanvassException reason) {
        return new UnavailableException(
                reason.type(), reason.getMessage() + " Earlier steps of this call were applied.", CanvassException.Outcome.UNKNOWN, reason);
    }
}
