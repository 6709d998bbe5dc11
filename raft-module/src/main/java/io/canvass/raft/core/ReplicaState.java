package io.canvass.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

/**
 * The state of a replica. Only this class changes the epoch, vote and role. It checks each transition, and makes each
 * message wait for the writes that it depends on.
 */
final class ReplicaState {
    /**
     * State that lasts for one epoch, across role changes.
     *
     * @param leaderResigned whether the leader has resigned; its messages then no longer reset the election timer
     * @param contacts the number of messages accepted from the leader
     * @param lastContactNanos when the last of those messages arrived, or {@link #NEVER}
     * @param resignedAtNanos when the resignation arrived, or {@link #NEVER}
     * @param goneAtNanos when this replica accepted evidence that the leader is gone; {@link #NEVER} again after contact
     * @param lostLeader the leader that this replica heard in the previous epoch, if this replica began the current one;
     *     otherwise {@link ReplicaKey#NONE}
     */
    record EpochMemory(
            boolean leaderResigned,
            long contacts,
            long lastContactNanos,
            long resignedAtNanos,
            long goneAtNanos,
            ReplicaKey lostLeader) {
        static final long NEVER = -1;
        static final EpochMemory FRESH = after(ReplicaKey.NONE);

        static EpochMemory after(ReplicaKey lostLeader) {
            return new EpochMemory(false, 0, NEVER, NEVER, NEVER, lostLeader);
        }

        EpochMemory contact(long now) {
            return new EpochMemory(leaderResigned, contacts + 1, now, resignedAtNanos, NEVER, ReplicaKey.NONE);
        }

        EpochMemory resigned(long now) {
            return new EpochMemory(true, contacts, lastContactNanos, now, goneAtNanos, lostLeader);
        }

        EpochMemory gone(long now) {
            return new EpochMemory(leaderResigned, contacts, lastContactNanos, resignedAtNanos, now, lostLeader);
        }

        boolean leaderGone() {
            return goneAtNanos != NEVER;
        }
    }

    /** Assumes fewer than 2^40 requests per process run and fewer than 2^23 starts per data directory. */
    private static final int BOOT_SHIFT = 40;

    final RaftConfig config;
    final ReplicaLog log;
    /** See {@link LeaderChange}. */
    LongSupplier wallClockMillis = () -> 0;

    private final RandomGenerator random;
    private final long boot;
    private final boolean joined;
    /** Whether a committed configuration ever included this replica. Distinguishes "removed" from "not added yet". */
    private boolean wasMember;

    private HardState hardState;
    private Role role;
    private EpochMemory memory = EpochMemory.FRESH;
    /** The start of the process, plus its pauses. */
    private long startedAtNanos;
    /** For how long this replica could not listen since the last leader contact. */
    private long pausedSinceContactNanos;

    private long roundSequence;
    /** Increases across restarts, so that a response to an earlier process cannot match a new request. */
    private long correlation;
    private long session;

    private long now;
    private List<Effect> effects = new ArrayList<>();
    /**
     * This step's messages that depend on the epoch, vote or log. The write that they must wait for is known only when
     * the step ends.
     */
    private final List<Effect.Send> afterWrite = new ArrayList<>();
    /** This step's messages that depend only on the epoch. */
    private final List<Effect.Send> afterEpoch = new ArrayList<>();

    ReplicaState(RaftConfig config, StoredState stored, RandomGenerator random, long now) {
        this.config = config;
        this.log = new ReplicaLog(stored, config.maxTailBytes());
        this.random = random;
        this.boot = stored.boot();
        this.correlation = highestIdBeforeRestart();
        this.joined = stored.joined();
        // A replica that did not join later is a member of the bootstrap configuration.
        this.wasMember = !joined;
        this.hardState = stored.hardState();
        this.now = now;
        this.startedAtNanos = now;
        if (hardState.epoch() < log.end().epoch()) {
            throw new IllegalArgumentException("The stored epoch " + hardState.epoch() + " is behind the log's last entry "
                    + log.end() + ": the vote store was lost or damaged. This replica must not vote; restore its data"
                    + " directory as a whole, or replace the replica");
        }
        this.role = new Role.Unattached(ReplicaKey.NONE, new ElectionTimer.Never());
    }

