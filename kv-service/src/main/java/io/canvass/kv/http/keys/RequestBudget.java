package io.canvass.kv.http.keys;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.KeyPath;

/** Counts a request's operations and bytes against their limits. Not thread-safe. */
final class RequestBudget {
    static final String OPERATIONS_PROPERTY = "kv.txn.max-ops";
    static final String BYTES_PROPERTY = "kv.request.max-size";

    private final int maxOperations;
    private final long maxBytes;
    private int operations;
    private long bytes;

    private RequestBudget(int maxOperations, long maxBytes) {
        this.maxOperations = maxOperations;
        this.maxBytes = maxBytes;
    }

    static RequestBudget ofTransaction(KvProperties settings) {
        return new RequestBudget(settings.txn().maxOps(), settings.request().maxSize().toBytes());
    }

    /** A line of a batch or import has one operation, with at most one value and two keys. */
    static RequestBudget ofLine(KvProperties settings) {
        return new RequestBudget(1, settings.value().maxBytes() + 2L * KeyPath.MAX_KEY_BYTES);
    }

    /** @throws ProblemException 413 {@code too-many-operations} */
    void operation() {
        operations++;
        if (operations > maxOperations) {
            throw exceeded("The request has more than " + maxOperations + " comparisons and operations.", maxOperations,
                    operations, OPERATIONS_PROPERTY);
        }
    }

    /**
     * Counts decoded bytes of keys and values.
     *
     * @throws ProblemException 413 {@code too-many-operations}
     */
    void bytes(int size) {
        bytes += size;
        if (bytes > maxBytes) {
            throw exceeded("The request has " + bytes + " or more decoded bytes of keys and values, but at most " + maxBytes
                    + " are allowed.", maxBytes, bytes, BYTES_PROPERTY);
        }
    }

    private static ProblemException exceeded(String what, long limit, long actual, String property) {
        return Problem.of(ProblemType.TOO_MANY_OPERATIONS, what + " Nothing was done. Send several requests, or raise "
                        + property + " on every node.")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", limit);
                    json.writeNumberProperty("actual", actual);
                    json.writeStringProperty("property", property);
                })
                .ofLimit(property)
                .asException();
    }
}
