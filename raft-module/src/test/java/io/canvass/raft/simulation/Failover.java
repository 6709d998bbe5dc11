package io.canvass.raft.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Effect;
import io.canvass.raft.core.ElectionTimer;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.Role;
import io.canvass.raft.core.VoteError;
import io.canvass.raft.core.VoteRefusal;

/**
 * Checks the failover rules (see {@code docs/design/elections.md}). It derives from the inputs alone whether a follower must
 * still protect its leader.
 */
final class Failover implements Observer {
    private static final long T = RunOptions.TIMEOUT_NANOS;
    private static final long SLOT = T / 10;
    /** Three repeats on evidence, the turn after the timeout with its three repeats, and one new start after a split vote. */
    private static final int MOST_EARLY_ROUNDS = 8;

    /** @param gone whether evidence that counts has arrived since */
    private record Contact(ReplicaKey leader, long epoch, long atClock, boolean gone, boolean resigned) {}

    private record Slot(long epoch, List<Configuration.Member> voters, long number) {}

    private final Tally tally;
    private final Map<Integer, Contact> contacts = new HashMap<>();
    /** For how long each replica could not listen since its last contact. */
    private final Map<Integer, Long> paused = new HashMap<>();

    private final Map<Slot, ReplicaKey> slots = new HashMap<>();
    private final Map<Integer, Long> lastRound = new HashMap<>();
    private final Map<Integer, Integer> earlyRounds = new HashMap<>();

    Failover(Tally tally) {
        this.tally = tally;
    }

    @Override
    public void started(SimulatedReplica replica) {
        contacts.remove(replica.number());
        lastRound.remove(replica.number());
        earlyRounds.remove(replica.number());
    }

    /** Whether the replica has accepted evidence against this epoch's leader since the last contact. */
    boolean knowsLeaderGone(SimulatedReplica replica, long epoch) {
        Contact contact = contacts.get(replica.number());
        return contact != null && contact.epoch() == epoch && contact.gone();
    }

    @Override
    public void stepped(Step step) {
        boolean protecting = mustProtect(step);
        if (step.input() instanceof Input.Paused pause) {
            paused.merge(step.replica().number(), pause.pausedNanos(), Long::sum);
        } else if (step.input() instanceof Input.PeerGone gone) {
            evidence(step, gone, protecting);
        } else if (step.input() instanceof Input.Received received) {
            message(step, received, protecting);
        } else if (step.input() instanceof Input.TimeReached && beginsRound(step)) {
            round(step, protecting);
        }
    }

    private boolean mustProtect(Step step) {
        Contact contact = contacts.get(step.replica().number());
        return contact != null
                && contact.epoch() == step.stateBefore().epoch()
                && !contact.gone()
                && !contact.resigned()
                && step.input().nowNanos() - contact.atClock() < T + paused.getOrDefault(step.replica().number(), 0L);
    }

    private void evidence(Step step, Input.PeerGone gone, boolean protecting) {
        SimulatedReplica replica = step.replica();
        Contact contact = contacts.get(replica.number());
        if (contact == null || !protecting || !contact.leader().matches(gone.peer())) {
            return;
        }
        boolean old = gone.seenAtNanos() <= contact.atClock();
        if (old || replica.config().leaseReads() || !replica.config().preVote()) {
            tally.count(old ? Tally.Count.EVIDENCE_OLDER_THAN_CONTACT : Tally.Count.EVIDENCE_IGNORED_BY_SETTINGS);
            require(step.before().equals(step.after()), "EvidenceCounts", step, "acts on evidence that must not count");
            return;
        }
        tally.count(Tally.Count.EVIDENCE_ACCEPTED);
        contacts.put(replica.number(), new Contact(contact.leader(), contact.epoch(), contact.atClock(), true, false));
        boolean waits = step.after().electionTimer() instanceof ElectionTimer.At at && at.deadlineNanos() - gone.nowNanos() >= T;
        require(!waits && replica.core().status().leader().isNone(), "EvidenceCounts", step, "waits for a leader that is gone");
    }

