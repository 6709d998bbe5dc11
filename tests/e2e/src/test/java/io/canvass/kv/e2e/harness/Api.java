package io.canvass.kv.e2e.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The same requests on either API of one node, without retries and idempotency keys. Thread-safe. A failed request throws. */
public interface Api extends AutoCloseable {
    /** A request's error, and what it says about the outcome of a write. */
    final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final Http.Outcome outcome;

        public Failure(Http.Outcome outcome, String message) {
            super(message, null, false, false);
            this.outcome = outcome;
        }

        public Http.Outcome outcome() {
            return outcome;
        }
    }

    /** A write that a watch has delivered. */
    record Change(long revision, String key, long version) {}

    NamespacedNode node();

    /** A linearizable read. A missing key has the value {@link ClientHistory#DELETED}. */
    Optional<String> get(String key);

    void put(String key, String value);

    /** Writes the key, and returns its previous value. */
    Optional<String> swap(String key, String value);

    /** Raises the key's version by one. */
    void count(String key);

    /** Grants a lease. The result renews it, and returns whether it still exists. */
    BooleanSupplier grant(Duration ttl);

    /**
     * Delivers the writes under a prefix that ends with a slash. Returns why the stream has ended, also after an
     * interrupt.
     */
    String watch(String prefix, long fromRevision, boolean requireLeader, Consumer<Change> changes);

    @Override
    void close();
}
