package io.canvass.client;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * A lock or election that only one client can hold at a time. Waiters acquire it in order of arrival. Immutable and
 * thread-safe. It is not reentrant: each acquisition is a new owner, unless {@link #owner} is set.
 */
public final class CanvassLock {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    private final Calls calls;
    private final Kind kind;
    private final String name;
    private final @Nullable String owner;
    private final Duration ttl;

    enum Kind {
        LOCK("locks", "owner"),
        ELECTION("elections", "candidate");

        private final String path;
        private final String member;

        Kind(String path, String member) {
            this.path = path;
            this.member = member;
        }
    }

    private CanvassLock(Calls calls, Kind kind, String name, @Nullable String owner, Duration ttl) {
        this.calls = calls;
        this.kind = kind;
        this.name = name;
        this.owner = owner;
        this.ttl = ttl;
    }

    static CanvassLock of(Calls calls, Kind kind, String name) {
        // Refuses an invalid name on the caller's thread.
        Names.utf8(name);
        return new CanvassLock(calls, kind, name, null, DEFAULT_TTL);
    }

    /** How long the lock outlives a crashed holder; the default is 10 s. Keep it well above the election timeout. */
    public CanvassLock ttl(Duration value) {
        return new CanvassLock(calls, kind, name, owner, value);
    }

    /** The owner name that other clients see, random by default. Two owners must never have the same name. */
    public CanvassLock owner(String value) {
        return new CanvassLock(calls, kind, name, value, ttl);
    }

    /** Returns the name of the lock's holder or the election's leader, or empty if there is none. */
    public Optional<String> holder() {
        return Results.await(holderAsync());
    }

    CompletableFuture<Optional<String>> holderAsync() {
        return queue(calls.timeout()).thenApply(queue -> queue.string(kind.member));
    }

    /** This owner's token, if the owner holds the lock or waits for it. */
    CompletableFuture<Optional<Long>> queuedToken(Duration within) {
        return queue(within).thenApply(queue -> Stream.concat(Stream.of(queue), queue.objects("waiting").stream())
                .filter(place -> place.string(kind.member).filter(member -> member.equals(owner)).isPresent())
                .map(place -> place.number("token"))
                .findFirst());
    }

    private CompletableFuture<JsonObject> queue(Duration within) {
        return calls.send(Request.of("GET", path()), within).thenApply(Reply::json).exceptionally(failure -> {
            CanvassException reason = Results.reason(failure);
            if (reason.type().equals("lock-not-found")) {
                return JsonObject.EMPTY;
            }
            throw reason;
        });
    }

    /** Acquires the lock without waiting. The result is empty if another owner holds it. */
    public Optional<HeldLock> tryAcquire() {
        return acquire(Duration.ZERO);
    }

    /** Waits for the lock. The result is empty if the wait times out. If the node fails, the caller rejoins the queue at its end. */
    public Optional<HeldLock> acquire(Duration wait) {
        return Results.await(acquireAsync(wait), held -> held.ifPresent(this::abandon));
    }

    CompletableFuture<Optional<HeldLock>> acquireAsync(Duration wait) {
        return new Acquisition(calls, this, wait).start();
    }

    /** Returns this lock if it has an owner name, or else a copy with a random owner name. */
    CanvassLock withOwner() {
        return owner == null ? owner(UUID.randomUUID().toString()) : this;
    }

    /** Disposes of a lock that was granted after the caller stopped waiting. */
    void abandon(HeldLock held) {
        if (owner == null) {
            CompletableFuture<?> unused = held.closeAsync();
        } else {
            // Let the lock expire instead of releasing it: the same owner may have acquired it again with the same token.
            held.stopRenewing();
        }
    }

    /** The request that acquires the lock, or renews it if this owner holds it. */
    Request claim() {
        return Request.of("PUT", path()).json(Map.of(kind.member, Objects.requireNonNull(owner), "ttl", ttl.toMillis() + "ms"));
    }

    Request release(long token) {
        return Request.of("DELETE", path()).header("If-Match", "\"" + token + "\"");
    }

    Duration ttl() {
        return ttl;
    }

    private String path() {
        return Names.queuePath(kind.path, name);
    }

    @Override
    public String toString() {
        return owner == null ? name : name + " (" + owner + ")";
    }
}
