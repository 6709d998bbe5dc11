package io.canvass.kv.node.service.streams;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Waiting;
import io.canvass.kv.node.watch.ChangeSignal;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/** A long poll: waits until a key differs from the client's version, the time is up or the node stops. Not thread-safe. */
public final class KeyPoll implements Waiting {
    /** Waits are extended randomly by up to 1/16, so that polls that start together do not end together. */
    private static final int JITTER = 16;

    private final Bytes key;
    private final Predicate<Optional<StoredValue>> known;
    private final GuardedQueries queries;
    private final Watches watches;
    private final long deadlineNanos;

    /** Null until the poll has to wait. */
    private @Nullable Subscribed subscribed;
    private boolean nodeStops;

    record Subscribed(ChangeSignal signal, Wait sleeper) {}

    KeyPoll(Bytes key, Predicate<Optional<StoredValue>> known, Duration duration, GuardedQueries queries, Watches watches) {
        this.key = key;
        this.known = known;
        this.queries = queries;
        this.watches = watches;
        long nanos = duration.toNanos();
        this.deadlineNanos = watches.host.nanoTime() + nanos + watches.host.random().nextLong(nanos / JITTER + 1);
    }

    /** @throws Refusal if too many watches are open, the caller has lost its right, or the node cannot serve */
    @Override
    public Optional<CompletableFuture<?>> advance() {
        // The key may change before the subscription begins.
        boolean signalled = subscribed == null || subscribed.signal().poll();
        if (subscribed == null) {
            if (hasChanged()) {
                return Optional.empty();
            }
            subscribed = watches.subscribe(key).orElse(null);
        }
        Subscribed to = subscribed;
        if (to == null || to.signal().end().isPresent()) {
            return stop();
        }
        Optional<Wait.End> end = to.sleeper().end();
        if (end.isPresent()) {
            return switch (end.get()) {
                case CLIENT_LEFT -> Optional.empty();
                case NODE_STOPS -> stop();
                case RIGHT_LOST, NOT_A_MEMBER, OUT_OF_SERVICE -> throw to.sleeper().refusal(end.get());
            };
        }
        long left = deadlineNanos - watches.host.nanoTime();
        if (left <= 0 || (signalled && hasChanged())) {
            // Free the place before the response, because the client polls again at once.
            to.signal().close();
            return Optional.empty();
        }
        return Optional.of(to.sleeper().sleep(left));
    }

    private boolean hasChanged() {
        return !known.test(queries.get(key).value());
    }

    private Optional<CompletableFuture<?>> stop() {
        nodeStops = true;
        return Optional.empty();
    }

    /** Whether the poll ended because the node is stopping. The key can still be read. */
    public boolean nodeStops() {
        return nodeStops;
    }
}
