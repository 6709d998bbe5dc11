package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.RoundId;
import io.canvass.raft.core.VoteError;

/**
 * Checks every promotion to Candidate, using only the messages. Apart from the special cases in {@link Cause}, a
 * promotion requires an open pre-vote round, a majority of grants from that round, and no leader contact since the
 * round began.
 */
final class Promotions implements Observer {
    static final String INVARIANT = "NoCandidateWithoutGrantsOfItsRound";

    enum Cause {
        ROUND_WON,
        OLD_PEER,
        TRANSFER,
        CAPPED,
        ALONE
    }

    private record RoundKey(ReplicaKey asker, RoundId id) {}

    private record RoundUse(long life, boolean preVote, long epoch) {}

    private record RoundStart(RoundId id, long atClock, long contacts, int majority, Set<String> voters) {}

    /** A resignation notice for this epoch, received by this incarnation of a replica. */
    private record Notice(int replica, long life, long epoch) {}

    private final Simulation simulation;
    private final Map<RoundKey, Set<Integer>> given = new HashMap<>();
    private final Map<RoundKey, Set<Integer>> arrived = new HashMap<>();
    private final Map<RoundKey, RoundUse> used = new HashMap<>();
    private final Map<Integer, RoundStart> open = new HashMap<>();
    private final Map<Integer, Long> contacts = new HashMap<>();
    private final Set<Notice> notices = new HashSet<>();
    /** The local time of each replica's last leader contact or resignation notice. */
    private final Map<Integer, Long> lastWord = new HashMap<>();
    private final Set<Integer> installing = new HashSet<>();

    Promotions(Simulation simulation) {
        this.simulation = simulation;
    }

    static boolean isPromotion(Step step) {
        return step.after() instanceof Role.Candidate
                && (!(step.before() instanceof Role.Candidate) || step.stateAfter().epoch() > step.stateBefore().epoch());
    }

    /** Classifies the promotion without checking that it is valid. */
    static Cause causeOf(Step step) {
        if (!step.replica().config().preVote()) {
            return Cause.CAPPED;
        }
        if (step.replica().core().configuration().voters().size() == 1) {
            return Cause.ALONE;
        }
        if (step.input() instanceof Input.Received received) {
            if (received.message() instanceof Message.TransferRequest) {
                return Cause.TRANSFER;
            }
            if (received.message() instanceof Message.VoteResponse answer
                    && answer.error() == VoteError.UNSUPPORTED_VERSION) {
                return Cause.OLD_PEER;
            }
        }
        return Cause.ROUND_WON;
    }

    @Override
    public void sent(SimulatedReplica from, Effect.Send send) {
        switch (send.message()) {
            case Message.VoteRequest request -> {
                RoundUse use = new RoundUse(from.life(), request.preVote(), request.epoch());
                RoundUse before = used.putIfAbsent(new RoundKey(from.key(), request.round()), use);
                if (before != null && !before.equals(use)) {
                    throw new InvariantViolation(
                            "RoundIdsAreUnique", from.key() + " uses " + request.round() + " as " + use + ", was " + before);
                }
            }
            case Message.VoteResponse answer -> {
                if (answer.preVote() && answer.granted() && countsFor(from, send.to())) {
                    RoundKey key = new RoundKey(send.to(), answer.round());
                    given.computeIfAbsent(key, k -> new HashSet<>()).add(from.number());
                }
            }
            default -> {}
        }
    }

    /** Round numbers restart with a new disk. */
    @Override
    public void started(SimulatedReplica replica) {
        open.remove(replica.number());
        lastWord.remove(replica.number());
        installing.remove(replica.number());
    }

    /** Responses from non-voters and from replicas whose directory ID is not in the configuration do not count. */
    private boolean countsFor(SimulatedReplica from, ReplicaKey asker) {
        SimulatedReplica asking = simulation.replica(asker.nodeId());
        return asking.isUp() && asking.core().configuration().isVoter(from.key());
    }

    @Override
    public void stepped(Step step) {
        if (step.input() instanceof Input.Received received) {
            noteArrival(step, received);
        }
        int number = step.replica().number();
        if (step.input() instanceof Input.SnapshotInstalled) {
            installing.remove(number);
        }
        if (isPromotion(step)) {
            judge(step);
        }
        if (step.outcome().effects().stream().anyMatch(effect -> effect instanceof Effect.InstallSnapshot)) {
            installing.add(number);
        }
        if (step.after() instanceof Role.Prospective prospective) {
            RoundStart known = open.get(number);
            if (known == null || !known.id().equals(prospective.round().id())) {
                open.put(number, new RoundStart(
                        prospective.round().id(),
                        step.replica().clock(),
                        contacts.getOrDefault(number, 0L),
                        step.replica().core().configuration().majority(),
                        votersOf(step.replica())));
            }
        }
    }

