package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.node.service.locks.KeyWait.Ending;
import io.canvass.kv.node.service.locks.OldestKeys.Place;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Get;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.OperationResult;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Range;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the keys of waiters, and deletes those that nobody waits for.
 *
 * <p>A key left behind blocks its queue as long as its lease lives. But a key deleted too eagerly takes the lock from a
 * holder, because a client that repeats its call gets the same key. So the calls on this node for one key share a
 * {@link Claim}, and only the last one deletes it. The first key of a queue is deleted only if this node created it, returned
 * it to nobody, and the client itself gave up. Thread-safe.
 */
public final class KeyClaims {
    private static final Logger LOG = LoggerFactory.getLogger(KeyClaims.class);
    private static final int ATTEMPTS = 3;
    /** The deletion of a first key must not wait for a leader, because the client may get the lock elsewhere meanwhile. */
    private static final Optional<Duration> AT_ONCE = Optional.of(Duration.ofSeconds(1));

    private static final Set<Refusal.Kind> PASSING = Set.of(Refusal.Kind.OUTCOME_UNKNOWN, Refusal.Kind.NO_QUORUM, Refusal.Kind.OVERLOADED);

    private final Writes writes;
    private final KvQueries queries;
    private final Map<Bytes, Claim> claims = new ConcurrentHashMap<>();

    /**
     * @param revision the revision of the write
     * @param existed whether the key was there before
     * @param hasValue whether the key has the value that the call asked for
     * @param alone whether the prefix had no other key
     */
    record Queued(long revision, long createRevision, boolean existed, boolean hasValue, boolean alone) {}

    public KeyClaims(Writes writes, GuardedQueries queries) {
        this.writes = writes;
        this.queries = queries.unguarded();
    }

    /** Call {@link Claim#leave} once on the result. */
    Claim enter(Bytes key) {
        return claims.compute(key, (_, known) -> {
            Claim claim = known == null ? new Claim(key) : known;
            claim.calls.incrementAndGet();
            return claim;
        });
    }

    /** What this node knows about one key. Its monitor is held during writes, so that they keep their order. */
    final class Claim {
        private final Bytes key;
        private final ByteString keyBytes;
        private final AtomicInteger calls = new AtomicInteger();

        // The create revision of the key that was last queued, created by this node, and returned to a client; or 0.
        private long queued;
        private long created;
        private long delivered;

        /** If not 0, a write with an unknown outcome may have created the key at this revision or later. */
        private long unsureFrom;

        private Claim(Bytes key) {
            this.key = key;
            this.keyBytes = ByteString.copyFrom(key.array());
        }

        /**
         * Creates the key unless it exists, for the current request.
         *
         * @throws RefusedCommand if the lease does not exist
         */
        synchronized Queued enqueue(Bytes prefix, long lease, ByteString value) {
            long next = queries.revision() + 1;
            Result result;
            try {
                result = RefusedCommand.accepted(writes.write(creation(prefix, lease, value), Repeat.SAFE));
            } catch (Refusal e) {
                if (e.kind() == Refusal.Kind.OUTCOME_UNKNOWN && unsureFrom == 0) {
                    unsureFrom = next;
                }
                throw e;
            }
            List<OperationResult> results = result.getTxn().getResultsList().reversed();
            KeyValue entry = results.get(1).getGot().getEntry();
            queued = entry.getCreateRevision();
            if (result.getTxn().getSucceeded() || (unsureFrom != 0 && queued >= unsureFrom)) {
                created = queued;
            }
            unsureFrom = 0;
            boolean alone = !results.getFirst().getRanged().getMore();
            return new Queued(result.getRevision(), queued, !result.getTxn().getSucceeded(), entry.getValue().equals(value), alone);
        }

