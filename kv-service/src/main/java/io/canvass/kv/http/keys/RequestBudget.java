package io.canvass.kv.http.keys;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.CommandLimits;
import io.canvass.kv.store.model.ApplyLimits;

/** Counts a request's operations and bytes while it is parsed, so that parsing stops at a limit. Not thread-safe. */
final class RequestBudget {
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
        return new RequestBudget(1, settings.value().maxBytes() + 2L * ApplyLimits.MAX_KEY_BYTES);
    }

    /** @throws Refusal if there are too many */
    void operation() {
        operations++;
        CommandLimits.requireOperations(operations, maxOperations);
    }

    /**
     * Counts decoded bytes of keys and values.
     *
     * @throws Refusal if there are too many
     */
    void bytes(int size) {
        bytes += size;
        CommandLimits.requireBytes(bytes, maxBytes);
    }
}
