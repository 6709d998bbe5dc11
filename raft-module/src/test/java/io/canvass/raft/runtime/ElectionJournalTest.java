package io.canvass.raft.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.HardState;
import io.canvass.raft.core.Input;
import io.canvass.raft.core.Lane;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.core.ResignReason;
import io.canvass.raft.core.RoleName;
import io.canvass.raft.core.RoundId;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.Token;
import io.canvass.raft.core.VoteError;
import io.canvass.raft.core.VoteRefusal;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The text that the journal produces from the core's inputs and effects. Times are in milliseconds. */
class ElectionJournalTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final ReplicaKey KV_1 = ReplicaKey.ofNode("kv-1");
    private static final ReplicaKey KV_2 = ReplicaKey.ofNode("kv-2");
    private static final ReplicaKey KV_3 = ReplicaKey.ofNode("kv-3");

    private final List<Election> begun = new ArrayList<>();
    private final List<Election> ended = new ArrayList<>();
    private final ElectionJournal journal = new ElectionJournal(
            "kv-2",
            new HardState(7, KV_1, ReplicaKey.NONE),
            0,
            () -> 0,
            new RaftListener() {
                @Override
                public void electionBegan(Election election) {
                    begun.add(election);
                }

                @Override
                public void electionEnded(Election election) {
                    ended.add(election);
                }
            });

    @Test
    void recordsAStartFollowedByLeaderContact() {
        assertThat(journal.elections().getLast().story())
                .isEqualTo("Election 1 as kv-2 saw it: kv-2 started, in epoch 7. No leader yet, in epoch 7.");
        follow(40, KV_1, 7);
        assertThat(journal.elections().getLast().story())
                .isEqualTo("Election 1 as kv-2 saw it: kv-2 started, in epoch 7."
                        + " After 40 ms, kv-2 follows kv-1, the leader of epoch 7.");
    }

    @Test
    void aLeaderFallsSilentAndThisNodeIsElected() {
        follow(40, KV_1, 7);
        step(1300, new Input.TimeReached(ms(1300)), 100, role(RoleName.PROSPECTIVE, 7), asks(3, KV_1, true), asks(3, KV_3, true));
        step(1310, answer(1310, KV_3, 3, true, true), 100,
                ended(3, RoundSummary.Phase.PRE_VOTE, 7, RoundSummary.Ending.WON, 2, Map.of()), role(RoleName.CANDIDATE, 8),
                asks(4, KV_1, false), asks(4, KV_3, false));
        step(1330, answer(1330, KV_3, 4, true, false), -1,
                ended(4, RoundSummary.Phase.VOTE, 8, RoundSummary.Ending.WON, 2, Map.of()), leads(8));
        assertThat(ended).hasSize(2);
        assertThat(ended.getLast().story())
                .isEqualTo("Election 2 as kv-2 saw it: kv-1, leader of epoch 7, was not heard for 1200 ms."
                        + " After 10 ms, pre-vote round 3 won: 2 of 2 needed (granted by kv-2, kv-3; no answer from kv-1)."
                        + " After 30 ms, vote round 4 won: 2 of 2 needed (epoch 8; granted by kv-2, kv-3; no answer from kv-1)."
                        + " After 30 ms, kv-2 leads epoch 8. There was no leader for 1230 ms.");
        assertThat(ended.getLast().cause()).isEqualTo(Election.Cause.LEADER_SILENT);
        assertThat(ended.getLast().tookMillis()).isEqualTo(30);
    }

    @Test
    void aFailoverAfterACrashIsMeasuredFromTheLastHeartbeatEvenIfTheStatusMissedIt() {
        follow(40, KV_1, 7);
        follow(140, KV_1, 7);
        step(160, new Input.PeerGone(ms(160), KV_1, ms(159)), 40, role(RoleName.FOLLOWER, 7));
        assertThat(journal.elections().getLast().failoverMillis()).isEmpty();
        follow(200, KV_3, 8);
        assertThat(ended.getLast().cause()).isEqualTo(Election.Cause.LEADER_GONE);
        assertThat(ended.getLast().failoverMillis()).hasValue(60);
    }

    @Test
    void aFailoverAfterAResignationIsMeasuredFromTheNotice() {
        follow(40, KV_1, 7);
        step(120, received(120, KV_1, new Message.ResigningRequest(CLUSTER, KV_2, 7, List.of(KV_3))), 40, role(RoleName.FOLLOWER, 7));
        follow(125, KV_3, 8);
        assertThat(ended.getLast().failoverMillis()).hasValue(5);
    }

    @Test
    void aLeaderThatWasNeverHeardHasNoAge() {
        follow(40, KV_1, 7);
        step(1300, new Input.TimeReached(ms(1300)), -1, role(RoleName.PROSPECTIVE, 7), asks(3, KV_1, true), asks(3, KV_3, true));
        follow(1400, KV_1, 7);
        assertThat(ended.getLast().story()).contains("kv-1, leader of epoch 7, was named by another node but never heard.");
    }

    @Test
    void aVoterRefusesBecauseItsLeaderIsAliveAndTheSameLeaderIsHeardAgain() {
        follow(40, KV_1, 7);
        step(1300, new Input.TimeReached(ms(1300)), 40, role(RoleName.PROSPECTIVE, 7), asks(3, KV_1, true), asks(3, KV_3, true));
        step(1310, answer(1310, KV_3, 3, false, true), 40,
                ended(3, RoundSummary.Phase.PRE_VOTE, 7, RoundSummary.Ending.LOST, 1, Map.of("kv-3", VoteRefusal.LEADER_ALIVE)));
        follow(1400, KV_1, 7);
        assertThat(ended.getLast().story())
                .isEqualTo("Election 2 as kv-2 saw it: kv-1, leader of epoch 7, was not heard for 1260 ms."
                        + " After 10 ms, pre-vote round 3 lost: 1 of 2 needed"
                        + " (granted by kv-2; refused by kv-3 (its leader is alive); no answer from kv-1)."
                        + " After 100 ms, kv-2 hears kv-1 again, which leads epoch 7 as before.");
    }

    @Test
    void anotherNodeIsVotedForAndFollowed() {
        follow(40, KV_1, 7);
        Message asked = new Message.VoteRequest(CLUSTER, KV_2, 8, LogPosition.ZERO, false, new RoundId(1, 9), false);
        step(900, received(900, KV_3, asked), 200, role(RoleName.UNATTACHED, 8), votes(8, KV_3));
        follow(950, KV_3, 8);
        assertThat(ended.getLast().story())
                .isEqualTo("Election 2 as kv-2 saw it: kv-3 asked for votes in an epoch above 7, the epoch of kv-1,"
                        + " last heard 700 ms ago. After 0 ms, kv-2 voted for kv-3 in epoch 8."
                        + " After 50 ms, kv-2 follows kv-3, the leader of epoch 8. There was no leader for 750 ms.");
    }

    @Test
    void theSameCandidateGetsOneRecordedVoteInEachEpoch() {
        follow(40, KV_1, 7);
        Message asked = new Message.VoteRequest(CLUSTER, KV_2, 8, LogPosition.ZERO, false, new RoundId(1, 9), false);
        step(900, received(900, KV_1, asked), 200, role(RoleName.UNATTACHED, 8), votes(8, KV_1), votes(8, KV_1));
        follow(950, KV_1, 8);
        assertThat(ended.getLast().story()).containsOnlyOnce("voted for kv-1 in epoch 8");
    }

    @Test
    void resignationIsRecordedWithItsOwnReasonWhateverTheInput() {
        Map<ResignReason, Election.Cause> causes = Map.of(
                ResignReason.SHUTDOWN, Election.Cause.RESIGNED,
                ResignReason.REQUESTED, Election.Cause.RESIGNED,
                ResignReason.QUORUM_LOST, Election.Cause.QUORUM_LOST,
                ResignReason.DISK_STALLED, Election.Cause.DISK_STALLED,
                ResignReason.STORAGE_FAILED, Election.Cause.STORAGE_FAILED,
                ResignReason.REMOVED, Election.Cause.REMOVED);
        assertThat(causes).containsOnlyKeys(ResignReason.values());
        Message matched = new Message.AppendResponse(7, KV_2, 1, 0, 0, new Message.AppendResult.Matched(4));
        List<Input> inputs = List.of(
                new Input.TimeReached(ms(900)),
                new Input.Persisted(ms(900), new Token(1, 0)),
                new Input.Propose(ms(900), 0, List.of()),
                new Input.Read(ms(900), List.of()),
                new Input.LogRead(ms(900), KV_3, 1, List.of()),
                new Input.PeerLost(ms(900), KV_3, Lane.DATA),
                new Input.Compact(ms(900), 1, 1),
                new Input.Resign(ms(900), ResignReason.REQUESTED),
                new Input.StorageFailed(ms(900), "gone"),
                received(900, KV_3, matched));
        causes.forEach((reason, cause) -> {
            for (Input input : inputs) {
                assertThat(lost(leads(7), input, new Effect.RoleChanged(RoleName.RESIGNED, 7, ReplicaKey.NONE, reason)))
                        .as("%s at %s", reason, input)
                        .isEqualTo(cause);
            }
        });
    }

    @Test
    void aMessageThatEndsLeadershipIsTheCause() {
        Effect leads = leads(7);
        Effect follows = new Effect.RoleChanged(RoleName.FOLLOWER, 7, KV_1);
        Message fenced = new Message.AppendResponse(8, KV_3, 1, 0, 0, new Message.AppendResult.Fenced());
        Message resigns = new Message.ResigningRequest(CLUSTER, KV_2, 7, List.of(KV_3));
        Message resignsLater = new Message.ResigningRequest(CLUSTER, KV_2, 8, List.of(KV_2));
        Message order = new Message.TransferRequest(CLUSTER, KV_2, 7, 4);
        Message taken = new Message.VoteRequest(CLUSTER, KV_2, 8, LogPosition.ZERO, false, new RoundId(1, 9), true);
        Message asked = new Message.VoteRequest(CLUSTER, KV_2, 8, LogPosition.ZERO, false, new RoundId(1, 9), false);

        assertThat(lost(leads, received(900, KV_3, fenced), role(RoleName.UNATTACHED, 8))).isEqualTo(Election.Cause.HIGHER_EPOCH);
        assertThat(lost(leads, received(900, KV_3, asked), role(RoleName.UNATTACHED, 8))).isEqualTo(Election.Cause.OTHER_CAMPAIGNS);
        assertThat(lost(leads, received(900, KV_3, resignsLater), role(RoleName.UNATTACHED, 8)))
                .isEqualTo(Election.Cause.OTHER_LEADS);
        assertThat(lost(follows, received(900, KV_1, resigns), role(RoleName.FOLLOWER, 7)))
                .isEqualTo(Election.Cause.LEADER_RESIGNED);
        assertThat(lost(follows, received(900, KV_1, order), role(RoleName.CANDIDATE, 8)))
                .isEqualTo(Election.Cause.TRANSFER_ORDERED);
        assertThat(lost(follows, received(900, KV_3, taken), role(RoleName.UNATTACHED, 8)))
                .isEqualTo(Election.Cause.OTHER_TAKES_OVER);
        assertThat(lost(follows, new Input.TimeReached(ms(900)), role(RoleName.PROSPECTIVE, 7)))
                .isEqualTo(Election.Cause.LEADER_SILENT);
    }

    @Test
    void contactFromANewerLeaderIsRecordedAsAnInstantElection() {
        follow(40, KV_1, 7);
        follow(900, KV_3, 9);
        assertThat(ended.getLast().story())
                .isEqualTo("Election 2 as kv-2 saw it: a message arrived from the new leader kv-3,"
                        + " which replaced kv-1, leader of epoch 7,"
                        + " last heard 860 ms ago. After 0 ms, kv-2 follows kv-3, the leader of epoch 9."
                        + " There was no leader for 860 ms.");
    }

    @Test
    void longElectionKeepsItsFirstAndLastSteps() {
        follow(40, KV_1, 7);
        step(1300, new Input.TimeReached(ms(1300)), 40, role(RoleName.PROSPECTIVE, 7));
        int rounds = 10_000;
        for (int round = 1; round <= rounds; round++) {
            step(1300 + round, new Input.TimeReached(ms(1300 + round)), 40,
                    ended(round, RoundSummary.Phase.PRE_VOTE, 7, RoundSummary.Ending.TIMED_OUT, 1, Map.of()),
                    asks(round + 1, KV_1, true), asks(round + 1, KV_3, true));
        }
        Election endless = journal.elections().getLast();
        assertThat(endless.isOver()).isFalse();
        assertThat(endless.steps()).hasSize(ElectionJournal.MAX_FIRST_STEPS + ElectionJournal.MAX_LAST_STEPS);
        assertThat(endless.omittedSteps()).isEqualTo(rounds - endless.steps().size());
        assertThat(endless.steps().getLast())
                .isInstanceOfSatisfying(Election.Step.Asked.class, asked -> {
                    assertThat(asked.round().id().sequence()).isEqualTo(rounds);
                    assertThat(asked.unanswered()).containsExactly("kv-1", "kv-3");
                });
        assertThat(endless.story()).contains("(9988 intermediate rounds omitted.) No leader yet, in epoch 7.");
    }

    @Test
    void onlyTheLastElectionsAreKept() {
        for (int epoch = 8; epoch < 108; epoch++) {
            follow(100L * epoch, epoch % 2 == 0 ? KV_1 : KV_3, epoch);
        }
        assertThat(journal.elections()).hasSize(ElectionJournal.MAX_ELECTIONS);
        assertThat(journal.elections().getLast().epoch()).isEqualTo(107);
        assertThat(journal.elections().getFirst().number()).isEqualTo(100 - ElectionJournal.MAX_ELECTIONS + 1);
        assertThat(begun).hasSize(100);
    }

    @Test
    void aChangeOfTheRoleAloneIsNotAnElection() {
        follow(40, KV_1, 7);
        follow(50, KV_1, 7);
        assertThat(journal.elections()).hasSize(1);
    }

    @Test
    void equalAnswersToACandidateAreFoldedAndTheRecordIsBounded() {
        for (int round = 1; round <= 1000; round++) {
            refuses(KV_3, 7, round);
            refuses(KV_1, 7, round);
        }
        assertThat(journal.voteAnswers()).map(answer -> answer.candidate() + " " + answer.refusal() + " " + answer.count() + " " + answer.lastRound())
                .containsExactly("kv-3 LEADER_ALIVE 1000 1.1000", "kv-1 LEADER_ALIVE 1000 1.1000");

        for (int epoch = 8; epoch < 200; epoch++) {
            refuses(KV_3, epoch, 1000 + epoch);
        }
        assertThat(journal.voteAnswers()).hasSize(VoteAnswers.MAX_ANSWERS);
        assertThat(journal.voteAnswers().getLast().epoch()).isEqualTo(199);
    }

    // ---- inputs and effects

    private void refuses(ReplicaKey candidate, long epoch, long round) {
        RoundId id = new RoundId(1, round);
        Message refusal = new Message.VoteResponse(epoch, KV_1, false, true, id, VoteError.NONE, VoteRefusal.LEADER_ALIVE);
        step(50, received(50, candidate, new Message.VoteRequest(CLUSTER, KV_2, epoch, LogPosition.ZERO, true, id, false)), 40,
                new Effect.Send(candidate, Lane.CONTROL, 1, refusal, 0));
    }

    /** The cause recorded when this input ends the leadership established by {@code settled}. */
    private static Election.Cause lost(Effect settled, Input input, Effect change) {
        ElectionJournal other =
                new ElectionJournal("kv-2", new HardState(7, ReplicaKey.NONE, ReplicaKey.NONE), 0, () -> 0,
                        RaftListener.NONE);
        other.stepped(new Input.TimeReached(ms(40)), List.of(settled), ms(40), -1);
        other.stepped(input, List.of(change), ms(900), ms(40));
        assertThat(other.elections().getLast().isOver()).isFalse();
        return other.elections().getLast().cause();
    }

    private void follow(long at, ReplicaKey leader, long epoch) {
        Message heartbeat = new Message.AppendRequest(CLUSTER, KV_2, epoch, 1, LogPosition.ZERO, List.of(), 0, 0, 0);
        step(at, received(at, leader, heartbeat), 40, new Effect.RoleChanged(RoleName.FOLLOWER, epoch, leader));
    }

    private void step(long at, Input input, long contact, Effect... effects) {
        journal.stepped(input, List.of(effects), ms(at), contact < 0 ? -1 : ms(contact));
    }

    private static long ms(long millis) {
        return millis * 1_000_000;
    }

    private static Input received(long at, ReplicaKey from, Message message) {
        return new Input.Received(ms(at), from, Lane.CONTROL, 1, message);
    }

    private static Input answer(long at, ReplicaKey from, long round, boolean granted, boolean preVote) {
        VoteRefusal refusal = granted ? VoteRefusal.NONE : VoteRefusal.LEADER_ALIVE;
        return received(at, from, new Message.VoteResponse(
                7, ReplicaKey.NONE, granted, preVote, new RoundId(1, round), VoteError.NONE, refusal));
    }

    private static Effect role(RoleName role, long epoch) {
        return new Effect.RoleChanged(role, epoch, ReplicaKey.NONE);
    }

    private static Effect leads(long epoch) {
        return new Effect.RoleChanged(RoleName.LEADER, epoch, KV_2);
    }

    private static Effect asks(long round, ReplicaKey voter, boolean preVote) {
        Message request =
                new Message.VoteRequest(CLUSTER, voter, 7, LogPosition.ZERO, preVote, new RoundId(1, round), false);
        return new Effect.Send(voter, Lane.CONTROL, round, request, 0);
    }

    private static Effect votes(long epoch, ReplicaKey candidate) {
        return new Effect.Persist(new Token(1, 0), new HardState(epoch, candidate, ReplicaKey.NONE), Effect.LogWrite.NONE);
    }

    private static Effect ended(
            long round, RoundSummary.Phase phase, long epoch, RoundSummary.Ending ending, int granted,
            Map<String, VoteRefusal> refused) {
        return new Effect.RoundEnded(
                new RoundSummary(new RoundId(1, round), phase, epoch, ending, granted, 2, new TreeMap<>(refused)));
    }
}
