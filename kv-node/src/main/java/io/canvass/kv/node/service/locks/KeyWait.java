package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.Admitted;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.kv.node.service.Wait;
import io.canvass.kv.node.service.Waiting;
import io.canvass.kv.node.service.locks.KeyClaims.Queued;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * One call that waits until its key is the oldest of a lock or election. {@link #advance} throws a {@link Refusal} or a
 * {@link RefusedCommand}. Call {@link #leave} when the call has ended, whatever happened. Thread-safe.
 */
public final class KeyWait implements Waiting {
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    /** How often a write with an unknown outcome is sent. It creates the key only once. */
    private static final int WRITE_ATTEMPTS = 3;

    /** A waiting call holds no memory budget, so it does not keep a larger value. */
    private static final int MAX_KEPT_VALUE_BYTES = 1024;

    private final KeyLocks locks;
    private final Bytes prefix;
    private final long askedLease;
    private final Kind kind;
    private volatile boolean leaving;
    private volatile boolean interrupted;

    // Guarded by this.
    private Optional<ByteString> value;
    private @Nullable Entered entered;
    private @Nullable Queued queued;
    private @Nullable KeyQueue queue;
    private @Nullable CompletableFuture<Void> barrier;
    private @Nullable Held held;
    private boolean left;

    enum Kind {
        LOCK,
        /** Sets the value even if the key exists. */
        CAMPAIGN
    }

    /** How the call ended. */
    public enum Ending {
        /** The client got the answer. */
        DELIVERED,
        /** The client gave up. */
        CANCELLED,
        /** This node ended the call, so the client may be repeating it on another. */
        INTERRUPTED,
        /** This node cannot serve, or the JWT has ended, so the key stays for the client's next call. */
        SHED
    }

    /**
     * @param queuedRevision the revision at which the call wrote or found its key
     * @param revision a revision at which the key was the oldest
     */
    public record Held(Bytes key, long createRevision, long lease, long queuedRevision, long revision) {}

    private record Entered(Bytes key, long lease, Wait sleeper, KeyClaims.Claim claim) {}

    KeyWait(KeyLocks locks, Kind kind, Bytes prefix, long lease, ByteString value) {
        this.locks = locks;
        this.prefix = prefix;
        this.askedLease = lease;
        this.kind = kind;
        this.value = Optional.of(value);
    }

    @Override
    public synchronized Optional<CompletableFuture<?>> advance() {
        if (leaving) {
            return Optional.empty();
        }
        try {
            return step();
        } catch (RuntimeException e) {
            // Leave before the client sees the failure, so that the deletion cannot remove the key of its next attempt.
            leave(interrupted || locks.waits.isStopping() || mayResume() ? Ending.INTERRUPTED : Ending.CANCELLED);
            throw e;
        }
    }

    private boolean mayResume() {
        return entered != null && (entered.sleeper().isShed() || entered.sleeper().needsNewJwt());
    }

    /** The result when {@link #advance} has returned empty. It is empty if the key was deleted, or its lease has ended. */
    public synchronized Optional<Held> held() {
        return Optional.ofNullable(held);
    }

    private Optional<CompletableFuture<?>> step() {
        if (queued == null) {
            // The writes can wait for a leader, so free this request's turn for watchers and renewals.
            Admitted.current().orElseThrow().tradeTurnForThread();
        }
        Entered call = entered != null ? entered : enter();
        Optional<Wait.End> end = call.sleeper().end();
        if (end.equals(Optional.of(Wait.End.CLIENT_LEFT))) {
            // Only the API knows why the client left, and it is about to call leave().
            return Optional.of(new CompletableFuture<>());
        }
        if (end.isPresent()) {
            throw call.sleeper().refusal(end.get());
        }
        Queued place = queued != null ? queued : enqueue(call);
        long createRevision = place.createRevision();
        if (place.alone()) {
            return hold(call, place, place.revision());
        }
        if (queue == null) {
            queue = locks.queues.await(prefix, call.key(), call.sleeper()::wake);
        }
        locks.queues.requireFollowing(queue);
        boolean first = queue.isEmptyBelow(createRevision);
        // A node that is behind must not return a lock whose lease has ended.
        Optional<CompletableFuture<?>> behind = first ? catchUp(call) : Optional.empty();
        if (behind.isPresent()) {
            return behind;
        }
        KvReader.Lookup own = locks.queries.get(call.key());
        if (own.revision() >= createRevision && own.value().filter(found -> found.createRevision() == createRevision).isEmpty()) {
            return lost(call, place);
        }
        return first ? hold(call, place, own.revision()) : Optional.of(call.sleeper().sleep());
    }

    /** Checks rights and limits before the key is written. */
    private Entered enter() {
        Admitted request = Admitted.current().orElseThrow();
        RequiredPermission read = RequiredPermission.on(Right.READ, KeySpan.prefix(prefix));
        locks.waits.security.requireCurrent(read);
        locks.waits.requireInService();
        long lease = locks.leaseOrNew(askedLease);
        Bytes key = KeyLocks.key(prefix, lease);
        Wait sleeper = locks.waits.beginCounted(read, RequiredPermission.on(Right.WRITE, key));
        request.onClose(locks.limit.enter()::close);
        // The lease's TTL keeps running while the response waits.
        request.markUrgent();
        entered = new Entered(key, lease, sleeper, locks.claims.enter(key));
        return entered;
    }

    private Queued enqueue(Entered call) {
        ByteString asked = value.orElseThrow();
        Queued place = write(call, asked);
        queued = place;
        value = value.filter(kept -> kept.size() <= MAX_KEPT_VALUE_BYTES);
        if (kind == Kind.CAMPAIGN && !place.hasValue()) {
            Result result = locks.rewrite(call.key(), place.createRevision(), call.lease(), asked);
            if (result.getRefused().getReason() == Refused.Reason.LEASE_NOT_FOUND) {
                // The key has outlived its lease, and would otherwise stay the leader.
                locks.resign(ByteString.copyFrom(call.key().array()), place.createRevision());
            }
            RefusedCommand.accepted(result);
            if (!result.getTxn().getSucceeded()) {
                value = Optional.of(asked);
                return enqueue(call);
            }
        }
        return place;
    }

    private Queued write(Entered call, ByteString asked) {
        Refusal unknown = null;
        for (int attempt = 1; ; attempt++) {
            try {
                return call.claim().enqueue(prefix, call.lease(), asked);
            } catch (Refusal e) {
                if (e.kind() != Refusal.Kind.OUTCOME_UNKNOWN || attempt == WRITE_ATTEMPTS || leaving) {
                    throw unknown != null ? unknown : e;
                }
                unknown = e;
            }
        }
    }

    /**
     * Empty once this node has caught up with the leader. A waiter keeps its place for as long as there is no leader.
     */
    private Optional<CompletableFuture<?>> catchUp(Entered call) {
        if (barrier == null) {
            barrier = locks.reads.begin();
            CompletableFuture<?> _ = barrier.whenComplete((_, _) -> call.sleeper().wake());
        }
        CompletableFuture<Void> begun = barrier;
        if (!begun.isDone()) {
            return Optional.of(call.sleeper().sleep());
        }
        barrier = null;
        try {
            locks.reads.await(begun);
            return Optional.empty();
        } catch (Refusal e) {
            if (e.kind() == Refusal.Kind.NO_QUORUM || e.kind() == Refusal.Kind.OVERLOADED) {
                // Use a separate timer: the failure has just woken the sleeper, so its next sleep would end at once.
                CompletableFuture<Boolean> paused = new CompletableFuture<>();
                Future<?> _ = locks.waits.timers.after(RETRY_NANOS, () -> paused.complete(true));
                return Optional.of(paused);
            }
            throw e;
        }
    }

    private Optional<CompletableFuture<?>> hold(Entered call, Queued place, long revision) {
        held = new Held(call.key(), place.createRevision(), call.lease(), place.revision(), revision);
        return Optional.empty();
    }

    /**
     * Handles a deleted key. If an earlier call wrote it, that call's node may have deleted it, so this call queues
     * again.
     */
    private Optional<CompletableFuture<?>> lost(Entered call, Queued place) {
        call.claim().gone(place.createRevision());
        if (!place.existed() || value.isEmpty()) {
            return Optional.empty();
        }
        queued = null;
        try {
            return step();
        } catch (RefusedCommand e) {
            if (e.refused().getReason() == Refused.Reason.LEASE_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Tells a running step how the call has ended. Never blocks. Call {@link #leave} next. */
    public void ended(Ending ending) {
        interrupted = ending == Ending.INTERRUPTED;
        leaving = true;
    }

    /** Waits for a running step, and deletes the key unless the client holds it. May block. A second call does nothing. */
    public void leave(Ending ending) {
        leaving = true;
        synchronized (this) {
            if (entered != null && !left) {
                left = true;
                // If the client named no lease, its next call gets a new lease and so another key.
                boolean keepsPlace = ending == Ending.INTERRUPTED && askedLease != 0 && mayResume();
                entered.claim().leave(
                        keepsPlace ? Ending.SHED : ending,
                        held == null ? 0 : held.createRevision(),
                        prefix,
                        queue == null ? Optional.empty() : queue.first());
            }
        }
    }
}
