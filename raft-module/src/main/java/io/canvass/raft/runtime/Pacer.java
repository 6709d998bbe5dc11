package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.Outcome;
import io.canvass.raft.core.RaftConfig;
import io.canvass.raft.core.ReplicaKey;

/**
 * Under steady load, sends fewer and larger appends to the followers that a majority does not need. To the core, this is only a
 * delay in the network. See "Spare followers" in {@code docs/design/architecture.md}. Used on the core thread.
 */
final class Pacer {
    /** After a quiet time, a spare follower gets this many messages without a delay. */
    static final int BURST = 16;

    private static final int COMMIT_DELAYS_PER_INTERVAL = 5;
    private static final int INTERVALS_PER_HEARTBEAT = 4;

    private final RaftConfig config;
    private final long intervalNanos;
    private final BiPredicate<ReplicaKey, ReplicaKey> isAhead;
    private final Consumer<Effect.Send> out;

    /** Empty unless this replica leads. */
    private final Map<String, Follower> followers = new LinkedHashMap<>();
    /** The voters that make a majority with the leader. */
    private final List<Follower> needed = new ArrayList<>();

    private List<Configuration.Member> voters = List.of();
    private List<Configuration.Member> observers = List.of();
    private long deadlineNanos = Outcome.NEVER;

    private final class Follower {
        final ReplicaKey key;
        final HeldAppends heartbeats = new HeldAppends(config, out);
        final HeldAppends data = new HeldAppends(config, out);
        long dueNanos = Long.MIN_VALUE;
        long hasReadersUntilNanos = Long.MIN_VALUE;

        Follower(ReplicaKey key) {
            this.key = key;
        }

        void release(long now) {
            if (isHeld()) {
                heartbeats.release();
                data.release();
                dueNanos = Math.min(Math.max(dueNanos, now - (BURST - 1) * intervalNanos), now) + intervalNanos;
            }
        }

        boolean isHeld() {
            return !heartbeats.isEmpty() || !data.isEmpty();
        }

        boolean mayWait(long now) {
            return now < dueNanos && now >= hasReadersUntilNanos && !data.isFull() && !hasOvertaken();
        }

        /** If so, a needed voter is slow or gone, and the majority depends on this follower. */
        private boolean hasOvertaken() {
            for (Follower voter : needed) {
                if (isAhead.test(key, voter.key)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** @param isAhead see {@link io.canvass.raft.core.RaftCore#isAhead} */
    Pacer(RaftConfig config, BiPredicate<ReplicaKey, ReplicaKey> isAhead, Consumer<Effect.Send> out) {
        this.config = config;
        this.isAhead = isAhead;
        this.out = out;
        long longest = config.heartbeatNanos() / INTERVALS_PER_HEARTBEAT;
        this.intervalNanos = Math.min(longest / COMMIT_DELAYS_PER_INTERVAL, config.commitDelayNanos()) * COMMIT_DELAYS_PER_INTERVAL;
    }

    /** Passes the message on, now or within one interval. */
    void send(Effect.Send send, long now) {
        Follower follower = followers.get(send.to().nodeId());
        if (follower != null && !needed.contains(follower) && send.message() instanceof Message.AppendRequest request) {
            (send.lane() == Lane.DATA ? follower.data : follower.heartbeats).add(send, request);
            if (!follower.mayWait(now)) {
                follower.release(now);
            }
        } else {
            out.accept(send);
        }
    }

    void received(ReplicaKey from, Message message, long now) {
        Follower follower = followers.get(from.nodeId());
        if (follower != null && message instanceof Message.ReadIndexRequest) {
            // Its reads wait until it has applied the log.
            follower.hasReadersUntilNanos = now + config.electionTimeoutNanos();
        }
    }

    /** Sends what must not wait any longer. A leader calls this at the end of each pass. */
    void review(Configuration configuration, long now) {
        if (!voters.equals(configuration.voters()) || !observers.equals(configuration.observers())) {
            followers.values().forEach(follower -> follower.release(now));
            choose(configuration);
        }
        deadlineNanos = Outcome.NEVER;
        for (Follower follower : followers.values()) {
            if (follower.isHeld() && follower.mayWait(now)) {
                deadlineNanos = Math.min(deadlineNanos, follower.dueNanos);
            } else {
                follower.release(now);
            }
        }
    }

    /** The voters after the leader ask first in a failover, so they should have the longest logs. */
    private void choose(Configuration configuration) {
        clear();
        voters = configuration.voters();
        observers = configuration.observers();
        List<Configuration.Member> order = new ArrayList<>(voters);
        int own = voters.stream().map(voter -> voter.key().nodeId()).toList().indexOf(config.self().nodeId());
        if (own >= 0) {
            Collections.rotate(order, -own);
            order.addAll(observers);
            order.stream().skip(1).forEach(member -> followers.put(member.key().nodeId(), new Follower(member.key())));
            followers.values().stream().limit(configuration.majority() - 1L).forEach(needed::add);
        }
    }

    /** When {@link #review} is next due. */
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Drops what is held, because a former leader must send nothing that refreshes a follower's timer. */
    void clear() {
        followers.clear();
        needed.clear();
        voters = List.of();
        deadlineNanos = Outcome.NEVER;
    }
}
