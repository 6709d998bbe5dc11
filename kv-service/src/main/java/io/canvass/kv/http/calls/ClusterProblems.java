package io.canvass.kv.http.calls;

import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.replica.ReplicationException;
import io.canvass.kv.replica.ReplicationException.Reason;

/** Maps replication failures to HTTP problems. Only {@code outcome-unknown} means that a change may have happened. */
public final class ClusterProblems {
    private static final String OTHER_NODE = "Send the request to another node.";
    private static final String FREE_SPACE = "Reads and deletes still work. Writes resume when disk space is available.";

    /** What the failed request tried to do. */
    public enum Attempt {
        READ("Nothing was read."),
        WRITE("The write was not applied."),
        /** A write with an idempotency key, or with a condition that cannot succeed twice. */
        REPEATABLE_WRITE("The write was not applied."),
        ADMIN("Nothing was changed."),
        /** Waiting for a lock or a change. */
        WAIT("The wait was cancelled.");

        private final String consequence;

        Attempt(String consequence) {
            this.consequence = consequence;
        }
    }

    private record Row(ProblemType type, String cause, String advice) {}

    private ClusterProblems() {}

    public static Problem of(Attempt attempt, ReplicationException failure) {
        return of(attempt, failure.reason(), Objects.requireNonNullElse(failure.getMessage(), ""));
    }

    /** @param message details from the component that failed; may be empty or lack its full stop */
    public static Problem of(Attempt attempt, Reason reason, String message) {
        // A read changes nothing, so report only that no leader confirmed it.
        boolean unconfirmed = attempt == Attempt.READ && (reason == Reason.OUTCOME_UNKNOWN || reason == Reason.UNSUPPORTED);
        Row row = row(attempt, unconfirmed ? Reason.NO_QUORUM : reason);
        if (row.type != ProblemType.OUTCOME_UNKNOWN) {
            return Problem.of(row.type, sentences(row.cause, message, attempt.consequence, row.advice));
        }
        return Problem.of(row.type, sentences(row.cause, message, "It may have been applied, or may be applied later.", row.advice))
                .whenRepeated(attempt == Attempt.WRITE ? Problem.Repeat.UNSAFE : Problem.Repeat.SAFE);
    }

    private static Row row(Attempt attempt, Reason reason) {
        String retry = attempt == Attempt.READ ? "Retry after a second, or read with consistency=local." : "Retry after a second.";
        boolean admin = attempt == Attempt.ADMIN;
        return switch (reason) {
            case NO_QUORUM -> new Row(ProblemType.NO_QUORUM, "", admin ? "Retry when GET /v1/cluster shows a leader." : retry);
            case OVERLOADED -> new Row(ProblemType.OVERLOADED, "Too many requests are waiting.", retry);
            case QUOTA_EXCEEDED -> new Row(ProblemType.QUOTA_EXCEEDED, "A disk is nearly full.", FREE_SPACE);
            case READ_ONLY -> new Row(ProblemType.READ_ONLY_ALARM, "The cluster is low on disk space.", FREE_SPACE);
            case DAMAGED -> new Row(ProblemType.REPLICA_DAMAGED, "This node's data is damaged.", OTHER_NODE);
            case STARTING -> new Row(ProblemType.STARTING, "This node is starting.", retry);
            case DRAINING -> new Row(ProblemType.DRAINING, "This node is stopping.", OTHER_NODE);
            case REMOVED -> new Row(ProblemType.REMOVED, "", "Send the request to a member of the cluster.");
            case UNSUPPORTED -> new Row(admin ? ProblemType.NOT_SUPPORTED : ProblemType.NOT_IMPLEMENTED,
                    "The cluster does not support this request yet.", "Retry when all nodes are upgraded.");
            case OUTCOME_UNKNOWN -> new Row(ProblemType.OUTCOME_UNKNOWN,
                    "The request was submitted, but its outcome is not known.", adviceIfUnknown(attempt));
        };
    }

    private static String adviceIfUnknown(Attempt attempt) {
        return switch (attempt) {
            case WRITE -> "Read the key to see whether it changed, or repeat the write with a precondition.";
            case ADMIN -> "Check GET /v1/cluster, or retry: a change that is already done returns 409 or 404.";
            case REPEATABLE_WRITE, READ, WAIT -> "Send the same request again: it is not applied twice.";
        };
    }

    private static String sentences(String... parts) {
        return Stream.of(parts)
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .map(part -> part.endsWith(".") ? part : part + ".")
                .collect(Collectors.joining(" "));
    }
}
