package io.canvass.client;

import java.util.concurrent.CompletableFuture;

/** A lock, lease or watch that is closed with its client. */
interface Open {
    /** Closes the resource. Later calls do nothing. */
    CompletableFuture<?> closeAsync();
}
