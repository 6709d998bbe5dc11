package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.DeniedException.Why;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.watch.WatchGroup;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvQueries.FeedPage;
import io.canvass.kv.store.KvQueries.FeedPosition;
import io.canvass.kv.store.KvQueries.History;
import io.canvass.kv.store.KvQueries.LeasePage;
import io.canvass.kv.store.KvQueries.LockQueue;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.KvQueries.RangePage;
import io.canvass.kv.store.PinnedView;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockSpace;
import io.canvass.proto.kv.v1.MigrationPage;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;

/**
 * The only way for an API to read the store. Every read, including each page, is checked against the current caller's
 * permissions, and a large result is counted against the memory budget. On {@code /v1}, another principal's lease is reported
 * as not found.
 */
public final class GuardedQueries implements KvQueries {
    private static final long TURN_NANOS = 1_000_000;

    private final Host host;
    private final KvQueries queries;
    private final Security security;

    public GuardedQueries(Host host, KvQueries queries, Security security) {
        this.host = host;
        this.queries = queries;
        this.security = security;
    }

    /** For reads whose data is never returned to a caller. */
    public KvQueries unguarded() {
        return queries;
    }

    @Override
    public Lookup get(Bytes key) {
        require(RequiredPermission.on(Right.READ, key));
        return read(() -> queries.get(key), ResultBytes::of);
    }

    @Override
    public Optional<Lookup> getCached(Bytes key) {
        boolean allowed = !security.isOn() || security.may(security.current().caller(), RequiredPermission.on(Right.READ, key));
        // A large value needs a memory reservation, and this caller cannot wait for one.
        return allowed ? queries.getCached(key).filter(found -> ResultBytes.of(found) <= Admitted.SMALL_BYTES) : Optional.empty();
    }

    @Override
    public Lookup get(Bytes key, long revision) {
        require(RequiredPermission.on(Right.READ, key));
        return read(() -> queries.get(key, revision), ResultBytes::of);
    }

    @Override
    public RangePage range(RangeQuery query) {
        // A delete returns the number of keys, so permission to delete also allows counting.
        require(query.content() == RangeQuery.Content.COUNT
                ? new RequiredPermission(List.of(Right.READ, Right.WRITE), query.span(), false)
                : RequiredPermission.on(Right.READ, query.span()));
        return scan(() -> queries.range(query), ResultBytes::of);
    }

    /** Pins the current state. The view is closed when the current request ends, at the latest. */
    @Override
    public PinnedView pin() {
        return pin(() -> {});
    }

    /** @param beforeScan may end the read by throwing */
    PinnedView pin(Runnable beforeScan) {
        PinnedView view = queries.pin();
        view.guardWith(new PinnedView.Guard() {
            private long turnBeganNanos = host.nanoTime();

            @Override
            @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted, so a long read would delay other requests.
            public void giveWay() {
                if (host.nanoTime() - turnBeganNanos > TURN_NANOS) {
                    Thread.yield();
                    turnBeganNanos = host.nanoTime();
                }
            }

            @Override
            public void require(RequiredPermission need) {
                GuardedQueries.this.require(need);
            }

            @Override
            public <T> T scan(Supplier<T> slice) {
                beforeScan.run();
                return GuardedQueries.scan(slice, _ -> 0);
            }
        });
        Admitted.current().ifPresent(request -> request.onClose(view::close));
        return view;
    }

    @Override
    public History history(Bytes key, OptionalLong before, int limit, long maxBytes) {
        require(RequiredPermission.on(Right.READ, key));
        return scan(() -> queries.history(key, before, limit, maxBytes), ResultBytes::of);
    }

    @Override
    public RecentChanges recentChanges(KeySpan span, int limit, long maxBytes) {
        require(RequiredPermission.on(Right.READ, span));
        return scan(() -> queries.recentChanges(span, limit, maxBytes), ResultBytes::of);
    }

    /**
     * Requires the read right on all keys. Watches read the feed through the watch hub instead, and check the right on their
     * own range.
     */
    @Override
    public FeedPage changes(FeedPosition from, int maxChanges, long maxBytes, Previous previous) {
        require(RequiredPermission.on(Right.READ, KeySpan.ALL));
        return scan(() -> queries.changes(from, maxChanges, maxBytes, previous), WatchGroup::heapOf);
    }

