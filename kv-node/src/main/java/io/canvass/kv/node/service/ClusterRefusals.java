package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.replication.Replication;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.node.replication.ReplicationException.Reason;
import io.canvass.kv.node.service.Refusal.Kind;

/** Turns failures of replication into refusals. */
final class ClusterRefusals {
    private static final String OTHER_NODE = "Send the request to another node.";
    private static final String FREE_SPACE = "Reads and deletes still work. Writes resume when disk space is available."
            + " Delete keys and compact the history, or grow the disk.";

    /** What the failed request tried to do. */
    enum Attempt {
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

    private record Row(Kind kind, String cause, String advice) {}

    private ClusterRefusals() {}

    static Refusal of(Attempt attempt, ReplicationException failure) {
        Refusal refusal = of(attempt, failure.reason(), Objects.requireNonNullElse(failure.getMessage(), ""));
        if (refusal.kind() != Kind.OVERLOADED || attempt == Attempt.ADMIN) {
            return refusal;
        }
        String usual = attempt == Attempt.READ ? "kv.raft.max-pending-reads" : Budgets.LOG;
        return refusal.ofLimit(failure.limit().isEmpty() ? usual : failure.limit());
    }

    /** @param message details from the component that failed; may be empty or lack its full stop */
    static Refusal of(Attempt attempt, Reason reason, String message) {
        // A read changes nothing, so report only that no leader confirmed it.
        boolean unconfirmed = attempt == Attempt.READ && (reason == Reason.OUTCOME_UNKNOWN || reason == Reason.UNSUPPORTED);
        Row row = row(attempt, unconfirmed ? Reason.NO_QUORUM : reason);
        if (row.kind != Kind.OUTCOME_UNKNOWN) {
            return Refusal.of(row.kind, sentences(row.cause, message, attempt.consequence, row.advice));
        }
        return Refusal.unknown(
                sentences(row.cause, message, "It may have been applied, or may be applied later.", row.advice),
                attempt == Attempt.WRITE ? Repeat.UNSAFE : Repeat.SAFE);
    }

    /** Like {@link #of}, but says how many voters this node sees if the leader is missing. */
    static Refusal explained(Attempt attempt, ReplicationException failure, Replication replication, Duration timeout) {
        Refusal refusal = of(attempt, failure);
        if (refusal.kind() != Kind.NO_QUORUM) {
            return refusal;
        }
        Replication.VotersSeen voters = replication.votersSeen();
        String seen = replication.view().nodeId() + " sees " + voters.reachable() + " of " + voters.all() + " voters; "
                + voters.needed() + " needed.";
        String why = voters.reachable() < voters.needed()
                ? " Writes and linearizable reads are refused. "
                : " No leader answered within " + timeout.toMillis() + " ms. ";
        return refusal.withDetail(seen + why + refusal.detail());
    }

    private static Row row(Attempt attempt, Reason reason) {
        String retry = attempt == Attempt.READ ? "Retry after a second, or read with consistency=local." : "Retry after a second.";
        boolean admin = attempt == Attempt.ADMIN;
        return switch (reason) {
            case NO_QUORUM -> new Row(Kind.NO_QUORUM, "", admin ? "Retry when GET /v1/cluster shows a leader." : retry);
            case OVERLOADED -> new Row(Kind.OVERLOADED, "Too many requests are waiting.", retry);
            case QUOTA_EXCEEDED -> new Row(Kind.QUOTA_EXCEEDED, "A disk is nearly full.", FREE_SPACE);
            case READ_ONLY -> new Row(Kind.READ_ONLY, "The cluster is low on disk space.", FREE_SPACE);
            case DAMAGED -> new Row(Kind.DAMAGED, "This node's data is damaged.", OTHER_NODE);
            case STARTING -> new Row(Kind.STARTING, "This node is starting.", retry);
            case DRAINING -> new Row(Kind.DRAINING, "This node is stopping.", OTHER_NODE);
            case REMOVED -> new Row(Kind.REMOVED, "", "Send the request to a member of the cluster.");
            case UNSUPPORTED -> new Row(admin ? Kind.CHANGE_UNSUPPORTED : Kind.UNSUPPORTED,
                    "The cluster does not support this request yet.", "Retry when all nodes are upgraded.");
            case OUTCOME_UNKNOWN -> new Row(Kind.OUTCOME_UNKNOWN,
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
