package io.canvass.kv.http.request;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads that share one confirmation by the leader. This is safe only if all requests of the group were received
 * before the first of them starts. Not thread-safe.
 */
public final class ReadGroup {
    private static final String ATTRIBUTE = ReadGroup.class.getName();

    private @Nullable CompletableFuture<Void> confirmation;

    public void add(HttpServletRequest request) {
        if (confirmation != null) {
            throw new IllegalStateException("Cannot add a read to this group: the leader has already been asked to confirm"
                    + " the group");
        }
        request.setAttribute(ATTRIBUTE, this);
    }

    /** Asks the leader to confirm a read, unless another read in the request's group has already done so. */
    public static CompletableFuture<Void> confirm(HttpServletRequest request, Supplier<CompletableFuture<Void>> start) {
        if (!(request.getAttribute(ATTRIBUTE) instanceof ReadGroup group)) {
            return start.get();
        }
        if (group.confirmation == null) {
            group.confirmation = start.get();
        }
        return group.confirmation;
    }
}
