package io.canvass.client;

import java.util.concurrent.CompletableFuture;

/** What a client keeps alive in the store. */
interface Open {
    /** Ends it; a second time, does nothing. */
    CompletableFuture<?> closeAsync();
}
