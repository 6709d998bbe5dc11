package io.canvass.kv.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.MemoryBudget;
import io.canvass.kv.node.replication.ResultMemory;
import io.canvass.kv.node.support.tasks.GuardedScheduler;
import io.canvass.raft.runtime.Host;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** What all requests on this node may use together. {@link Admitted} takes and returns the parts. Thread-safe. */
public final class Budgets implements MeterBinder {
    // The names of the limits, in refusals and in metrics.
    static final String BODIES = "capacity.body_bytes";
    static final String RESULTS = ResultMemory.LIMIT;
    static final String RESPONSES = "capacity.response_bytes";
    static final String ACTIVE_REQUESTS = "capacity.active_requests";
    static final String LOG = "capacity.log_bytes";
    static final String WAITERS = "capacity.waiters";
    static final String SCANS = "capacity.scans";
    static final String STORE_READS = "capacity.store_reads";

    /** How long a client may neither send nor read while others wait for its memory or thread. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    final Host host;
    final Memory bodies;
    public final Memory results;
    /** For lists, which are read while their clients take them. That can take minutes, so they hold no other budget. */
    final Memory responses;
    /**
     * The part of {@link #responses} that watchers may hold or wait for. One revision can make thousands of them ask.
     */
    final Memory revisions;
    final Turns turns;
    /** The longest wait for a budget by a request that has begun its work. */
    final Duration longWait;

    private final LogShare smallWrites;
    private final LogShare largeWrites;
    private final int maxActive;
    private final Semaphore active;
    private final Holders activeHolders;
    /** Places for requests that wait for memory or a scan. They must leave threads for small requests. */
    private final Semaphore queued;
    /** A range read builds its page before its size is known, and more of them than cores would not finish sooner. */
    private final int maxScans = Math.max(4, 2 * Runtime.getRuntime().availableProcessors());
    private final Semaphore scans = new Semaphore(maxScans, true);

    /** @param use what the memory is for, as a plural noun */
    public record Memory(String name, String use, MemoryBudget budget, Holders holders) {
        Memory(String name, String use, MemoryBudget budget, GuardedScheduler timers) {
            this(name, use, budget, new Holders(timers, PATIENCE, budget::hasWaiters));
        }

        Refusal usedUp() {
            return overloaded("Other requests are using all " + budget.maxBytes() + " bytes of this node's memory for " + use,
                    name, budget.maxBytes());
        }
    }

    /** @param places the most writes in flight, however small they are */
    record LogShare(Memory memory, int places) {
        long charge(long bytes) {
            return Math.max(bytes, memory.budget().maxBytes() / places);
        }
    }

    public Budgets(Capacity capacity, ResultMemory resultMemory, KvProperties settings, GuardedScheduler timers) {
        host = timers.host();
        bodies = new Memory(BODIES, "request bodies", new MemoryBudget(host, capacity.bodyBytes()), timers);
        results = new Memory(RESULTS, "results", resultMemory, timers);
        responses = new Memory(RESPONSES, "large responses", new MemoryBudget(host, capacity.responseBytes()), timers);
        revisions = new Memory(RESPONSES, "large revisions",
                new MemoryBudget(host, capacity.responseBytes() / 4 * 3), timers);
        // The leader refuses what exceeds its log, so each node takes a third. Forwarding keeps places for renewals.
        long log = Math.min(capacity.logBytes(),
                Math.min(settings.raft().maxUncommittedSize().toBytes(), settings.forward().maxInFlightSize().toBytes()));
        int places = Math.min(settings.forward().maxInFlight(), settings.request().maxInFlight());
        smallWrites = new LogShare(new Memory(LOG, "small writes", new MemoryBudget(host, log / 12), timers), Math.ceilDiv(places, 2));
        largeWrites = new LogShare(new Memory(LOG, "large writes", new MemoryBudget(host, log / 4), timers), Math.ceilDiv(places, 4));
        // A quarter of the threads is kept for the steps of waiting requests.
        int steps = Math.ceilDiv(capacity.activeRequests(), 4);
        turns = new Turns(steps, timers);
        maxActive = Math.max(1, capacity.activeRequests() - steps);
        active = new Semaphore(maxActive, true);
        activeHolders = new Holders(timers, PATIENCE, () -> active.availablePermits() == 0);
        queued = new Semaphore(maxActive / 2);
        longWait = settings.request().timeout().dividedBy(2);
    }

    /** Takes a thread for the request if one is free, and returns the action that gives it back. */
    Optional<Runnable> takeThread(Admitted request) {
        if (!active.tryAcquire()) {
            activeHolders.shortage();
            return Optional.empty();
        }
        return Optional.of(holdThread(request));
    }

    /** Like {@link #takeThread}, but waits for one, in order of arrival. */
    Optional<Runnable> awaitThread(Admitted request, Duration wait) throws InterruptedException {
        if (active.availablePermits() == 0) {
            activeHolders.shortage();
        }
        return host.tryAcquire(active, 1, wait.toNanos()) ? Optional.of(holdThread(request)) : Optional.empty();
    }

    /** Where a write of this size waits if its client does not retry. */
    LogShare logFor(long bytes) {
        return bytes > Admitted.SMALL_BYTES ? largeWrites : smallWrites;
    }

    private Runnable holdThread(Admitted request) {
        activeHolders.add(request);
        return () -> {
            activeHolders.remove(request);
            active.release();
        };
    }

    /** Takes a place among the requests that wait for a budget, and returns the action that gives it back. */
    Optional<Runnable> takeQueuePlace() {
        return queued.tryAcquire() ? Optional.of(queued::release) : Optional.empty();
    }

    boolean beginScan(Duration wait) throws InterruptedException {
        return host.tryAcquire(scans, 1, wait.toNanos());
    }

    void endScan() {
        scans.release();
    }

    Refusal tooManyActive() {
        return overloaded(maxActive + " requests are being served by this node", ACTIVE_REQUESTS, maxActive);
    }

    Refusal tooManyScans() {
        return overloaded("Too many requests are waiting to read ranges, of which this node reads " + maxScans + " at a time",
                SCANS, maxScans);
    }

    static Refusal overloaded(String what, String name, long limit) {
        return Refusal.of(Refusal.Kind.OVERLOADED, what + " (" + name + "). Nothing was done. Retry after a second, or use"
                + " another node.").ofLimit(name, limit);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        used(registry, "body_bytes", () -> bodies.budget().usedBytes());
        used(registry, "result_bytes", () -> results.budget().usedBytes());
        used(registry, "response_bytes", () -> responses.budget().usedBytes());
        used(registry, "active_requests", () -> maxActive - active.availablePermits());
    }

    private static void used(MeterRegistry registry, String budget, Supplier<Number> used) {
        Gauge.builder("kv.capacity.used", used)
                .tag("budget", budget)
                .description("The part of a budget that requests hold now")
                .register(registry);
    }
}
