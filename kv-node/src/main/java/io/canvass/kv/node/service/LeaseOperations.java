package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Gatherers;

import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.lease.LeaseDeadlines;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.RequiredPermission;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseGrant;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LeaseRevoke;
import io.canvass.proto.kv.v1.Refused;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;

/**
 * The operations on leases that take several reads or writes. All are linearizable, check the current caller's rights, and
 * may block. Thread-safe.
 */
public final class LeaseOperations {
    /**
     * Random IDs are far from the small numbers that clients choose. They have 12 hexadecimal and 14 decimal digits, so they
     * survive JavaScript's numbers and Lua's formatting.
     */
    private static final long FIRST_RANDOM_ID = 1L << 44;
    private static final long RANDOM_IDS_END = 1L << 46;

    private static final int PAGE_ITEMS = 1000;
    private static final int REVOKED_AT_ONCE = 64;
    private static final long LISTED_LEASE_BYTES = 64;

    private static final Duration LEADER_PAUSE = Duration.ofMillis(25);

    private final Host host;
    private final Writes writes;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final LeaseDeadlines deadlines;
    private final Security security;
    private final KvProperties settings;

    /** @param remainingMillis empty if the leader did not answer */
    public record Timed(LeaseInfo lease, OptionalLong remainingMillis) {}

    /** The result of {@link #revokeOf}. If there are further leases, {@code next} is the last one that was read. */
    public record Revoked(int count, Optional<Long> next) {}

    public LeaseOperations(
            Host host,
            Writes writes,
            ReadBarrier reads,
            GuardedQueries queries,
            LeaseDeadlines deadlines,
            Security security,
            KvProperties settings) {
        this.host = host;
        this.writes = writes;
        this.reads = reads;
        this.queries = queries;
        this.deadlines = deadlines;
        this.security = security;
        this.settings = settings;
    }

    /** Grants a lease under a random ID. */
    public Result grant(long ttlMillis) {
        while (true) {
            Result result = grant(ttlMillis, host.random().nextLong(FIRST_RANDOM_ID, RANDOM_IDS_END));
            if (result.getRefused().getReason() != Refused.Reason.LEASE_EXISTS) {
                return result;
            }
        }
    }

    /** @param id not 0 */
    public Result grant(long ttlMillis, long id) {
        LeaseGrant grant = LeaseGrant.newBuilder().setTtlMillis(ttlMillis).setId(id).build();
        return writes.write(Command.newBuilder().setLeaseGrant(grant).build(), Repeat.UNSAFE);
    }

