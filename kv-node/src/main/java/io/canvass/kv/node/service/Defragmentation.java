package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.Host;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** Frees the disk space of all compacted history on this node. Needs no leader. Thread-safe. */
@Component
public final class Defragmentation {
    private static final Duration MAX_WAIT = Duration.ofHours(1);
    private static final Duration CATCH_UP = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(20);

    private final Host host;
    private final ObjectProvider<KvStore> stores;
    private final ReadBarrier reads;

    Defragmentation(Host host, ObjectProvider<KvStore> stores, ReadBarrier reads) {
        this.host = host;
        this.stores = stores;
        this.reads = reads;
    }

    /**
     * Returns when the space is free. A rewrite that has begun continues if the client leaves.
     *
     * @return why the space could not be freed, in whole sentences
     */
    public Optional<String> run() {
        long deadlineNanos = host.nanoTime() + MAX_WAIT.toNanos();
        try {
            reads.awaitFreshness(Consistency.LINEARIZABLE, CATCH_UP);
        } catch (Refusal _) {
            // Without a leader, this node frees the history that it knows to be compacted.
        }
        KvStore store = stores.getObject();
        long compacted = store.compactRevision();
        await(() -> store.reclaimedRevision() >= compacted, deadlineNanos);
        CompletableFuture<Void> rewritten = store.rewriteFiles();
        await(rewritten::isDone, deadlineNanos);
        return rewritten.isCompletedExceptionally()
                ? Optional.of(String.valueOf(rewritten.exceptionNow().getMessage()))
                : Optional.empty();
    }

    private void await(BooleanSupplier done, long deadlineNanos) {
        Admitted request = Admitted.current().orElseThrow();
        while (!done.getAsBoolean()) {
            if (request.client().isGone() || host.nanoTime() - deadlineNanos > 0) {
                throw Refusal.of(Refusal.Kind.TOO_STALE, "The node is still freeing space. Try again later.");
            }
            try {
                host.sleep(POLL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Refusal.of(Refusal.Kind.DRAINING, "This node stopped while it was freeing space.");
            }
        }
    }
}
