package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;

/** The connection of one request, as its API sees it. Thread-safe, and never blocks. */
public interface Client {
    /** For a request that never waits for its client. */
    Client NONE = new Client() {
        @Override
        public boolean isGone() {
            return false;
        }

        @Override
        public void disconnectIfBlocked(Duration silence) {}
    };

    /** Whether the client has disconnected. Called about once a second for each waiting request. */
    boolean isGone();

    /**
     * How much longer the request may wait for a budget, if its client does not retry a refusal. The API must then limit its open
     * requests. Empty for a client that prefers a quick refusal.
     */
    default Optional<Duration> patience() {
        return Optional.empty();
    }

    /** The clock of the client's port at this current time of the host. It stands while the port cannot listen. */
    default long listenedNanos(long nowNanos) {
        return nowNanos;
    }

    /** Makes the request fail if it is waiting for the client, and no bytes have moved for at least this long. */
    void disconnectIfBlocked(Duration silence);
}