    /** Revokes a lease, and returns when all its keys are deleted. That takes several revisions for a large lease. */
    public Result revoke(long id) {
        Result result = writes.write(Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLease(id)).build(), Repeat.SAFE);
        // A lease that is already ending counts as not found.
        if (result.getLeaseEnded().getMore() || result.getRefused().getReason() == Refused.Reason.LEASE_NOT_FOUND) {
            awaitEnd(id);
            return result.toBuilder().setRevision(queries.revision()).build();
        }
        return result;
    }

    /** Revokes the owner's leases among the next page of all leases. Needs the admin right, and is safe to repeat. */
    public Revoked revokeOf(String owner, long after) {
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        KvQueries.LeasePage page = queries.leases(after, PAGE_ITEMS);
        List<List<Command>> rounds = page.leases().stream()
                .filter(lease -> lease.getOwner().equals(owner) && !lease.getEnding())
                .map(lease -> LeaseRevoke.newBuilder().setLease(lease.getId()))
                .map(revoke -> Command.newBuilder().setLeaseRevoke(revoke).build())
                .gather(Gatherers.windowFixed(Math.min(REVOKED_AT_ONCE, settings.request().maxInFlight())))
                .toList();
        int count = 0;
        try {
            for (List<Command> round : rounds) {
                for (Pending<Result> write : round.stream().map(one -> writes.begin(one, Repeat.SAFE)).toList()) {
                    count += write.get().hasLeaseEnded() ? 1 : 0;
                }
            }
        } catch (Refusal e) {
            throw Refusal.unknown("Some of the leases may be left. One failed with: " + e.getMessage(), Repeat.SAFE);
        }
        return new Revoked(count, page.more() ? Optional.of(page.leases().getLast().getId()) : Optional.empty());
    }

    /** Waits as long as the leader keeps deleting. */
    private void awaitEnd(long id) {
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        long attached = Long.MAX_VALUE;
        long progressNanos = host.nanoTime();
        for (Optional<LeaseInfo> lease = ending(id); lease.isPresent(); lease = ending(id)) {
            if (lease.get().getAttached() < attached) {
                attached = lease.get().getAttached();
                progressNanos = host.nanoTime();
            } else if (host.nanoTime() - progressNanos > settings.request().timeout().toNanos()) {
                throw Refusal.unknown("The lease is revoked, but " + attached + " of its keys are not deleted yet.", Repeat.SAFE);
            }
            pause();
        }
    }

    private Optional<LeaseInfo> ending(long id) {
        return queries.lease(id).filter(LeaseInfo::getEnding);
    }

    /** Returns a lease with its remaining time, or empty if there is none. */
    public Optional<Timed> timed(long id) {
        security.requireCurrent(RequiredPermission.SHARED_LEASES);
        long startNanos = host.nanoTime();
        while (true) {
            reads.awaitFreshness(Consistency.LINEARIZABLE);
            Optional<LeaseInfo> lease = queries.lease(id);
            if (lease.isEmpty()) {
                return Optional.empty();
            }
            // The time so far includes the read's round trip to the leader, and this call needs another.
            long spentNanos = host.nanoTime() - startNanos;
            long leftNanos = Math.max(0, settings.request().timeout().toNanos() - spentNanos);
            Long millis = deadlines.askLeader(List.of(id), Duration.ofNanos(Math.min(spentNanos, leftNanos))).get(id);
            // A leader that is silent or has not applied the grant will be replaced, and its successor knows the time.
            if (millis != null || host.nanoTime() - startNanos > settings.request().timeout().toNanos()) {
                return Optional.of(new Timed(lease.get(), millis == null ? OptionalLong.empty() : OptionalLong.of(millis)));
            }
            pause();
        }
    }

    /** Returns all keys of a lease in ascending order. Call {@link #timed} first. */
    public List<Bytes> keys(long id) {
        List<Bytes> keys = new ArrayList<>();
        long bytes = 0;
        List<Bytes> page;
        do {
            page = queries.leaseKeys(id, keys.isEmpty() ? Optional.empty() : Optional.of(keys.getLast()), PAGE_ITEMS);
            keys.addAll(page);
            bytes += ResultBytes.ofKeys(page);
            hold(bytes);
        } while (GuardedQueries.isFull(page, PAGE_ITEMS));
        return keys;
    }

    /** Returns the IDs of the leases that the caller may see, in the order in which they expire. */
    public long[] ids() {
        security.requireCurrent(RequiredPermission.SHARED_LEASES);
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        record Listed(long id, long endMillis, long renewals) {}
        List<Listed> listed = new ArrayList<>();
        long startNanos = host.nanoTime();
        LeaseDeadlines.Whom whom = LeaseDeadlines.Whom.LEADER;
        long after = 0;
        KvQueries.LeasePage page;
        do {
            page = queries.everyonesLeases(after, LeaseDeadlines.MAX_LEASES);
            after = page.leases().isEmpty() ? after : page.leases().getLast().getId();
            List<LeaseInfo> shown = page.leases().stream().filter(queries::isListed).toList();
            Map<Long, Long> left = deadlines.remainingMillis(shown.stream().map(LeaseInfo::getId).toList(), whom);
            if (left.isEmpty() && !shown.isEmpty()) {
                // Do not wait for a silent leader again. The order is then that of the TTLs.
                whom = LeaseDeadlines.Whom.THIS_NODE;
            }
            long nowMillis = Duration.ofNanos(host.nanoTime() - startNanos).toMillis();
            for (LeaseInfo lease : shown) {
                listed.add(new Listed(lease.getId(), nowMillis + left.getOrDefault(lease.getId(), lease.getTtlMillis()), lease.getRenewals()));
            }
            hold(listed.size() * LISTED_LEASE_BYTES);
        } while (page.more());
        // The renewal count starts at the grant's log index, which orders the grants of one millisecond.
        listed.sort(Comparator.comparingLong(Listed::endMillis).thenComparingLong(Listed::renewals));
        return listed.stream().mapToLong(Listed::id).toArray();
    }

    private static void hold(long bytes) {
        Admitted.current().orElseThrow().holdResult(bytes);
    }

    private void pause() {
        try {
            host.sleep(LEADER_PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Refusal.unknown("This node stopped while it waited for the leader.", Repeat.SAFE);
        }
    }
}
