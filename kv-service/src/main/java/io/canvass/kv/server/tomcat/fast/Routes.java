package io.canvass.kv.server.tomcat.fast;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.http.request.PendingReply;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/** The API's routes, as the fast path calls them. */
public interface Routes extends PendingReply.Handler {
    /** The work of a request that may wait. */
    interface Steps {
        /** Runs the next step, which may block. Returns true if the request now waits, and false if it is over. */
        boolean next();
    }

    /** What an event loop must wait for, because {@link #begin} would block until then. */
    Optional<? extends CompletableFuture<?>> prepare(HttpServletRequest request);

    /**
     * Admits a request that may wait. The caller must run all of its steps.
     *
     * @param resume called when a wait is over, possibly before the last step has returned; must not block
     */
    Steps admit(HttpServletRequest request, HttpServletResponse response, Runnable resume);
}
