package io.canvass.kv.node.cluster.reports;

import java.util.List;

import io.canvass.proto.kv.v1.ElectionsReport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.node.cluster.reports.Reports.NOW;
import static io.canvass.kv.node.cluster.reports.Reports.answer;
import static io.canvass.kv.node.cluster.reports.Reports.down;
import static io.canvass.kv.node.cluster.reports.Reports.following;
import static io.canvass.kv.node.cluster.reports.Reports.lost;
import static io.canvass.kv.node.cluster.reports.Reports.loyal;
import static io.canvass.kv.node.cluster.reports.Reports.member;
import static io.canvass.kv.node.cluster.reports.Reports.round;
import static io.canvass.kv.node.cluster.reports.Reports.survey;
import static org.assertj.core.api.Assertions.assertThat;

/** How the members' records become one timeline. */
class TimelineTest {
    private static List<Timeline.Item> items(Survey.Member... members) {
        return Timeline.of(survey(members)).items();
    }

    private static List<String> rounds(Timeline.Item item) {
        return item.course().rounds().stream().map(round -> {
            Timeline.Ballot ballot = round.ballot();
            StringBuilder text = new StringBuilder(round.count() + "x " + ballot.candidate() + (ballot.preVote() ? " pre " : " vote ") + ballot.outcome());
            ballot.answers().forEach((voter, answer) ->
                    text.append((", " + voter + " " + answer.verdict() + " " + answer.refusal()).stripTrailing()).append(answer.late() ? " late" : ""));
            return text.toString();
        }).toList();
    }

    /** kv-2 wins epoch 7 at 5040. */
    private static ElectionsReport.Builder winner() {
        return following("kv-2").addElections(lost(5000).setTookMillis(40).setLeader("kv-2").setEpoch(7)
                .addRounds(round(1, 5010, "WON").addGrantedBy("kv-2").addGrantedBy("kv-3").addUnanswered("kv-1"))
                .addRounds(round(2, 5040, "WON").setPreVote(false).setEpoch(7).addGrantedBy("kv-2").addGrantedBy("kv-3").addUnanswered("kv-1")));
    }

