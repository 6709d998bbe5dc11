package io.canvass.kv.http.problem;

import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.node.replication.Replication.Staleness;
import io.canvass.kv.node.service.Refusal;
import tools.jackson.core.JsonGenerator;

/** Translates the service layer's refusals into HTTP problems. */
public final class Refusals {
    public static final String STALENESS_HEADER = "Kv-Staleness";

    private Refusals() {}

    /** Returns the problem for an expected failure, or empty if the exception indicates a bug. */
    public static Optional<Problem> problemOf(Throwable failure) {
        return failure instanceof ProblemException known ? Optional.of(known.problem()) : Refusal.from(failure).map(Refusals::of);
    }

    /** Like {@link #problemOf}, but throws an exception that indicates a bug again. */
    public static Problem expected(RuntimeException failure) {
        return problemOf(failure).orElseThrow(() -> failure);
    }

    private static Problem of(Refusal refusal) {
        Problem problem = Problem.of(type(refusal.kind()), refusal.detail() + advice(refusal.kind()))
                .withMembers(json -> refusal.facts().forEach((name, value) -> write(json, name, value)));
        if (!refusal.limit().isEmpty()) {
            problem = problem.ofLimit(refusal.limit());
        }
        if (refusal.facts().get("staleness") instanceof Staleness staleness) {
            problem = problem.withHeader(STALENESS_HEADER, format(staleness));
        }
        return switch (refusal.kind()) {
            case UNAUTHENTICATED -> problem.withHeader("WWW-Authenticate", "Bearer realm=\"canvass\"");
            case RATE_LIMITED, IDEMPOTENCY_IN_FLIGHT -> problem.withHeader("Retry-After", "1");
            // Streams are long-lived, so an earlier retry would probably fail too.
            case TOO_MANY_WATCHES -> problem.withHeader("Retry-After", "5");
            // Behind a load balancer, only a new connection can reach another node.
            case OUT_OF_SERVICE -> problem.withHeader("Connection", "close");
            case OUTCOME_UNKNOWN -> problem.whenRepeated(refusal.repeat());
            default -> problem;
        };
    }

    private static ProblemType type(Refusal.Kind kind) {
        return switch (kind) {
            case INVALID -> ProblemType.INVALID_REQUEST;
            case UNAUTHENTICATED -> ProblemType.UNAUTHENTICATED;
            case FORBIDDEN -> ProblemType.FORBIDDEN;
            case KEY_TOO_LARGE -> ProblemType.INVALID_KEY;
            case VALUE_TOO_LARGE -> ProblemType.VALUE_TOO_LARGE;
            case TRANSACTION_TOO_LARGE -> ProblemType.TOO_MANY_OPERATIONS;
            case PROTECTED_KEY, PROTECTED_RANGE -> ProblemType.PRECONDITION_REQUIRED;
            case IDEMPOTENCY_IN_FLIGHT -> ProblemType.IDEMPOTENCY_IN_FLIGHT;
            case IDEMPOTENCY_KEY_REUSED -> ProblemType.IDEMPOTENCY_KEY_REUSED;
            case IDEMPOTENCY_EXPIRED, RESULT_DISCARDED -> ProblemType.IDEMPOTENCY_EXPIRED;
            case SINCE_UNKNOWN -> ProblemType.IDEMPOTENCY_SINCE_UNKNOWN;
            case EARLIER_LINE_FAILED -> ProblemType.EARLIER_LINE_FAILED;
            case REVISION_COMPACTED -> ProblemType.REVISION_COMPACTED;
            case REVISION_IN_FUTURE -> ProblemType.REVISION_IN_FUTURE;
            case TOO_STALE -> ProblemType.TOO_STALE;
            case RATE_LIMITED -> ProblemType.RATE_LIMITED;
            case TOO_MANY_WATCHES -> ProblemType.TOO_MANY_WATCHES;
            case LEASE_BUDGET_EXCEEDED -> ProblemType.LEASE_BUDGET_EXCEEDED;
            case OVERLOADED, COUNT_TIMED_OUT -> ProblemType.OVERLOADED;
            case NO_QUORUM -> ProblemType.NO_QUORUM;
            case QUOTA_EXCEEDED -> ProblemType.QUOTA_EXCEEDED;
            case READ_ONLY -> ProblemType.READ_ONLY_ALARM;
            case MIGRATING -> ProblemType.MIGRATING;
            case DAMAGED -> ProblemType.REPLICA_DAMAGED;
            case STARTING -> ProblemType.STARTING;
            case DRAINING -> ProblemType.DRAINING;
            case OUT_OF_SERVICE -> ProblemType.OUT_OF_SERVICE;
            case REMOVED -> ProblemType.REMOVED;
            case UNSUPPORTED -> ProblemType.NOT_IMPLEMENTED;
            case CHANGE_UNSUPPORTED -> ProblemType.NOT_SUPPORTED;
            case OUTCOME_UNKNOWN -> ProblemType.OUTCOME_UNKNOWN;
        };
    }

    /** Advice that applies only to this API. */
    private static String advice(Refusal.Kind kind) {
        return switch (kind) {
            case UNAUTHENTICATED -> " Send a token with Authorization: Bearer.";
            case FORBIDDEN -> " Ask an admin to add the required right to one of your roles.";
            case SINCE_UNKNOWN -> " Send it again with the value of Kv-Time in Idempotency-Since.";
            case PROTECTED_KEY -> " Write the key under /v1/kv/ with If-Match and the ETag that you read, or with"
                    + " If-None-Match: * to create it. In a transaction, compare the key in 'if'. In a batch, add ifRevision or"
                    + " ifExists to the line.";
            case PROTECTED_RANGE -> " Delete the range's keys one by one, each with If-Match, or in a transaction that compares them.";
            case COUNT_TIMED_OUT -> " Count smaller ranges, use another node, or stream the range as application/x-ndjson.";
            default -> "";
        };
    }

    private static void write(JsonGenerator json, String name, Object value) {
        if (value instanceof Long number) {
            json.writeNumberProperty(name, number);
        } else if (value instanceof String text) {
            json.writeStringProperty(name, text);
        }
    }

    /** For example {@code contact=41ms, lag=0}. A node that has just started reports {@code contact=never, lag=unknown}. */
    public static String format(Staleness staleness) {
        OptionalLong contact = staleness.contactMillis();
        OptionalLong lag = staleness.lag();
        return "contact=" + (contact.isEmpty() ? "never" : contact.getAsLong() + "ms")
                + ", lag=" + (lag.isEmpty() ? "unknown" : Long.toString(lag.getAsLong()));
    }
}