    private static Set<String> votersOf(SimulatedReplica replica) {
        return replica.core().configuration().voters().stream()
                .map(voter -> voter.key().nodeId())
                .collect(Collectors.toSet());
    }

    private void noteArrival(Step step, Input.Received received) {
        int number = step.replica().number();
        long life = step.replica().life();
        switch (received.message()) {
            case Message.SnapshotRequest part -> {
                if (part.epoch() >= step.stateBefore().epoch()
                        && !notices.contains(new Notice(number, life, part.epoch()))) {
                    contact(step);
                }
            }
            case Message.AppendRequest append -> {
                boolean resigned = notices.contains(new Notice(number, life, append.epoch()));
                if (append.epoch() >= step.stateBefore().epoch() && !resigned) {
                    contact(step);
                }
            }
            case Message.ResigningRequest notice -> {
                notices.add(new Notice(number, life, notice.epoch()));
                lastWord.put(number, step.replica().clock());
            }
            case Message.VoteResponse answer -> {
                if (answer.preVote()
                        && answer.granted()
                        && step.before() instanceof Role.Prospective prospective
                        && prospective.round().id().equals(answer.round())) {
                    RoundKey key = new RoundKey(step.replica().key(), answer.round());
                    arrived.computeIfAbsent(key, k -> new HashSet<>())
                            .add(simulation.replica(received.from().nodeId()).number());
                }
            }
            default -> {}
        }
    }

    private void contact(Step step) {
        contacts.merge(step.replica().number(), 1L, Long::sum);
        lastWord.put(step.replica().number(), step.replica().clock());
    }

    private void judge(Step step) {
        if (step.stateAfter().epoch() != step.stateBefore().epoch() + 1) {
            throw violation(step, "raises its epoch by other than one");
        }
        Cause cause = causeOf(step);
        if (installing.contains(step.replica().number()) && cause != Cause.ALONE) {
            throw violation(step, "installs a snapshot");
        }
        switch (cause) {
            case CAPPED, ALONE -> {}
            case TRANSFER -> judgeTransfer(step);
            case OLD_PEER -> judgeOldPeer(step);
            case ROUND_WON -> judgeRound(step);
        }
    }

    private void judgeTransfer(Step step) {
        if (!(step.before() instanceof Role.Follower || step.before() instanceof Role.Prospective)) {
            throw violation(step, "takes an order that it may not take");
        }
        Long word = lastWord.get(step.replica().number());
        if (word == null || step.replica().clock() - word >= RunOptions.TIMEOUT_NANOS) {
            throw violation(step, "takes an order of a leader that it has not heard for T");
        }
    }

    private void judgeOldPeer(Step step) {
        requireOpenRound(step);
        if (step.input() instanceof Input.Received received
                && simulation.replica(received.from().nodeId()).config().preVote()) {
            throw violation(step, "takes " + received.from() + " for an old peer");
        }
    }

    private void judgeRound(Step step) {
        RoundStart start = requireOpenRound(step);
        RoundKey key = new RoundKey(step.replica().key(), start.id());
        Set<Integer> grants = new HashSet<>(arrived.getOrDefault(key, Set.of()));
        grants.retainAll(given.getOrDefault(key, Set.of()));
        if (step.replica().isVoterIn(step.replica().core().configuration())) {
            grants.add(step.replica().number());
        }
        if (grants.size() < start.majority()) {
            throw violation(step, "was granted round " + start.id() + " only by " + grants);
        }
    }

    private RoundStart requireOpenRound(Step step) {
        int number = step.replica().number();
        RoundStart start = open.get(number);
        if (!(step.before() instanceof Role.Prospective before)
                || start == null
                || !start.id().equals(before.round().id())) {
            throw violation(step, "has no pre-vote round");
        }
        if (contacts.getOrDefault(number, 0L) != start.contacts()) {
            throw violation(step, "heard a leader since round " + start.id() + " began");
        }
        if (!votersOf(step.replica()).equals(start.voters())) {
            throw violation(step, "asked " + start.voters() + " in round " + start.id() + ", and others elect now");
        }
        if (before.timer().hasRunOut(step.replica().clock())
                || step.replica().clock() - start.atClock() > 2 * RunOptions.TIMEOUT_NANOS) {
            throw violation(step, "is past the timer of round " + start.id());
        }
        return start;
    }

    private static InvariantViolation violation(Step step, String what) {
        return new InvariantViolation(
                INVARIANT,
                step.replica().key().nodeId() + " becomes Candidate of epoch " + step.stateAfter().epoch() + " on "
                        + step.input().getClass().getSimpleName() + ", but " + what);
    }
}
