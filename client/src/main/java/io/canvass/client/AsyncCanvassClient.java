package io.canvass.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Non-blocking versions of the {@link CanvassClient} calls. A failed call completes with a {@link CanvassException}. Cancelling a
 * result, or a future derived from it, ends the call: nothing more is sent. Thread-safe.
 */
public final class AsyncCanvassClient {
    private final Calls calls;

    AsyncCanvassClient(Calls calls) {
        this.calls = calls;
    }

    public CompletableFuture<Optional<Entry>> get(String key) {
        return calls.send(Request.ofKey("GET", key)).handle((reply, failure) -> {
            if (failure == null) {
                return Optional.of(Entry.of(key, reply.headers(), reply.body()));
            }
            CanvassException reason = Results.reason(failure);
            if (reason.type().equals("key-not-found")) {
                return Optional.empty();
            }
            throw reason;
        });
    }

    public CompletableFuture<Written> put(String key, byte[] value, WriteOption... options) {
        return calls.send(WriteOption.apply(Request.ofKey("PUT", key).body(value), options))
                .thenApply(reply -> Written.of(reply.json()));
    }

    /** Deletes a key. The result is true if the key existed. */
    public CompletableFuture<Boolean> delete(String key, WriteOption... options) {
        return calls.send(WriteOption.apply(Request.ofKey("DELETE", key), options))
                .thenApply(reply -> reply.json().number("deleted") > 0);
    }

    /** Deletes all keys that begin with the prefix, in one revision. The result is the number of deleted keys. */
    public CompletableFuture<Long> deletePrefix(String prefix) {
        return calls.send(Request.of("DELETE", "/v1/kv").query("prefix64", Request.base64(prefix)))
                .thenApply(reply -> reply.json().number("deleted"));
    }

    /**
     * Reads up to 1000 keys that begin with the prefix, in order.
     *
     * @param cursor from the previous page; empty for the first page
     */
    public CompletableFuture<Page> page(String prefix, Optional<String> cursor) {
        Request request = Request.of("GET", "/v1/kv").query("prefix64", Request.base64(prefix)).query("limit", 1000);
        cursor.ifPresent(value -> Page.resume(request, value));
        return calls.send(request).thenApply(Page::of);
    }

    /** @see Transaction#commit */
    public CompletableFuture<TransactionResult> commit(Transaction transaction) {
        return calls.send(transaction.request())
                .thenApply(reply -> TransactionResult.of(reply.json()));
    }

    /** @see Counter#add */
    public CompletableFuture<Long> add(Counter counter, long amount) {
        return calls.send(counter.request(amount)).thenApply(reply -> reply.json().number("value"));
    }

    /** Grants a lease, which the client renews until it is closed. */
    public CompletableFuture<Lease> lease(Duration ttl) {
        return Lease.grant(calls, ttl);
    }

    /**
     * Acquires a lock, or the leadership of an election. Cancel the returned future to leave the queue.
     *
     * @param wait zero to try only once
     * @see CanvassLock#acquire
     */
    public CompletableFuture<Optional<HeldLock>> acquire(CanvassLock lock, Duration wait) {
        return lock.acquireAsync(wait);
    }

    /** @see CanvassLock#holder */
    public CompletableFuture<Optional<String>> holder(CanvassLock lock) {
        return lock.holderAsync();
    }
}
