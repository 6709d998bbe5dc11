package io.canvass.kv.node.replication;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Result;

/** Renews leases without a log entry where it can. Thread-safe. */
public interface UnloggedRenewals {
    /** Leaves every renewal to the log. */
    UnloggedRenewals NONE = _ -> CompletableFuture.completedFuture(Optional.empty());

    static boolean concern(Command command) {
        return (command.hasLeaseRenew() || command.hasLeasesRenew()) && !command.hasIdempotency();
    }

    /**
     * Starts a renewal without blocking. The future has no time limit, and may complete on a replica thread. If it is
     * empty or fails, the command must go through the log. For a single lease, the result has only the ID and the TTL.
     */
    CompletableFuture<Optional<Result>> renew(Command command);
}
