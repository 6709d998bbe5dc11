package io.canvass.kv.http.lease;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Ticket;
import org.jspecify.annotations.Nullable;

/** The HTTP error responses for locks and elections. */
final class QueueProblems {
    /** Caps {@code Retry-After}, because the holder may release early. */
    private static final long MAX_RETRY_SECONDS = 30;

    /** This advice shows no example token, because users would mistake the number for their own token. */
    static final String TOKEN = "Send the 'token' from the PUT response in If-Match, in double quotes.";

    private QueueProblems() {}

    /** @param left the remaining milliseconds by lease ID, where known */
    static Problem held(QueueKind kind, Optional<Ticket> holder, Map<Long, Long> left, String why) {
        Problem problem = Problem.of(ProblemType.LOCK_HELD, why + " Nothing was acquired. Retry after Retry-After, or wait in the"
                + " queue with ?wait=30s.");
        return holder.map(ticket -> problem
                        .withHeader("Retry-After", Long.toString(retrySeconds(left.get(ticket.getLease()))))
                        .withMembers(json -> QueueJson.holder(json, kind, ticket, left)))
                .orElseGet(() -> problem.withHeader("Retry-After", "1"));
    }

    private static long retrySeconds(@Nullable Long leftMillis) {
        return leftMillis == null
                ? 1
                : Math.clamp(Math.ceilDiv(leftMillis, Duration.ofSeconds(1).toMillis()), 1, MAX_RETRY_SECONDS);
    }

    static Problem full(QueueKind kind, Refused refused, Map<Long, Long> left) {
        return Problem.of(ProblemType.QUEUE_FULL, "The queue of the " + kind.noun() + " is full (" + refused.getActual()
                + " waiters). Nothing was done. Retry later.")
                .withHeader("Retry-After", "1")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", refused.getLimit());
                    json.writeNumberProperty("actual", refused.getActual());
                    QueueJson.holder(json, kind, refused.getHolder(), left);
                });
    }

    static Problem tokenRequired(QueueKind kind) {
        return Problem.of(ProblemType.PRECONDITION_REQUIRED, "The " + kind.noun() + " can be released only with its token."
                + " Nothing was released. " + TOKEN);
    }

    static Problem notHolder(QueueKind kind, Ticket holder, Map<Long, Long> left) {
        return Problem.of(ProblemType.PRECONDITION_FAILED, "The token is not in the queue of the " + kind.noun()
                + ", which has another holder. Nothing was released. If you held the " + kind.noun()
                + ", you have lost it: stop the work that it protects.")
                .withHeader("ETag", EntityTags.format(holder.getToken()))
                .withMembers(json -> QueueJson.holder(json, kind, holder, left));
    }

    static Problem nobody(QueueKind kind) {
        return Problem.of(ProblemType.LOCK_NOT_FOUND, "The " + kind.noun() + " has no holder and no waiters. Acquire it with PUT.");
    }
}
