package io.canvass.kv.node.service;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A request that works in short steps, and holds no thread between them. */
public interface Waiting {
    /**
     * Does the work that is due. Call it inside the request's {@link Admitted}, from one thread at a time.
     *
     * @return a future that completes when the next step is due, or empty if the request is over
     * @throws IOException if the client has disconnected
     */
    Optional<CompletableFuture<?>> advance() throws IOException;
}
