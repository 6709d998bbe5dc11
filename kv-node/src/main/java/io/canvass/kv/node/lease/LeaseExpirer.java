package io.canvass.kv.node.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.proto.kv.v1.Authorship;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LeaseCheckpoint;
import io.canvass.proto.kv.v1.LeaseExpire;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Applied;
import io.canvass.raft.runtime.Leadership;
import io.canvass.raft.system.ListeningClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the expiry of leases, and their checkpoints, on the leader.
 *
 * <ul>
 *   <li>The lease clock starts once an entry of the leader's epoch is applied, so that it knows all earlier grants and
 *       renewals.
 *   <li>Expiries are never forwarded, because they are valid only in this leader's epoch.
 *   <li>One entry with at most {@value #MAX_DUE} leases is in flight at a time, so a mass expiry does not block other
 *       writes.
 *   <li>{@link Hindrances} says when holders could not renew. An expiry must not even be proposed then, because the next
 *       leader could commit it.
 * </ul>
 *
 * <p>Everything runs on one executor, which must be single-threaded.
 */
final class LeaseExpirer {
    /** Maximum number of leases per expiry or checkpoint. */
    static final int MAX_DUE = 1000;

    /**
     * A leader that cannot be reached hands over well within this many election timeouts. A fault that lasts longer
     * is a follower's or the whole cluster's, and must not keep leases alive permanently.
     */
    private static final int HANDOVER_TIMEOUTS = 15;

    /** The margin in recorded deadlines covers a delay this short, so it does not hold back the lease time. */
    private static final long COVERED_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * No checkpoint is made during a delay this long. It would record an old time, and postpone the next checkpoint.
     */
    private static final long LONG_DELAY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(LeaseExpirer.class);

    private final RaftAccess raft;
    private final LeaseTimes times;
    private final LongSupplier appliedEpoch;
    private final Supplier<Progress> progress;
    private final Timing timing;
    private final ExpiryListener listener;
    private final Executor executor;
    private final ListeningClock listening;

    private long epoch;
    private boolean inFlight;
    private boolean checkpointInFlight;
    /** The sum of all pauses up to the last tick. */
    private long pausedNanos;

    /**
     * @param tick the interval between checks for expired leases
     * @param electionTimeout the replica's election timeout
     * @param wallMillis the wall clock, which timestamps the deletions but decides no expiry
     */
    record Timing(Duration tick, Duration electionTimeout, LongSupplier wallMillis) {}

    /**
     * The delays that keep renewals from reaching the leader's log.
     *
     * @param stalledFor the age of the oldest write that the leader has received but not applied
     * @param unreachedFor how long a voter's calls to the leader have been unanswered, or a member's detour has not
     *     worked
     */
    record Progress(Duration stalledFor, Duration unreachedFor) {}

    /** @param appliedEpoch the epoch of the last entry whose changes the lease clock has */
    LeaseExpirer(
            RaftAccess raft,
            LeaseTimes times,
            LongSupplier appliedEpoch,
            Supplier<Progress> progress,
            Timing timing,
            ExpiryListener listener,
            Executor executor) {
        this.raft = raft;
        this.times = times;
        this.appliedEpoch = appliedEpoch;
        this.progress = progress;
        this.timing = timing;
        this.listener = listener;
        this.executor = executor;
        listening = new ListeningClock(timing.tick().toNanos(), times.nanoTime());
    }

    /** Call it at the interval of the {@link Timing}, on the executor. */
    void tick() {
        try {
            long now = times.nanoTime();
            follow(now);
            Hindrances.Verdict verdict = judge(takePause(now), now);
            long delayNanos = verdict.delayNanos();
            end(now - delayNanos, verdict.outageEndNanos());
            if (delayNanos < LONG_DELAY_NANOS) {
                checkpoint(now, Math.max(0, delayNanos - COVERED_DELAY_NANOS));
            }
        } catch (RuntimeException e) {
            LOG.warn("Lease expiry failed: {}", e.toString());
        }
    }

    private Hindrances.Verdict judge(long pauseNanos, long now) {
        Progress current = epoch == 0 ? new Progress(Duration.ZERO, Duration.ZERO) : progress.get();
        long lookup = epoch == 0 ? 0 : times.lookupNanos(now).map(this::untilHandover).max().orElse(0);
        return times.hindrances().judge(
                Math.max(pauseNanos, current.stalledFor().toNanos()),
                Math.max(lookup, untilHandover(current.unreachedFor().toNanos())),
                timing.electionTimeout().toNanos(),
                now);
    }

    private long untilHandover(long faultNanos) {
        return faultNanos > HANDOVER_TIMEOUTS * timing.electionTimeout().toNanos() ? 0 : faultNanos;
    }

    /** Starts or stops the lease clock when this replica gains or loses leadership. */
    private void follow(long now) {
        Leadership leadership = raft.leadership();
        boolean established = appliedEpoch.getAsLong() == leadership.epoch();
        if (leadership.here() && established) {
            if (epoch != leadership.epoch()) {
                epoch = leadership.epoch();
                lead(now);
            }
            times.hindrances().served(now);
            return;
        }
        if (epoch != 0) {
            epoch = 0;
            times.clock().resign();
        }
        long silentMillis = raft.stalenessMillis();
        if (established && silentMillis >= 0) {
            times.hindrances().served(now - TimeUnit.MILLISECONDS.toNanos(silentMillis));
        }
    }

    private void lead(long now) {
        long timeoutNanos = timing.electionTimeout().toNanos();
        times.clock().lead(epoch, now, timeoutNanos);
        if (times.hindrances().lead(timeoutNanos, now)) {
            times.clock().grace(now);
        }
    }

    /** How long the process was paused since the last tick. Renewals from that time may still wait in its sockets. */
    private long takePause(long now) {
        long before = pausedNanos;
        listening.tick(now);
        pausedNanos = now - listening.at(now);
        return pausedNanos - before;
    }

    /** Expires the leases that were due at the given time. */
    private void end(long dueNanos, OptionalLong outageEndNanos) {
        LeaseClock clock = times.clock();
        if (epoch == 0 || inFlight || !isDue(dueNanos)) {
            return;
        }
        Optional<LeaseExpire> due = clock.due(dueNanos, outageEndNanos, MAX_DUE);
        if (due.isPresent()) {
            LeaseExpire separate = due.get().toBuilder().setSeparately(due.get().getDueCount() > 1).build();
            propose(separate, clock.earliestDeadlineNanos(due.get(), dueNanos));
        }
    }

    private boolean isDue(long now) {
        return times.clock().nextDeadlineNanos().stream().anyMatch(next -> next - now <= 0);
    }

    private void propose(LeaseExpire due, long deadlineNanos) {
        inFlight = true;
        Command timed = command(due).toBuilder()
                .setAuthorship(Authorship.newBuilder().setTimeMillis(timing.wallMillis().getAsLong()))
                .build();
        propose(timed, (applied, failure) -> ended(deadlineNanos, applied, failure));
    }

    private void checkpoint(long now, long lagNanos) {
        if (epoch == 0 || checkpointInFlight) {
            return;
        }
        times.clock().checkpoint(now, lagNanos, MAX_DUE).ifPresent(checkpoint -> {
            checkpointInFlight = true;
            propose(command(checkpoint), (_, failure) -> {
                checkpointInFlight = false;
                if (failure == null) {
                    tick();
                } else {
                    LOG.debug("A lease checkpoint was not applied", failure);
                }
            });
        });
    }

    private void propose(Command command, BiConsumer<@Nullable Applied<Result>, @Nullable Throwable> then) {
        CompletableFuture<Applied<Result>> proposal;
        try {
            proposal = raft.propose(Bytes.wrap(command.toByteArray()));
        } catch (RuntimeException e) {
            proposal = CompletableFuture.failedFuture(e);
        }
        // Do not block the replica's thread.
        CompletableFuture<?> _ = proposal.whenComplete((applied, failure) -> {
            try {
                executor.execute(() -> then.accept(applied, failure));
            } catch (RejectedExecutionException _) {
                LOG.debug("Dropped the result of a lease expiry or checkpoint during shutdown");
            }
        });
    }

    private void ended(long deadlineNanos, @Nullable Applied<Result> applied, @Nullable Throwable failure) {
        inFlight = false;
        if (applied == null) {
            // The expiry is retried after an election timeout, if this node is still the leader.
            LOG.debug("A lease expiry was not applied", failure);
            return;
        }
        int leases = applied.result().getLeasesExpired().getLeaseCount();
        if (leases > 0) {
            listener.ended(leases, times.nanoTime() - deadlineNanos);
        }
        // Continue with any remaining leases without waiting for the next tick.
        tick();
    }

    private static Command command(LeaseExpire expire) {
        return Command.newBuilder().setLeaseExpire(expire).build();
    }

    private static Command command(LeaseCheckpoint checkpoint) {
        return Command.newBuilder().setLeaseCheckpoint(checkpoint).build();
    }
}
