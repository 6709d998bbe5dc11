package io.canvass.kv.node.service;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.security.Security;

/**
 * Tracks the idempotency keys in flight on this node, so that a concurrent duplicate fails fast. The state machine, not this
 * class, guarantees that nothing is applied twice. Thread-safe.
 */
public final class KeysInFlight {
    private final Security security;
    private final Set<Held> keys = ConcurrentHashMap.newKeySet();
    private final int bound;
    private final Semaphore room;

    /** Includes the caller, because two callers may use the same idempotency key. */
    private record Held(String caller, ByteString key) {}

    public KeysInFlight(KvProperties settings, Security security) {
        this.security = security;
        this.bound = settings.request().maxInFlight();
        this.room = new Semaphore(bound);
    }

    /** Releases the request's key, if it has one. */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /** @throws Refusal if the key is in flight, or too many keys are */
    public Hold hold(Optional<ByteString> key) {
        return key.isPresent() ? hold(key.get()) : () -> {};
    }

    private Hold hold(ByteString key) {
        Held held = new Held(security.current().caller().id(), key);
        if (!room.tryAcquire()) {
            throw Budgets.overloaded(
                    bound + " requests with an idempotency key are in progress on this node", "kv.request.max-in-flight", bound);
        }
        if (!keys.add(held)) {
            room.release();
            throw Refusal.of(Refusal.Kind.IDEMPOTENCY_IN_FLIGHT, "This node is still busy with a request that has the same"
                    + " Idempotency-Key. This request was not applied; the other one may be."
                    + " Send this request again after a second.");
        }
        return () -> {
            keys.remove(held);
            room.release();
        };
    }
}
