package io.canvass.kv.security;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

import io.canvass.kv.store.KeySpan;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.RangeQuery;
import io.canvass.kv.store.RequiredPermission;
import io.canvass.kv.store.Right;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;

/**
 * Checks the current caller's permissions on every read, including each page, for all endpoints. Another principal's
 * lease is reported as not found.
 */
public final class GuardedQueries implements KvQueries {
    private final KvQueries queries;
    private final Security security;

    public GuardedQueries(KvQueries queries, Security security) {
        this.queries = queries;
        this.security = security;
    }

    @Override
    public Lookup get(Bytes key) {
        require(RequiredPermission.on(Right.READ, key));
        return queries.get(key);
    }

    @Override
    public Optional<Lookup> getCached(Bytes key) {
        boolean allowed = !security.isOn() || security.may(security.current().caller(), RequiredPermission.on(Right.READ, key));
        return allowed ? queries.getCached(key) : Optional.empty();
    }

    @Override
    public Lookup get(Bytes key, long revision) {
        require(RequiredPermission.on(Right.READ, key));
        return queries.get(key, revision);
    }

    @Override
    public RangePage range(RangeQuery query) {
        // A delete returns the number of keys, so permission to delete also allows counting.
        require(query.content() == RangeQuery.Content.COUNT
                ? new RequiredPermission(List.of(Right.READ, Right.WRITE), query.span(), false)
                : RequiredPermission.on(Right.READ, query.span()));
        return queries.range(query);
    }

    @Override
    public History history(Bytes key, OptionalLong before, int limit, long maxBytes) {
        require(RequiredPermission.on(Right.READ, key));
        return queries.history(key, before, limit, maxBytes);
    }

    /**
     * Requires the read right on all keys. Watches read the feed through the watch hub instead, and check the right on their
     * own range.
     */
    @Override
    public FeedPage changes(FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        require(RequiredPermission.on(Right.READ, KeySpan.ALL));
        return queries.changes(from, maxChanges, maxBytes, previous);
    }

    @Override
    public Optional<LeaseInfo> lease(long id) {
        return queries.lease(id).filter(this::isUsable);
    }

    private boolean isUsable(LeaseInfo lease) {
        return !security.isOn()
                || (security.current().caller() instanceof Caller.Known known
                        && security.principal(security.auth(), known)
                                .filter(principal -> principal.owns(lease.getOwner()))
                                .isPresent())
                || security.isAdmin();
    }

    @Override
    public LeasePage leases(long after, int limit) {
        require(RequiredPermission.of(Right.ADMIN));
        return queries.leases(after, limit);
    }

    @Override
    public List<Bytes> leaseKeys(long id, Optional<Bytes> after, int limit) {
        List<Bytes> keys = lease(id).isPresent() ? queries.leaseKeys(id, after, limit) : List.of();
        Caller caller = security.current().caller();
        if (security.isOn()
                && !keys.stream().allMatch(key -> security.may(caller, RequiredPermission.on(Right.READ, key))
                        || security.may(caller, RequiredPermission.on(Right.WRITE, key)))) {
            throw security.forbidden("The lease has keys that the principal may neither read nor write.");
        }
        return keys;
    }

    @Override
    public boolean mayEnd(long lease, Predicate<RequiredPermission> allowed) {
        return queries.mayEnd(lease, allowed);
    }

    @Override
    public LockQueue lock(LockSpace space, Bytes name, int limit) {
        require(RequiredPermission.on(Right.LOCK, name));
        return queries.lock(space, name, limit);
    }

    @Override
    public Optional<Ticket> ticket(LockSpace space, Bytes name, Bytes owner) {
        require(RequiredPermission.on(Right.LOCK, name));
        return queries.ticket(space, name, owner);
    }

    private void require(RequiredPermission need) {
        security.requireCurrent(need);
    }

    @Override
    public long timeMillis() {
        return queries.timeMillis();
    }

    @Override
    public OptionalLong revisionAt(long timeMillis) {
        return queries.revisionAt(timeMillis);
    }

    @Override
    public long revision() {
        return queries.revision();
    }

    @Override
    public long compactRevision() {
        return queries.compactRevision();
    }
}