    @Override
    public Optional<LeaseInfo> lease(long id) {
        return queries.lease(id).filter(lease -> sharesLeases() || isUsable(lease));
    }

    private boolean sharesLeases() {
        return security.current().caller() instanceof Caller.Known known && known.sharesLeases();
    }

    /** Whether the lease is the caller's, or the caller may read its keys and use its locks. */
    boolean isListed(LeaseInfo lease) {
        Caller caller = security.current().caller();
        return isUsable(lease) || (sharesLeases() && scan(() -> queries.mayEnd(lease.getId(), need -> security.may(
                caller, need.anyOf().contains(Right.WRITE) ? RequiredPermission.on(Right.READ, need.span()) : need)), _ -> 0));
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
        return everyonesLeases(after, limit);
    }

    /** Checks no right. Return only the leases that pass {@link #isListed}. */
    LeasePage everyonesLeases(long after, int limit) {
        return scan(() -> queries.leases(after, limit), ResultBytes::of);
    }

    @Override
    public List<Bytes> leaseKeys(long id, Optional<Bytes> after, int limit) {
        Optional<LeaseInfo> lease = lease(id);
        boolean own = lease.filter(this::isUsable).isPresent();
        List<Bytes> keys = lease.isPresent() ? scan(() -> queries.leaseKeys(id, after, limit), ResultBytes::ofKeys) : List.of();
        Caller caller = security.current().caller();
        if (security.isOn()
                && !keys.stream().allMatch(key -> security.may(caller, RequiredPermission.on(Right.READ, key))
                        || (own && security.may(caller, RequiredPermission.on(Right.WRITE, key))))) {
            throw security.deny(Why.FORBIDDEN, "The lease has keys that the principal may neither read nor write.");
        }
        return keys;
    }

    /** Whether more keys may follow this result of {@link #leaseKeys}. */
    public static boolean isFull(List<Bytes> leaseKeys, int limit) {
        return leaseKeys.size() == limit || leaseKeys.stream().mapToLong(Bytes::size).sum() >= LEASE_KEYS_BYTES;
    }

    @Override
    public boolean mayEnd(long lease, Predicate<RequiredPermission> allowed) {
        return queries.mayEnd(lease, allowed);
    }

    @Override
    public LockQueue lock(LockSpace space, Bytes name, int limit) {
        require(RequiredPermission.on(Right.LOCK, name));
        return read(() -> queries.lock(space, name, limit), ResultBytes::of);
    }

    @Override
    public LockPage locks(LockSpace space, Bytes prefix, Optional<Bytes> after, int limit) {
        require(RequiredPermission.on(Right.LOCK, KeySpan.prefix(prefix)));
        return scan(() -> queries.locks(space, prefix, after, limit), ResultBytes::of);
    }

    @Override
    public Optional<Ticket> ticket(LockSpace space, Bytes name, Bytes owner) {
        require(RequiredPermission.on(Right.LOCK, name));
        return queries.ticket(space, name, owner);
    }

    @Override
    public Optional<Renewable> renewable(LockAcquire ask) {
        require(RequiredPermission.on(Right.LOCK, Bytes.wrap(ask.getName().toByteArray())));
        return queries.renewable(ask);
    }

    private static <T> T read(Supplier<T> read, ToLongFunction<T> size) {
        Optional<Admitted> request = Admitted.current();
        return request.isPresent() ? request.get().read(read, size) : read.get();
    }

    private static <T> T scan(Supplier<T> read, ToLongFunction<T> size) {
        Optional<Admitted> request = Admitted.current();
        return request.isPresent() ? request.get().scan(read, size) : read.get();
    }

    private void require(RequiredPermission need) {
        security.requireCurrent(need);
    }

    @Override
    public MigrationPage migration(Migrated what, Bytes after) {
        require(RequiredPermission.of(Right.ADMIN));
        return scan(() -> queries.migration(what, after), page -> 2L * page.getSerializedSize());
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