        /** Asks only whether there is a second key, because finding the oldest would read them all on the apply thread. */
        private Command creation(Bytes prefix, long lease, ByteString value) {
            KeyRange all = KeyRange.newBuilder()
                    .setStart(ByteString.copyFrom(prefix.array()))
                    .setEnd(ByteString.copyFrom(KeySpan.prefix(prefix).end().orElseThrow().array()))
                    .build();
            Operation own = Operation.newBuilder().setGet(Get.newBuilder().setKey(keyBytes)).build();
            Operation others =
                    Operation.newBuilder().setRange(Range.newBuilder().setRange(all).setLimit(1).setContent(Range.Content.KEYS)).build();
            return Command.newBuilder()
                    .setTxn(Txn.newBuilder()
                            .addCompare(KeyLocks.createdAt(keyBytes, 0))
                            .addThen(Operation.newBuilder().setPut(Put.newBuilder().setKey(keyBytes).setValue(value).setLease(lease)))
                            .addThen(own)
                            .addThen(others)
                            .addOtherwise(own)
                            .addOtherwise(others))
                    .build();
        }

        /**
         * Ends one call. May block.
         *
         * @param createRevision the create revision of the key that the call held, or 0
         * @param first the queue's first key as the call last saw it
         */
        synchronized void leave(Ending ending, long createRevision, Bytes prefix, Optional<Place> first) {
            if (ending == Ending.DELIVERED) {
                delivered = Math.max(delivered, createRevision);
            }
            try {
                boolean last = calls.decrementAndGet() == 0;
                if (last && ending != Ending.SHED && (unsureFrom != 0 || queued != delivered)) {
                    withdraw(ending, prefix, first);
                }
            } finally {
                claims.computeIfPresent(key, (_, claim) -> claim.calls.get() == 0 ? null : claim);
            }
        }

        /** Tells the claim that its key no longer exists. */
        synchronized void gone(long createRevision) {
            if (queued == createRevision) {
                queued = delivered;
            }
        }

        private void withdraw(Ending ending, Bytes prefix, Optional<Place> lastSeen) {
            boolean evenIfFirst = ending == Ending.CANCELLED && (unsureFrom != 0 || created == queued);
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                try {
                    Optional<Place> seen = attempt == 1 ? lastSeen : Optional.empty();
                    if (evenIfFirst
                            ? delete(Txn.newBuilder(), AT_ONCE)
                            : deleteBehind(seen.or(() -> OldestKeys.read(queries, prefix).first()))) {
                        return;
                    }
                } catch (RuntimeException e) {
                    Refusal refusal = Refusal.from(e).orElseThrow(() -> e);
                    if (attempt == ATTEMPTS || !PASSING.contains(refusal.kind())) {
                        LOG.debug("The key of a cancelled waiter stays until its lease ends: {}", refusal.detail());
                        return;
                    }
                    // By now the client may hold the lock through another node.
                    evenIfFirst = false;
                }
            }
        }

        /** Deletes the key only while the older key {@code first} exists. Returns false if that older key is gone. */
        private boolean deleteBehind(Optional<Place> first) {
            if (first.isEmpty() || first.get().createRevision() >= (unsureFrom != 0 ? unsureFrom : queued)) {
                return true;
            }
            Compare older = KeyLocks.createdAt(ByteString.copyFrom(first.get().key().array()), first.get().createRevision());
            return delete(Txn.newBuilder().addCompare(older), Optional.empty());
        }

        /** Returns whether the comparisons in {@code onlyIf} held. */
        private boolean delete(Txn.Builder onlyIf, Optional<Duration> within) {
            Compare same = unsureFrom == 0
                    ? KeyLocks.createdAt(keyBytes, queued)
                    : KeyLocks.createdAt(keyBytes, unsureFrom).toBuilder().setRelation(Compare.Relation.GREATER_OR_EQUAL).build();
            Txn.Builder deletion =
                    Txn.newBuilder().addCompare(same).addThen(Operation.newBuilder().setDelete(Delete.newBuilder().setKey(keyBytes)));
            return writes.withdraw(onlyIf.addThen(Operation.newBuilder().setTxn(deletion)).build(), within).getTxn().getSucceeded();
        }
    }
}
