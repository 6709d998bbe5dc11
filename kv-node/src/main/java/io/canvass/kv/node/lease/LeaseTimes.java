package io.canvass.kv.node.lease;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

import io.canvass.kv.node.replication.LoggedRenewals;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.LeaseChange;
import io.canvass.kv.store.LeaseOwners;
import io.canvass.kv.store.StoreObserver;
import io.canvass.kv.store.model.AuthState;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseInfo;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.Ticket;
import io.canvass.raft.core.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Updates this node's {@link LeaseClock} from applied entries and proposed renewals. Thread-safe. */
public final class LeaseTimes implements StoreObserver, LoggedRenewals {
    private static final int LOADED_AT_ONCE = 1000;
    private static final Logger LOG = LoggerFactory.getLogger(LeaseTimes.class);

    private final LeaseClock clock = new LeaseClock();
    private final Hindrances hindrances = new Hindrances();
    /** When each thread began to look up a lock's lease. If the disk hangs, that renewal does not reach the log. */
    private final Map<Thread, Long> lookups = new ConcurrentHashMap<>();

    private final LongSupplier nanoTime;
    private volatile @Nullable KvStore store;
    /** The clock knows no lease during a migration, so that none expires. It loads them all at the end. */
    private volatile boolean migrating;
    private volatile StoreState reached = StoreState.EMPTY;
    private volatile AuthState auth = AuthState.EMPTY;

    /** @param nanoTime a monotonic clock like {@link System#nanoTime}, never the wall clock */
    public LeaseTimes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Call this once, before any entry is applied. Otherwise a lease could be loaded after its deletion. */
    void attach(KvStore opened) {
        store = opened;
        auth = opened.auth();
        load(opened);
        reached = opened.state();
        opened.observe(this);
    }

    LeaseClock clock() {
        return clock;
    }

    /** The latest state whose changes the lease clock has received. The store's own state can be ahead of it. */
    StoreState reached() {
        return reached;
    }

    AuthState auth() {
        return auth;
    }

    @Override
    public void authChanged(AuthState changed) {
        auth = changed;
    }

    Hindrances hindrances() {
        return hindrances;
    }

    /** How long each read of a lock's lease has been waiting. */
    LongStream lookupNanos(long nowNanos) {
        return lookups.values().stream().mapToLong(since -> nowNanos - since);
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    public int size() {
        return clock.size();
    }

    public LeaseOwners owners() {
        return clock.owners();
    }

    /** See {@link LeaseClock#remainingNanos}. */
    OptionalLong remainingNanos(long lease) {
        return clock.remainingNanos(lease, nanoTime());
    }

    @Override
    public void applied(StoreState state, List<LeaseChange> leaseChanges) {
        if (migrating == state.migrating()) {
            clock.applied(leaseChanges, nanoTime());
            reached = state;
        } else {
            installed(state);
        }
    }

    /** Reloading the leases blocks the apply thread, but only briefly compared with installing the snapshot. */
    @Override
    public void installed(StoreState state) {
        KvStore installed = store;
        if (installed != null) {
            clock.clear();
            load(installed);
        }
        reached = state;
    }

    private void load(KvStore from) {
        migrating = from.state().migrating();
        clock.applied(List.of(new LeaseChange.TimeReached(from.checkpointTime())), nanoTime());
        long last = 0;
        boolean more = !migrating;
        while (more) {
            KvQueries.LeasePage page = from.queries().leases(last, LOADED_AT_ONCE);
            for (LeaseInfo lease : page.leases()) {
                clock.load(lease, nanoTime());
                last = lease.getId();
            }
            more = page.more();
        }
    }

    @Override
    public boolean concern(Command command) {
        return command.hasLeaseRenew() || command.hasLeasesRenew() || command.hasLockAcquire();
    }

    @Override
    public <T> CompletableFuture<T> during(Command command, Supplier<CompletableFuture<T>> proposal) {
        List<Long> leases = clock.leads() ? leasesOf(command) : List.of();
        if (leases.isEmpty()) {
            return proposal.get();
        }
        long receivedNanos = nanoTime();
        leases.forEach(lease -> clock.received(lease, receivedNanos));
        CompletableFuture<T> proposed = proposal.get();
        CompletableFuture<T> _ = proposed.whenComplete((_, failure) -> {
            if (failure == null) {
                hindrances.renewalApplied();
            } else {
                hindrances.renewalFailed(nanoTime());
            }
            leases.forEach(lease -> clock.answered(lease, receivedNanos));
        });
        return proposed;
    }

    private List<Long> leasesOf(Command command) {
        return command.hasLeasesRenew() ? command.getLeasesRenew().getLeaseList() : leaseOf(command).stream().boxed().toList();
    }

    /** The lease that the command renews, if any. */
    private OptionalLong leaseOf(Command command) {
        if (command.hasLeaseRenew()) {
            return OptionalLong.of(command.getLeaseRenew().getLease());
        }
        KvStore opened = store;
        if (!command.hasLockAcquire() || opened == null) {
            return OptionalLong.empty();
        }
        LockAcquire ask = command.getLockAcquire();
        try {
            return lookUp(() -> leaseOf(opened, ask));
        } catch (StoreException e) {
            // Propose the command anyway. Applying it will report the error.
            LOG.debug("Cannot read the lease of the lock that is being renewed", e);
            return OptionalLong.empty();
        }
    }

    @Override
    public <T> T lookUp(Supplier<T> read) {
        lookups.put(Thread.currentThread(), nanoTime());
        try {
            return read.get();
        } finally {
            lookups.remove(Thread.currentThread());
        }
    }

    private static OptionalLong leaseOf(KvStore opened, LockAcquire ask) {
        return opened.ticket(
                        ask.getSpace(),
                        Bytes.wrap(ask.getName().toByteArray()),
                        Bytes.wrap(ask.getOwner().toByteArray()))
                .map(Ticket::getLease)
                .filter(lease -> !ask.hasLease() || ask.getLease() == lease)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }
}