    private static ElectionsReport.Builder voter(long skew) {
        return following("kv-2").setNowMillis(NOW + skew)
                .addElections(lost(5020 + skew).setCause("OTHER_CAMPAIGNS").setTookMillis(30).setLeader("kv-2").setEpoch(7))
                .addAnswers(answer("kv-2", 1, 5005 + skew))
                .addAnswers(answer("kv-2", 2, 5020 + skew).setPreVote(false).setEpoch(7));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600_000, -4000})
    void theRecordsOfOneElectionBecomeOneItemWhateverTheClocksShow(long skew) {
        List<Timeline.Item> items = items(down(1), member(2, winner()), member(3, voter(skew)));

        assertThat(items).hasSize(1);
        Timeline.Election election = (Timeline.Election) items.getFirst();
        assertThat(election.seenBy()).isEqualTo("kv-2");
        assertThat(election.leaderlessMillis()).hasValue(1040);
        assertThat(rounds(election)).containsExactly(
                "1x kv-2 pre WON, kv-1 SILENT, kv-2 GRANTED, kv-3 GRANTED", "1x kv-2 vote WON, kv-1 SILENT, kv-2 GRANTED, kv-3 GRANTED");
    }

    @Test
    void anAnswerThatCameAfterTheMajorityIsNotShownAsSilence() {
        Timeline.Item item = items(member(1, following("kv-2").addAnswers(answer("kv-2", 1, 5012).setRefusal("LOG_BEHIND"))), member(2, winner())).getFirst();

        assertThat(rounds(item).getFirst()).contains("kv-1 REFUSED LOG_BEHIND late");
        assertThat(rounds(item).getLast()).contains("kv-1 SILENT");
    }

    @Test
    void theRoundsOfADeadWinnerAreRebuiltFromItsVoters() {
        Timeline.Item item = items(down(2), member(3, voter(0))).getFirst();

        assertThat(item.course().leader()).isEqualTo("kv-2");
        assertThat(rounds(item)).containsExactly("1x kv-2 pre WON, kv-3 GRANTED", "1x kv-2 vote WON, kv-3 GRANTED");
    }

    @Test
    void aNodeThatStartsAndFindsALeaderHasSeenNoElection() {
        assertThat(items(member(1, following("kv-2").addElections(
                lost(9000).clearLeaderlessBeforeMillis().setCause("STARTED").setTookMillis(50).setLeader("kv-2").setEpoch(7))))).isEmpty();
    }

    @Test
    void aLeaderThatWasCutOffDoesNotLengthenTheElectionThatReplacedIt() {
        ElectionsReport.Election.Builder alone = lost(5000).setCause("QUORUM_LOST").setTookMillis(60_000).setLeader("kv-2").setEpoch(7)
                .setOmittedRounds(30);
        for (int i = 1; i <= 12; i++) {
            alone.addRounds(round(i <= 4 ? i : i + 30, 5000 + 5000L * i, "TIMED_OUT")
                    .addGrantedBy("kv-1").addUnanswered("kv-2"));
        }

        List<Timeline.Item> items = items(member(1, following("kv-2").addElections(alone)),
                member(2, winner().setLapsesSinceMillis(0)));

        assertThat(items).hasSize(2);
        assertThat(((Timeline.Election) items.getLast()).leaderlessMillis()).hasValue(1040);
        assertThat(((Timeline.Prevented) items.getFirst()).count()).isEqualTo(42);
        assertThat(items.getFirst().course().leader()).isEqualTo("kv-2");
        assertThat(items.getFirst().course().epoch()).isEqualTo(7);
        assertThat(rounds(items.getFirst())).containsExactly("12x kv-1 pre TIMED_OUT, kv-1 GRANTED, kv-2 SILENT");
    }

    @Test
    void aLeaderWhoseFollowersWerePausedKnowsHowLongThereWasNoLeader() {
        ElectionsReport.Election.Builder resigned = lost(2000).setCause("QUORUM_LOST").setTookMillis(3045).setLeader("kv-2").setEpoch(7)
                .addRounds(round(1, 3000, "TIMED_OUT"));

        List<Timeline.Item> items = items(member(1, following("kv-2").addElections(resigned)), member(2, winner()));

        assertThat(items).hasSize(1);
        assertThat(((Timeline.Election) items.getFirst()).leaderlessMillis()).hasValue(4045);
        assertThat(items.getFirst().course().cause()).map(Timeline.Cause::code).contains("QUORUM_LOST");
        assertThat(rounds(items.getFirst())).hasSize(3).first().isEqualTo("1x kv-1 pre TIMED_OUT");
    }

    /** The candidate is told of the leader each time, so each attempt is a record of its own, and it forgets the early ones. */
    @Test
    void endlessRefusalsAreOneItemWithTheVotersCount() {
        ElectionsReport.Builder candidate = following("kv-1");
        for (int i = 469; i <= 500; i++) {
            long at = NOW - 1000L * (501 - i);
            candidate.addElections(lost(at).setTookMillis(2).setLeader("kv-1")
                    .addRounds(round(i, at, "LEADER_NAMED").putRefusedBy("kv-2", "LEADER_ALIVE")));
        }
        ElectionsReport.Builder voter = loyal().addAnswers(
                answer("kv-3", 1, NOW - 500_000).setRefusal("LEADER_ALIVE").setLastSequence(500).setCount(500).setLastMillis(NOW - 1000));

        List<Timeline.Item> items = items(member(2, voter), member(3, candidate));

        assertThat(items).hasSize(1);
        Timeline.Prevented prevented = (Timeline.Prevented) items.getFirst();
        assertThat(prevented.count()).isEqualTo(500);
        assertThat(prevented.refusals()).containsExactly(new Timeline.Refusal("kv-2", "LEADER_ALIVE", 500));
        assertThat(prevented.course().endedMillis()).isEmpty();
        assertThat(prevented.course().leader()).isEqualTo("kv-1");
    }

    /** The voter folds its refusals of both interruptions into one record. */
    @ParameterizedTest
    @CsvSource({"3000,2", "2999,1"})
    void aSteadyContactWithTheLeaderEndsASeries(long contactMillis, int series) {
        long again = 5002 + contactMillis + 1000;
        ElectionsReport.Builder candidate =
                loyal().addElections(toldOfLeader(1, 5000)).addElections(toldOfLeader(2, again));
        ElectionsReport.Builder voter = loyal().addAnswers(
                answer("kv-3", 1, 5000).setRefusal("LEADER_ALIVE").setLastSequence(2).setCount(2).setLastMillis(again));

        assertThat(items(member(2, voter), member(3, candidate))).hasSize(series).map(Timeline.Prevented.class::cast)
                .allSatisfy(item -> {
                    assertThat(item.count()).isEqualTo(2 / series);
                    assertThat(item.refusals())
                            .containsExactly(new Timeline.Refusal("kv-2", "LEADER_ALIVE", 2 / series));
                });
    }

    private static ElectionsReport.Election.Builder toldOfLeader(long sequence, long atMillis) {
        return lost(atMillis).setTookMillis(2).setLeader("kv-1")
                .addRounds(round(sequence, atMillis, "LEADER_NAMED").putRefusedBy("kv-2", "LEADER_ALIVE"));
    }

    /** kv-1 hands over to kv-2, and fails its first pre-vote only in its next record. */
    @ParameterizedTest
    @CsvSource({"7000,kv-1,LEADER_UNREACHABLE", "60000,kv-2,LEADER_SILENT"})
    void aCandidateIsTheFormerLeaderUntilItHasFollowedItsSuccessor(long atMillis, String formerLeader, String cause) {
        ElectionsReport.Builder former = following("kv-2")
                .addElections(lost(5000).setCause("LEADER_UNREACHABLE").setTookMillis(50).setLeader("kv-2").setEpoch(7))
                .addElections(lost(atMillis).setFormerLeader("kv-2").setFormerEpoch(7).setTookMillis(2)
                        .setLeader("kv-2").setEpoch(7).addRounds(round(1, atMillis, "LEADER_NAMED").setEpoch(7)));

        Timeline.Item item = items(member(1, former), member(2, winner().setLapsesSinceMillis(0))).getFirst();

        assertThat(((Timeline.Prevented) item).formerLeader()).isEqualTo(formerLeader);
        assertThat(item.course().cause()).map(Timeline.Cause::code).contains(cause);
    }

    @ParameterizedTest
    @CsvSource({"6,true", "0,false"})
    void anElectionThatOnlyRestartedMembersSawHasNoKnownStartUnlessItIsTheFirst(long formerEpoch, boolean unknown) {
        ElectionsReport.Builder restarted = following("kv-2").addElections(ElectionsReport.Election.newBuilder()
                .setBegunMillis(9000).setTookMillis(50).setCause("STARTED")
                .setFormerEpoch(formerEpoch).setLeader("kv-2").setEpoch(formerEpoch + 1));

        Timeline timeline = Timeline.of(survey(down(1), member(2, restarted)));

        assertThat(((Timeline.Election) timeline.items().getFirst()).isStartUnknown()).isEqualTo(unknown);
        assertThat(timeline.recordsSinceMillis()).hasValue(9000);
    }

    @Test
    void refusalsRemainAfterTheCandidateIsGone() {
        ElectionsReport.Builder voter = loyal()
                .addAnswers(answer("kv-3", 1, 5000).setRefusal("LEADER_ALIVE"))
                .addAnswers(answer("kv-3", 2, 500_000).setRefusal("LEADER_ALIVE"));

        assertThat(items(member(2, voter), down(3))).hasSize(2).allSatisfy(item -> {
            assertThat(item.course().endedMillis()).isPresent();
            assertThat(rounds(item)).containsExactly("1x kv-3 pre UNKNOWN, kv-2 REFUSED LEADER_ALIVE");
        });
    }

    @Test
    void failedPreVotesAreAnElectionInProgressOnlyIfNobodyHasALeader() {
        Survey.Member alone = member(3, following("").addElections(lost(NOW - 9000).addRounds(round(1, NOW - 8000, "TIMED_OUT"))));

        Timeline.Election election = (Timeline.Election) items(down(1), down(2), alone).getFirst();
        assertThat(election.course().endedMillis()).isEmpty();
        assertThat(election.leaderlessMillis()).hasValue(10_000);

        assertThat(items(member(2, loyal()), alone)).singleElement().isInstanceOf(Timeline.Prevented.class);
    }

    @Test
    void aLostMajorityLastsFromTheLeadersLossEvenIfARestartedNodeWins() {
        ElectionsReport.Builder restarted = following("kv-2").addElections(
                lost(64_000).clearLeaderlessBeforeMillis().setCause("STARTED").setTookMillis(1000).setLeader("kv-2").setEpoch(7));
        ElectionsReport.Election.Builder waited = lost(5000).setTookMillis(60_000).setLeader("kv-2").setEpoch(7);
        for (int i = 1; i <= 40; i++) {
            waited.addRounds(round(i, 5000 + 1000L * i, i % 2 == 0 ? "TIMED_OUT" : "LOST"));
        }

        List<Timeline.Item> items = items(member(2, restarted), member(3, following("kv-2").addElections(waited)));

        assertThat(items).hasSize(1);
        assertThat(((Timeline.Election) items.getFirst()).leaderlessMillis()).hasValue(61_000);
        assertThat(((Timeline.Election) items.getFirst()).isStartUnknown()).isFalse();
        assertThat(items.getFirst().course().rounds()).hasSize(24);
        assertThat(items.getFirst().course().omittedRounds()).isEqualTo(16);
    }
}
