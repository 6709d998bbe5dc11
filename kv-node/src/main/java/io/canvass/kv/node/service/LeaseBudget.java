package io.canvass.kv.node.service;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.security.SharedBudget;
import io.canvass.kv.store.LeaseDemand;
import io.canvass.kv.store.LeaseOwners;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Principal;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.runtime.Host;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a write before it is proposed, if its new leases would not fit the heap of every member. The state machine
 * cannot do that, because its limit must be the same on all nodes and in all releases.
 *
 * <p>A node counts the leases that it has applied, and its own writes in flight. The cluster can therefore exceed the
 * budget by the writes of other nodes, and by this node's lag. Above the budget lies the reserve of a
 * {@link SharedBudget}. Thread-safe.
 */
public final class LeaseBudget {
    private static final String NAME = "capacity.leases";
    private static final Logger LOG = LoggerFactory.getLogger(LeaseBudget.class);

    private final Host host;
    private final Sources from;
    private final ReadBarrier reads;
    private final Security security;
    // The leases reserved by all writes that have begun, and by all that have ended. The difference is in flight.
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();

    private final AtomicLong loggedMinute = new AtomicLong(Long.MIN_VALUE);

    /**
     * @param count the leases on this node's heap; must not block
     * @param demand see {@link LeaseDemand#in}
     */
    public record Sources(
            LeaseLimit limit, IntSupplier count, LeaseOwners owners, Function<Command, LeaseDemand> demand) {}

    public LeaseBudget(Host host, Sources from, ReadBarrier reads, Security security) {
        this.host = host;
        this.from = from;
        this.reads = reads;
        this.security = security;
    }

    /** The smallest budget of all members. */
    int maxLeases() {
        return from.limit.smallest().leases();
    }

    int count() {
        return from.count.getAsInt();
    }

    List<SharedBudget.Holder> holders() {
        LeaseOwners owners = from.owners;
        return owners.names().stream().map(name -> new SharedBudget.Holder(name, name, owners.leasesOf(name))).toList();
    }

    /**
     * Lets the command exceed the state machine's limit on leases, if the count is near that limit and the caller holds
     * few leases. The entry carries this decision, so that all replicas agree.
     */
    Command withReserve(Command command) {
        int limit = (int) ApplyLimits.MAX_LEASES;
        // Other nodes may have added leases that this one has not applied.
        int most = count() < limit - ApplyLimits.RESERVED_LEASES ? 0 : LeaseDemand.atMost(command);
        return most > 0 && !command.hasMigration()
                        && SharedBudget.allows(limit, Math.max(limit, count()), held(command), most)
                ? command.toBuilder().setUsesLeaseReserve(true).build()
                : command;
    }

    /** The number of applied leases of the command's caller. A migration counts as holding all leases. */
    private long held(Command command) {
        Optional<Principal> author =
                command.hasAuthority() ? security.auth().author(command.getAuthority()) : Optional.empty();
        return command.hasMigration()
                ? Integer.MAX_VALUE
                : from.owners.leasesOf(author.map(Principal::leaseOwner).orElse(""));
    }

    /**
     * Starts the write, and counts its new leases until it has ended. Blocks only for a command that can add leases,
     * and only near the limit or in a migration.
     *
     * @throws Refusal if the leases do not fit
     */
    <T> CompletableFuture<T> admit(Command command, Supplier<CompletableFuture<T>> write) {
        int reserved = reserve(command);
        if (reserved == 0) {
            return write.get();
        }
        try {
            return write.get().whenComplete((_, _) -> ended.addAndGet(reserved));
        } catch (RuntimeException | Error e) {
            ended.addAndGet(reserved);
            throw e;
        }
    }

    private int reserve(Command command) {
        LeaseLimit.Budget budget = from.limit.smallest();
        int most = budget.leases() >= ApplyLimits.MAX_LEASES ? 0 : LeaseDemand.atMost(command);
        if (most == 0) {
            return 0;
        }
        long endedBefore = ended.get();
        // The leases of a migration reach the heap only at its end.
        if (!command.hasMigration() && take(command, new LeaseDemand(count(), most), endedBefore, budget)) {
            return most;
        }
        LeaseDemand demand = from.demand.apply(command);
        if (!take(command, demand, endedBefore, budget)) {
            // This node may not have applied the lease that the command renews, or the latest releases.
            reads.awaitFreshness(Consistency.LINEARIZABLE);
            endedBefore = ended.get();
            demand = from.demand.apply(command);
            if (!take(command, demand, endedBefore, budget)) {
                throw refusal(demand, budget);
            }
        }
        return demand.added();
    }

    /**
     * @param endedBefore read before the stored leases were counted, so that every write counts as stored or in flight
     */
    private boolean take(Command command, LeaseDemand demand, long endedBefore, LeaseLimit.Budget budget) {
        long held = held(command);
        // The leases in flight may all be this caller's.
        LongPredicate fits = sum -> SharedBudget.allows(
                budget.leases(), demand.stored() + sum - endedBefore, held + sum - endedBefore, demand.added());
        return demand.added() == 0 || fits.test(begun.getAndUpdate(sum -> fits.test(sum) ? sum + demand.added() : sum));
    }

    private Refusal refusal(LeaseDemand demand, LeaseLimit.Budget budget) {
        String state = "The cluster has " + demand.stored() + " leases, and the heap of " + budget.nodeId()
                + " has space for " + budget.leases() + " (" + NAME + ").";
        long minute = TimeUnit.NANOSECONDS.toMinutes(host.nanoTime());
        if (loggedMinute.getAndSet(minute) != minute) {
            LOG.warn("Rejecting new leases. {} Give that node a larger heap, or revoke unused leases", state);
        }
        return Refusal.of(Refusal.Kind.LEASE_BUDGET_EXCEEDED, state + " This attempt would add " + demand.added()
                        + ", and was not applied. Revoke unused leases, or attach several keys to one lease.")
                .ofLimit(NAME, budget.leases())
                .with("actual", demand.stored());
    }
}