    private void message(Step step, Input.Received received, boolean protecting) {
        if (received.message() instanceof Message.Request request && !request.to().matches(step.replica().key())) {
            return;
        }
        int number = step.replica().number();
        Contact before = contacts.get(number);
        boolean sameEpoch = before != null && before.epoch() == received.message().epoch();
        switch (received.message()) {
            case Message.AppendRequest _, Message.SnapshotRequest _ -> {
                if (received.message().epoch() >= step.stateBefore().epoch() && !(before != null && sameEpoch && before.resigned())) {
                    contact(step, received, before != null && sameEpoch && before.gone());
                }
            }
            case Message.ResigningRequest notice -> {
                if (notice.epoch() == step.stateAfter().epoch()) {
                    boolean gone = before != null && sameEpoch && before.gone();
                    long at = before != null && sameEpoch ? before.atClock() : received.nowNanos();
                    contacts.put(number, new Contact(received.from(), notice.epoch(), at, gone, true));
                    lastRound.remove(number);
                }
            }
            case Message.VoteRequest request -> {
                if (request.preVote() && step.before() instanceof Role.Follower follower && !follower.leader().matches(received.from())) {
                    preVote(step, protecting);
                }
            }
            case Message.VoteResponse answer -> {
                boolean alone = before != null && before.epoch() == step.stateBefore().epoch() && before.gone()
                        && received.nowNanos() - before.atClock() < T;
                require(!(alone && answer.error() == VoteError.UNSUPPORTED_VERSION && Promotions.isPromotion(step)),
                        "EvidenceNeedsAMajority", step, "raises the epoch on its own evidence and an old peer's answer");
            }
            default -> {}
        }
    }

    private void contact(Step step, Input.Received received, boolean undoes) {
        SimulatedReplica replica = step.replica();
        long epoch = received.message().epoch();
        contacts.put(replica.number(), new Contact(received.from(), epoch, received.nowNanos(), false, false));
        paused.remove(replica.number());
        lastRound.remove(replica.number());
        earlyRounds.remove(replica.number());
        if (undoes) {
            tally.count(Tally.Count.EVIDENCE_UNDONE_BY_CONTACT);
        }
        require(replica.core().status().leader().matches(received.from()), "ContactCounts", step, "does not use the leader that it heard");
        boolean keepsMembers = received.message() instanceof Message.AppendRequest append && append.entries().isEmpty();
        Configuration configuration = replica.core().configuration();
        if (keepsMembers
                && replica.config().preVote()
                && replica.isVoterIn(configuration)
                && step.after().electionTimer() instanceof ElectionTimer.At at) {
            long afterTimeout = at.deadlineNanos() - received.nowNanos() - T;
            long slot = Math.min(SLOT, T / (configuration.voters().size() + 1));
            ReplicaKey holder = slots.computeIfAbsent(new Slot(epoch, configuration.voters(), afterTimeout / slot), _ -> replica.key());
            require(afterTimeout > 0 && holder.nodeId().equals(replica.key().nodeId()), "FollowersTakeTurns", step,
                    "has a timer of T + " + afterTimeout + " ns, in the slot of " + holder.nodeId());
        }
    }

    private static void preVote(Step step, boolean protecting) {
        for (Effect effect : step.outcome().effects()) {
            if (effect instanceof Effect.Send send && send.message() instanceof Message.VoteResponse answer) {
                require(!(protecting && answer.granted()), "ProtectsForOneTimeout", step, "grants a pre-vote too early");
                require(protecting || answer.refusal() != VoteRefusal.LEADER_ALIVE, "ProtectsForOneTimeout", step,
                        "protects its leader for too long");
            }
        }
    }

    private static boolean beginsRound(Step step) {
        return step.after() instanceof Role.Prospective after
                && !(step.before() instanceof Role.Prospective before && before.round().id().equals(after.round().id()));
    }

    private void round(Step step, boolean protecting) {
        require(!protecting, "ProtectsForOneTimeout", step, "asks for pre-votes too early");
        int number = step.replica().number();
        Long last = lastRound.put(number, step.input().nowNanos());
        if (last != null && step.input().nowNanos() - last <= T) {
            tally.count(step.before() instanceof Role.Candidate ? Tally.Count.ASKS_AGAIN_AFTER_A_SPLIT : Tally.Count.ROUND_REPEATED);
            require(earlyRounds.merge(number, 1, Integer::sum) <= MOST_EARLY_ROUNDS && contacts.containsKey(number),
                    "RepeatsAreBounded", step, "begins one more round before a full timer has passed");
        }
    }

    private static void require(boolean holds, String invariant, Step step, String otherwise) {
        if (!holds) {
            throw new InvariantViolation(invariant, step.replica().key().nodeId() + " as " + step.before().name() + " " + otherwise);
        }
    }
}
