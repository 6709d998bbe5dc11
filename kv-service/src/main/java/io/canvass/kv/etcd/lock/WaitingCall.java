package io.canvass.kv.etcd.lock;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.canvass.kv.etcd.call.Calls;
import io.canvass.kv.node.service.locks.KeyWait;
import io.canvass.kv.node.service.locks.KeyWait.Ending;
import io.grpc.Status;

/**
 * Drives one Lock or Campaign call.
 *
 * @param keyGone the error if the caller's key is deleted while it waits
 */
record WaitingCall<R>(Calls.Stream<R> stream, KeyWait waiter, Function<KeyWait.Held, R> response, Status keyGone) {
    void start() {
        stream.onEnd(() -> {
            waiter.ended(ending());
            stream.cleanUp(() -> waiter.leave(ending()));
        });
        stream.execute(this::step);
    }

    private void step() {
        Optional<CompletableFuture<?>> next = LockErrors.translated(waiter::advance);
        if (next.isPresent()) {
            CompletableFuture<?> _ = next.get().thenRun(() -> stream.execute(this::step));
            return;
        }
        Optional<KeyWait.Held> held = waiter.held();
        held.map(response).ifPresent(stream::send);
        stream.end(held.isPresent() ? Status.OK : keyGone);
    }

    /** The first end of the stream counts, so a lock that arrives after the cancellation is given back. */
    private Ending ending() {
        return switch (stream.endStatus().orElseThrow().getCode()) {
            case OK -> Ending.DELIVERED;
            case CANCELLED, DEADLINE_EXCEEDED -> Ending.CANCELLED;
            default -> Ending.INTERRUPTED;
        };
    }
}