    // ---- queries

    long now() {
        return now;
    }

    long epoch() {
        return hardState.epoch();
    }

    ReplicaKey vote() {
        return hardState.vote();
    }

    HardState hardState() {
        return hardState;
    }

    Role role() {
        return role;
    }

    EpochMemory memory() {
        return memory;
    }

    ReplicaKey self() {
        return config.self();
    }

    Configuration configuration() {
        return log.configuration();
    }

    boolean isVoter() {
        return isVoterIn(configuration());
    }

    private boolean isVoterIn(Configuration some) {
        return isAmong(some.voters());
    }

    private boolean isMemberOf(Configuration some) {
        return isVoterIn(some) || isAmong(some.observers());
    }

    /**
     * Whether the key refers to this replica. If the replica joined after bootstrap, the directory ID must match too. A
     * node ID alone may refer to a predecessor that lost its disk, and acting in that predecessor's place could mean
     * voting twice.
     */
    boolean isMeantBy(ReplicaKey key) {
        return joined ? key.equals(self()) : key.matches(self());
    }

    private boolean isAmong(List<Configuration.Member> members) {
        for (Configuration.Member member : members) {
            if (isMeantBy(member.key())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a committed configuration has removed this replica. */
    boolean isRemoved() {
        return wasMember && log.configurationIndex() <= log.commitIndex() && !isMemberOf(configuration());
    }

    /**
     * Whether this replica may request votes. A removed voter may do so until its removal is committed, without
     * counting its own vote. It may have the longest log, in which case no other replica can win (Raft dissertation,
     * section 4.2.2).
     */
    boolean mayCampaign() {
        boolean pending = log.configurationIndex() > log.commitIndex();
        return isVoter() || (pending && isVoterIn(log.configurationBefore()));
    }

    boolean isSoleVoter() {
        return configuration().voters().size() == 1 && isVoter();
    }

    /** The leader to report to peers. It may be only a hint, but is never a leader that has resigned. */
    ReplicaKey leaderToName() {
        return switch (role) {
            case Role.Leader l -> self();
            case Role.Resigned r -> ReplicaKey.NONE;
            case Role.Candidate c -> ReplicaKey.NONE;
            case Role.Unattached u -> memory.leaderResigned() ? ReplicaKey.NONE : u.hint();
            case Role.Prospective p -> memory.leaderResigned() ? ReplicaKey.NONE : p.hint();
            case Role.Follower f -> memory.leaderResigned() ? ReplicaKey.NONE : f.leader();
        };
    }

    /** The leader to send clients to: this replica or the one it follows. */
    ReplicaKey leaderToUse() {
        return switch (role) {
            case Role.Leader l -> self();
            case Role.Follower f -> memory.leaderResigned() || memory.leaderGone() ? ReplicaKey.NONE : f.leader();
            case Role.Unattached u -> ReplicaKey.NONE;
            case Role.Prospective p -> ReplicaKey.NONE;
            case Role.Candidate c -> ReplicaKey.NONE;
            case Role.Resigned r -> ReplicaKey.NONE;
        };
    }

    /** Whether this is a follower that has heard from its leader within the last election timeout. */
    boolean heardWithinTimeout() {
        return role instanceof Role.Follower f
                && f.heardFromLeader()
                && now < endOfProtectionNanos();
    }

    /** When this replica will have listened for an election timeout since the last leader contact. */
    long endOfProtectionNanos() {
        return memory.lastContactNanos() + pausedSinceContactNanos + config.electionTimeoutNanos();
    }

    /** For how long this replica has listened since its start. */
    long listenedNanos() {
        return now - startedAtNanos;
    }

    // ---- the step

    void begin(long nowNanos) {
        if (nowNanos < now) {
            throw new IllegalStateException("Time went back from " + now + " to " + nowNanos);
        }
        now = nowNanos;
        effects = new ArrayList<>();
        afterWrite.clear();
        afterEpoch.clear();
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    /**
     * Refuses the reads that exceed the limit, and returns the others. If a batch were refused as a whole, clients that
     * retry together would be refused permanently.
     */
    List<Long> admitReads(List<Long> requestIds, int waiting) {
        int room = Math.max(0, config.maxPendingReads() - waiting);
        if (requestIds.size() <= room) {
            return requestIds;
        }
        for (long id : requestIds.subList(room, requestIds.size())) {
            emit(new Effect.Complete(id, new Effect.Result.Overloaded()));
        }
        return List.copyOf(requestIds.subList(0, room));
    }

    /** Ends the step and makes its messages wait for its write. */
    List<Effect> finish() {
        release(afterEpoch, log.epochTokenInForce());
        release(afterWrite, log.tokenInForce());
        log.flush(hardState, effects);
        log.apply(effects);
        wasMember = wasMember || log.anyCommittedConfiguration(this::isMemberOf);
        return effects;
    }

    private void release(List<Effect.Send> sends, long after) {
        for (Effect.Send send : sends) {
            effects.add(new Effect.Send(send.to(), send.lane(), send.correlation(), send.message(), after));
        }
    }

    /** Sends once the epoch is durable. Use it for messages that do not depend on unsynced entries. */
    void sendAfterEpoch(ReplicaKey to, Lane lane, long messageCorrelation, Message message) {
        afterEpoch.add(new Effect.Send(to, lane, messageCorrelation, message, 0));
    }

    /** Sends once all state changes so far are durable. */
    void sendAfterWrite(ReplicaKey to, Lane lane, long messageCorrelation, Message message) {
        afterWrite.add(new Effect.Send(to, lane, messageCorrelation, message, 0));
    }

    /** Sends immediately. Use it only for a leader's requests, because a leader's epoch is already durable. */
    void sendNow(ReplicaKey to, Lane lane, Message message) {
        effects.add(new Effect.Send(to, lane, nextCorrelation(), message, 0));
    }

    long nextCorrelation() {
        return ++correlation;
    }

    /** The highest request or read ID that this replica may have used before it restarted; 0 on the first start. */
    long highestIdBeforeRestart() {
        return Math.max(0, boot - 1) << BOOT_SHIFT;
    }

    long nextSession() {
        return ++session;
    }

    RoundId nextRound() {
        return new RoundId(boot, ++roundSequence);
    }

    void refuse(ReplicaKey from, String what) {
        emit(new Effect.Refused(from, what));
    }

    // ---- changes

    /**
     * Adopts a higher epoch and clears the vote and leader. A running election timer is not reset. A leader has no
     * running timer, so it starts one.
     */
    void adopt(long epoch) {
        ElectionTimer timer = role instanceof Role.Leader ? freshTimer() : role.electionTimer();
        long before = hardState.epoch();
        setHardState(new HardState(epoch, ReplicaKey.NONE, ReplicaKey.NONE));
        memory = EpochMemory.FRESH;
        become(new Role.Unattached(ReplicaKey.NONE, timer), before, RoundSummary.Ending.HIGHER_EPOCH);
    }

    /** Increments the epoch, votes for this replica and becomes Candidate. */
    void raiseEpoch(Round round, RoundSummary.Ending endingOfRoundBefore) {
        long before = hardState.epoch();
        boolean followed = memory.lastContactNanos() != EpochMemory.NEVER && !config.capped();
        memory = EpochMemory.after(followed ? hardState.leader() : ReplicaKey.NONE);
        setHardState(new HardState(before + 1, self(), ReplicaKey.NONE));
        become(new Role.Candidate(round, new ElectionTimer.WhenDurable(log.tokenInForce())), before, endingOfRoundBefore);
    }

    void become(Role next, RoundSummary.Ending endingOfRound) {
        become(next, hardState.epoch(), endingOfRound);
    }

    private void become(Role next, long epochBefore, RoundSummary.Ending endingOfRound) {
        RoleTransitions.require(role.name(), epochBefore, next.name(), hardState.epoch());
        Round round = roundOf(role);
        if (round != null && round.open()) {
            emit(new Effect.RoundEnded(round.summary(endingOfRound)));
        }
        Role before = role;
        role = next;
        if (before instanceof Role.Leader leader) {
            leader.replication().end();
        }
    }

    /**
     * Sets the initial role of a replica that led this epoch before it restarted. It must not lead the epoch again: it
     * may have lost entries that it had sent, and would reuse their indexes.
     */
    void startAsResigned() {
        role = new Role.Resigned(List.of(), Set.of(), now, now, freshTimer());
    }

    /** Replaces the data of the current role without a transition. */
    void update(Role same) {
        if (same.name() != role.name()) {
            throw new IllegalStateException("Updating a role's data must not change the role from " + role.name() + " to "
                    + same.name());
        }
        role = same;
    }

    void grantVoteTo(ReplicaKey candidate) {
        setHardState(new HardState(epoch(), candidate, ReplicaKey.NONE));
    }

    /** Persists the leader of this epoch, so that a restarted replica has a hint or knows that it was the leader. */
    void rememberLeader(ReplicaKey leader) {
        setHardState(new HardState(epoch(), vote(), leader));
    }

    void heardLeader() {
        memory = memory.contact(now);
        pausedSinceContactNanos = 0;
    }

    void leaderResigned() {
        memory = memory.resigned(now);
    }

    void leaderGone() {
        memory = memory.gone(now);
    }

    private void setHardState(HardState next) {
        if (next.epoch() < hardState.epoch()) {
            throw new IllegalStateException("The epoch cannot decrease from " + hardState.epoch() + " to " + next.epoch());
        }
        boolean sameEpoch = next.epoch() == hardState.epoch();
        if (sameEpoch && vote().isKnown() && !next.vote().matches(vote())) {
            throw new IllegalStateException("Cannot change the vote in epoch " + epoch()
                    + ": this replica already voted for " + vote());
        }
        if (!sameEpoch) {
            log.stageEpoch();
        }
        if (!next.equals(hardState)) {
            hardState = next;
            log.stageState();
        }
    }

    // ---- timers

    /** Lengthens each wait for a leader. The timer of a pre-vote round stays, because it also limits the age of the grants. */
    void paused(long nanos) {
        startedAtNanos += nanos;
        pausedSinceContactNanos += nanos;
        if (role.electionTimer() instanceof ElectionTimer.At at && !(role instanceof Role.Prospective)) {
            update(role.withTimer(new ElectionTimer.At(at.deadlineNanos() + nanos)));
        }
    }

    /** A random timer between one and two election timeouts. An observer has no timer. */
    ElectionTimer freshTimer() {
        long timeout = config.electionTimeoutNanos();
        return timerIn(timeout + 1 + random.nextLong(timeout));
    }

    /**
     * A random timer between half and one election timeout. Followers other than the preferred successor use it after
     * the leader resigns.
     */
    ElectionTimer shortTimer() {
        long half = config.electionTimeoutNanos() / 2;
        return timerIn(half + 1 + random.nextLong(half));
    }

    /** A random time from 0 to just below the bound. */
    long jitter(long boundNanos) {
        return random.nextLong(boundNanos);
    }

    ElectionTimer timerIn(long nanos) {
        return mayCampaign() ? new ElectionTimer.At(now + nanos) : new ElectionTimer.Never();
    }

    /** A new timer that starts when all state changes so far are durable. */
    ElectionTimer freshTimerWhenDurable() {
        if (!mayCampaign()) {
            return new ElectionTimer.Never();
        }
        long token = log.tokenInForce();
        return log.isDurable(token) ? freshTimer() : new ElectionTimer.WhenDurable(token);
    }

    /**
     * Starts or stops the election timer after a log change, which may have changed whether this replica is a voter.
     */
    void reviewMembership() {
        boolean timed = !(role.electionTimer() instanceof ElectionTimer.Never);
        if (mayCampaign()) {
            if (!timed && !(role instanceof Role.Leader)) {
                update(role.withTimer(freshTimer()));
            }
        } else if (role instanceof Role.Prospective prospective) {
            become(
                    new Role.Unattached(prospective.hint(), new ElectionTimer.Never()),
                    RoundSummary.Ending.GUARD_REFUSED);
        } else if (timed) {
            update(role.withTimer(new ElectionTimer.Never()));
        }
    }

    static @Nullable Round roundOf(Role role) {
        return switch (role) {
            case Role.Prospective p -> p.round();
            case Role.Candidate c -> c.round();
            case Role.Unattached u -> null;
            case Role.Leader l -> null;
            case Role.Follower f -> null;
            case Role.Resigned r -> null;
        };
    }
}
