package io.canvass.kv.etcd.call;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

import io.canvass.kv.service.ReadBarrier;
import org.springframework.stereotype.Component;

/** Lets the reads that arrive together on one event loop share one ReadIndex. Thread-safe. */
@Component
public final class ReadGroups {
    private final ReadBarrier reads;
    private final Map<Executor, CompletableFuture<Void>> forming = new ConcurrentHashMap<>();

    ReadGroups(ReadBarrier reads) {
        this.reads = reads;
    }

    /** Like {@link ReadBarrier#begin}. Call it only on the loop, from the {@code begin} of {@link Calls#quick}. */
    public CompletableFuture<Void> confirm() {
        Executor loop = Exchange.current().link().loop();
        CompletableFuture<Void> group = forming.get(loop);
        if (group != null) {
            return group;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        forming.put(loop, next);
        // The loop runs this after it has read its connections, so the ReadIndex begins after every read of the group.
        loop.execute(() -> begin(loop, next));
        return next;
    }

    private void begin(Executor loop, CompletableFuture<Void> group) {
        forming.remove(loop);
        CompletableFuture<Void> _ = CompletableFuture.completedFuture(true)
                .thenCompose(_ -> reads.begin())
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        group.complete(null);
                    } else {
                        group.completeExceptionally(failure);
                    }
                });
    }
}
