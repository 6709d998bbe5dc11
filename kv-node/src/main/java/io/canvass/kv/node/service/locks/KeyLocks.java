package io.canvass.kv.node.service.locks;

import java.time.Duration;
import java.util.Optional;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.LeaseOperations;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Refusal;
import io.canvass.kv.node.service.RefusedCommand;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Waits;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compare;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.core.Bytes;

/**
 * Locks and elections that consist of ordinary keys, as in etcd. Each contender has the key {@code name/lease}, and the oldest
 * key under {@code name/} wins. Clients that write such keys themselves take part in the same queue. These locks are unrelated
 * to those of {@link Queues}. Thread-safe.
 */
public final class KeyLocks {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(60);

    final GuardedQueries queries;
    final ReadBarrier reads;
    final Waits waits;
    final Queues limit;
    final KeyQueues queues;
    final KeyClaims claims;

    private final Writes writes;
    private final LeaseOperations leases;

    /** @param revision a revision at which the entry was the oldest */
    public record Leader(long revision, StoredValue entry) {}

    record Oldest(long revision, Optional<Leader> leader) {}

    public KeyLocks(
            Writes writes,
            GuardedQueries queries,
            ReadBarrier reads,
            Waits waits,
            Queues limit,
            KeyQueues queues,
            KeyClaims claims,
            LeaseOperations leases) {
        this.writes = writes;
        this.queries = queries;
        this.reads = reads;
        this.waits = waits;
        this.limit = limit;
        this.queues = queues;
        this.claims = claims;
        this.leases = leases;
    }

    /**
     * Prepares a call for a lock. Nothing happens before its first step.
     *
     * @param lease 0 for a new lease of 60 seconds
     */
    public KeyWait lock(ByteString name, long lease) {
        return new KeyWait(this, KeyWait.Kind.LOCK, shortPrefix(name), lease, ByteString.EMPTY);
    }

    /** Like {@link #lock}, but also gives the key a value, even if it exists. */
    public KeyWait campaign(ByteString name, long lease, ByteString value) {
        return new KeyWait(this, KeyWait.Kind.CAMPAIGN, shortPrefix(name), lease, value);
    }

    /** Deletes the key if it exists. */
    public Result unlock(ByteString key) {
        // With a comparison, it also works under a protected prefix.
        Compare exists = Compare.newBuilder().setKey(key).setRelation(Compare.Relation.EQUAL).setExists(true).build();
        return write(exists, Operation.newBuilder().setDelete(Delete.newBuilder().setKey(key)), Repeat.UNSAFE);
    }

    /** Deletes the key if it has this create revision. */
    public Result resign(ByteString key, long createRevision) {
        return write(createdAt(key, createRevision), Operation.newBuilder().setDelete(Delete.newBuilder().setKey(key)), Repeat.SAFE);
    }

    /**
     * Writes the key if it has this create revision. The result's transaction says whether it had.
     *
     * @param lease as in {@link #lock}
     * @throws RefusedCommand if no lease can be granted
     */
    public Result proclaim(ByteString key, long createRevision, long lease, ByteString value) {
        return rewrite(Bytes.wrap(key.toByteArray()), createRevision, leaseOrNew(lease), value);
    }

    Result rewrite(Bytes key, long createRevision, long lease, ByteString value) {
        Put.Builder put = Put.newBuilder().setKey(ByteString.copyFrom(key.array())).setValue(value).setLease(lease);
        return write(createdAt(put.getKey(), createRevision), Operation.newBuilder().setPut(put), Repeat.SAFE);
    }

    /** Reads the oldest key linearizably. */
    public Optional<Leader> leader(ByteString name) {
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        return oldest(prefix(name)).leader();
    }

    /** Opens a feed that ends with the current request. May block. */
    public LeaderFeed observe(ByteString name) {
        return new LeaderFeed(this, prefix(name));
    }

    Oldest oldest(Bytes prefix) {
        while (true) {
            OldestKeys keys = OldestKeys.read(queries, prefix);
            long revision = keys.readRevision();
            try {
                Optional<KvReader.Lookup> first = keys.first().map(place -> queries.get(place.key(), revision));
                return new Oldest(revision, first.flatMap(KvReader.Lookup::value).map(entry -> new Leader(revision, entry)));
            } catch (RevisionCompactedException _) {
                // A compaction came between the two reads.
            }
        }
    }

    long leaseOrNew(long lease) {
        if (lease != 0) {
            return lease;
        }
        try {
            return newLease();
        } catch (Refusal e) {
            if (e.kind() != Refusal.Kind.OUTCOME_UNKNOWN) {
                throw e;
            }
            // The leader has changed. If the first lease was granted, it has no keys and soon expires.
            return newLease();
        }
    }

    private long newLease() {
        return RefusedCommand.accepted(leases.grant(DEFAULT_TTL.toMillis())).getLease().getId();
    }

    private Result write(Compare condition, Operation.Builder operation, Repeat repeat) {
        return writes.write(Command.newBuilder().setTxn(Txn.newBuilder().addCompare(condition).addThen(operation)).build(), repeat);
    }

    /** A waiting call holds no budget for its key. */
    private static Bytes shortPrefix(ByteString name) {
        if (name.size() > ApplyLimits.MAX_NAME_BYTES) {
            throw Refusal.of(Refusal.Kind.KEY_TOO_LARGE, "The name is " + name.size() + " bytes long, but at most "
                    + ApplyLimits.MAX_NAME_BYTES + " are allowed. Nothing was written.").ofLimit("name-size", ApplyLimits.MAX_NAME_BYTES);
        }
        return prefix(name);
    }

    private static Bytes prefix(ByteString name) {
        return Bytes.wrap(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
    }

    /** Go prints a negative ID with a minus sign, and its clients must arrive at the same key. */
    static Bytes key(Bytes prefix, long lease) {
        return Bytes.wrap(ByteString.copyFrom(prefix.array()).concat(ByteString.copyFromUtf8(Long.toString(lease, 16))).toByteArray());
    }

    static Compare createdAt(ByteString key, long revision) {
        return Compare.newBuilder().setKey(key).setRelation(Compare.Relation.EQUAL).setCreateRevision(revision).build();
    }
}
