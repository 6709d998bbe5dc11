package io.canvass.client;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * A lock or election that only one client can hold at a time. Waiters acquire it in order of arrival. The waiters of one
 * client that have the same {@link #owner} share one place in the store's queue. Immutable and thread-safe.
 *
 * <p>It is not reentrant: two acquisitions never hold it at once, even if they have the same owner.
 */
public final class CanvassLock extends Claimant {
    static final String HOST = hostName();

    /** The status of a response that gives a place behind the holder. */
    private static final int QUEUED = 202;
    private static final int MAX_WAITERS = 1000;
    private static final Set<String> NO_PLACE = Set.of("lock-not-found", "precondition-failed", CanvassException.CLUSTER_CHANGED);

    private final Calls calls;
    private final Kind kind;
    private final String name;
    private final @Nullable String owner;
    /** Tells one acquisition from all others with the same owner. */
    private final Optional<String> acquisition;
    private final Duration ttl;

    enum Kind {
        LOCK("lock", "owner"),
        ELECTION("election", "candidate");

        private final String noun;
        private final String member;

        Kind(String noun, String member) {
            this.noun = noun;
            this.member = member;
        }
    }

    private CanvassLock(
            Calls calls, Kind kind, String name, @Nullable String owner, Optional<String> acquisition, Duration ttl) {
        this.calls = calls;
        this.kind = kind;
        this.name = name;
        this.owner = owner;
        this.acquisition = acquisition;
        this.ttl = ttl;
    }

    static CanvassLock of(Calls calls, Kind kind, String name) {
        // Refuses an invalid name on the caller's thread.
        Names.utf8(name);
        return new CanvassLock(calls, kind, name, null, Optional.empty(), DEFAULT_TTL);
    }

    private static String hostName() {
        // InetAddress also looks the name up, which can be slow or fail.
        Path linux = Path.of("/proc/sys/kernel/hostname");
        try {
            return Files.isReadable(linux) ? Files.readString(linux).strip() : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "unknown-host";
        }
    }

    /** How long the lock outlives a crashed holder; the default is 10 s. Keep it well above the election timeout. */
    public CanvassLock ttl(Duration value) {
        return new CanvassLock(calls, kind, name, owner, acquisition, value);
    }

    /**
     * The name that other clients see as the {@link #holder}, of up to 1,000 bytes. It is only a label, and need not be
     * unique. The default is the host name, an underscore and a random part.
     */
    public CanvassLock owner(String value) {
        return new CanvassLock(calls, kind, name, value, acquisition, ttl);
    }

    /** Returns the name of the lock's holder or the election's leader, or empty if there is none. */
    public Optional<String> holder() {
        return Results.await(holderAsync());
    }

    /** Reports the holder or leader before this method returns, and then each change of it. */
    public Watch watchHolder(HolderListener listener) {
        return Watch.ofHolder(calls, new HolderFeed(path(), holder -> holder.string(kind.member), () -> {
            Optional<String> holder = holder();
            return new HolderFeed.Reading(holder, holder);
        }, listener));
    }

    /**
     * Returns the value that the leader or holder publishes, such as its address.
     *
     * @throws IllegalArgumentException if the name has more than 900 bytes, or a segment {@code .value}
     */
    public LeaderValue value() {
        return new LeaderValue(calls, this);
    }

    /** Returns the holder and the waiters, or empty if there is no holder. */
    public Optional<LockState> state(ReadOption... options) {
        return Results.await(() -> new AsyncCanvassClient(calls).state(this, options));
    }

    /**
     * Removes the holder or waiter that has this token, and returns whether there was one. It is meant for operators: the holder learns
     * of it only at its next renewal.
     */
    public boolean forceRelease(long token) {
        return Results.await(() -> new AsyncCanvassClient(calls).forceRelease(this, token));
    }

    CompletableFuture<Optional<String>> holderAsync() {
        return queue(calls.timeout()).thenApply(queue -> queue.string(kind.member));
    }

    @Override
    CompletableFuture<Boolean> leaveQueue(Supplier<Duration> within) {
        return calls.send(Request.of("GET", path()).query("limit", MAX_WAITERS).urgent(), within.get())
                .thenCompose(reply -> Stream.concat(Stream.of(reply.json()), reply.json().objects("waiting").stream())
                        .filter(this::isOwn)
                        .findFirst()
                        .map(place -> calls.send(release(place.number("token")).expecting(reply.cluster()).urgent(), within.get()))
                        .map(release -> release.thenApply(released -> true))
                        .orElseGet(() -> CompletableFuture.completedFuture(false)))
                .handle((removed, failure) -> {
                    if (failure != null && !showsNoPlace(failure)) {
                        throw Results.reason(failure);
                    }
                    return failure == null && removed;
                });
    }

    static boolean showsNoPlace(Throwable failure) {
        return NO_PLACE.contains(Results.reason(failure).type());
    }

    private boolean isOwn(JsonObject place) {
        return place.string(kind.member).equals(Optional.ofNullable(owner)) && place.string("id").equals(acquisition);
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

    /**
     * Waits for the lock. The result is empty if the wait times out. The call ends at most one second after the wait. The caller
     * keeps its place in the queue if a node fails. The wait goes on while a token from a file or a supplier is
     * renewed late.
     */
    public Optional<HeldLock> acquire(Duration wait) {
        return Results.await(
                calls.localQueues().join(this, wait, Thread.currentThread()), held -> held.ifPresent(HeldLock::abandon));
    }

    /** Like {@link #acquire}, but an interrupt only sets the thread's flag. */
    public Optional<HeldLock> acquireUninterruptibly(Duration wait) {
        return Results.awaitUninterruptibly(calls.localQueues().join(this, wait, Thread.currentThread()));
    }

    /**
     * Acquires the lock for as long as the lease lasts, so that several locks and keys end together. The lease renews the lock and
     * {@linkplain Lease#onLost reports its loss}. {@link #forceRelease} releases it earlier. If this method throws, the lease may hold
     * the lock or a place in its queue, so close the lease.
     *
     * @return the fencing token, or empty if the wait times out
     */
    public Optional<Long> acquireWith(Lease lease, Duration wait) {
        if (wait.isNegative()) {
            throw new IllegalArgumentException("The wait for a lock must not be negative, but is " + wait);
        }
        CanvassLock claimant = newWaiter();
        Waiter.Start start = Waiter.Start.now(calls);
        LongSupplier leftNanos = () -> TimeUnit.NANOSECONDS.convert(wait) - (System.nanoTime() - start.nanos());
        Optional<Reply> reply = claimant.askWith(lease, !wait.isZero(), leftNanos);
        Optional<Ticket> ticket = reply.map(claimant::ticket);
        if (ticket.isPresent() && ticket.get().waiting()) {
            Waiter waiter = Waiter.start(calls, ticket.orElseThrow(), DEFAULT_TTL, start, leftNanos.getAsLong());
            if (Results.await(waiter.turn()).isEmpty()) {
                // Wait until the place is given up, because the lease would otherwise keep it in the queue.
                Results.await(waiter.left().copy());
                return Optional.empty();
            }
        }
        if (ticket.isPresent() && !lease.isValid()) {
            // The store may still have the lease, but the client is about to end it.
            throw new CanvassException("lease-not-found", "The " + lease + " was lost or closed before it got the lock.",
                    CanvassException.Outcome.UNKNOWN, null);
        }
        return ticket.map(Ticket::token);
    }

    /** Empty if somebody else holds the lock, and the request does not join its queue. */
    private Optional<Reply> askWith(Lease lease, boolean joins, LongSupplier leftNanos) {
        while (true) {
            Request request = Request.of("PUT", path()).json(claimWith("lease", lease.id())).expecting(lease.cluster());
            // Up to a minute of the remaining wait is added, so that the request can outlast an outage.
            Duration within = calls.timeout().plusNanos(Math.max(0, Math.min(leftNanos.getAsLong(), TimeUnit.MINUTES.toNanos(1))));
            try {
                return Results.await(() -> Results.optional(calls.send(joins ? request.query("queue", true) : request, within), "lock-held"));
            } catch (CanvassException e) {
                if (leftNanos.getAsLong() <= 0 || !lease.isValid() || !calls.tokens().awaitsRenewal(e)) {
                    throw e;
                }
                LockSupport.parkNanos(Math.min(leftNanos.getAsLong(), TimeUnit.SECONDS.toNanos(1)));
            }
        }
    }

    CompletableFuture<Optional<HeldLock>> acquireAsync(Duration wait) {
        return calls.localQueues().join(this, wait, null);
    }

    /** Equal for all objects that refer to the same lock, and have the same owner. */
    List<Object> id() {
        return List.of(kind, name, Optional.ofNullable(owner));
    }

    @Override
    CanvassLock newClaimant() {
        UUID random = UUID.randomUUID();
        if (owner == null) {
            return owner(HOST + "_" + random);
        }
        String id = Long.toHexString(random.getLeastSignificantBits());
        return new CanvassLock(calls, kind, name, owner, Optional.of(id), ttl);
    }

    @Override
    CanvassLock newWaiter() {
        return new CanvassLock(calls, kind, name, newClaimant().owner, Optional.of(calls.turns().nextId()), ttl);
    }

    @Override
    TurnSignals turns() {
        return calls.turns();
    }

    @Override
    Request join() {
        return Request.of("PUT", path()).query("queue", true).json(claimWith("ttl", Durations.text(placeTtl())));
    }

    @Override
    Request claim() {
        return Request.of("PUT", path()).json(claimWith("ttl", Durations.text(ttl)));
    }

    private Map<String, String> claimWith(String life, String value) {
        Map<String, String> claim = new HashMap<>(Map.of(kind.member, Objects.requireNonNull(owner), life, value));
        acquisition.ifPresent(id -> claim.put("id", id));
        return claim;
    }

    @Override
    Ticket ticket(Reply reply) {
        JsonObject json = reply.json();
        return new Ticket(this, json.number("token"), json.text("lease"), reply.cluster(), reply.status() == QUEUED);
    }

    @Override
    Map<String, ?> renewal(String lease, long token) {
        return Map.of("id", lease, kind.noun, name, "token", token);
    }

    @Override
    Request release(long token) {
        return Request.of("DELETE", path()).header("If-Match", "\"" + token + "\"");
    }

    @Override
    boolean wasReleased(Reply reply) {
        return reply.problem().isTrue("released");
    }

    @Override
    Duration ttl() {
        return ttl;
    }

    String noun() {
        return kind.noun;
    }

    String name() {
        return name;
    }

    String path() {
        return Names.queuePath(kind.noun + "s", name);
    }

    @Override
    public String toString() {
        return owner == null ? name : name + " (" + owner + ")";
    }
}
