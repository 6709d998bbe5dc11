package io.canvass.kv.service;

import java.time.Duration;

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

    /** Makes the request fail if it is waiting for the client, and no bytes have moved for at least this long. */
    void disconnectIfBlocked(Duration silence);
}
