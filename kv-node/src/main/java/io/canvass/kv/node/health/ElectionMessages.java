package io.canvass.kv.node.health;

import java.util.List;

import io.canvass.proto.kv.v1.ElectionsReport;
import io.canvass.raft.core.RoundSummary;
import io.canvass.raft.core.VoteRefusal;
import io.canvass.raft.runtime.Election;
import io.canvass.raft.runtime.ElectionStory;
import io.canvass.raft.runtime.Lapse;
import io.canvass.raft.runtime.VoteAnswer;

/** Converts the replica's records of elections into the message that its peers merge. */
final class ElectionMessages {
    private ElectionMessages() {}

    static ElectionsReport.Builder of(List<Election> elections, List<VoteAnswer> answers, List<Lapse> lapses) {
        ElectionsReport.Builder report = ElectionsReport.newBuilder();
        elections.forEach(election -> report.addElections(election(election)));
        answers.forEach(answer -> report.addAnswers(answer(answer)));
        lapses.forEach(lapse -> report.addLapses(ElectionsReport.Lapse.newBuilder()
                .setBegunMillis(lapse.begunAtMillis())
                .setTookMillis(lapse.tookMillis())
                .setEpoch(lapse.epoch())
                .setLed(lapse.led())));
        return report.setLapsesSinceMillis(lapses.size() < Lapse.MAX_KEPT ? 0 : lapses.getFirst().begunAtMillis());
    }

    private static ElectionsReport.Election election(Election election) {
        ElectionsReport.Election.Builder message = ElectionsReport.Election.newBuilder()
                .setBegunMillis(election.begunAtMillis())
                .setCause(election.cause().name())
                .setReason(ElectionStory.why(election))
                .setFormerLeader(election.formerLeader())
                .setFormerEpoch(election.formerEpoch())
                .setLeader(election.leader())
                .setEpoch(election.epoch())
                .setOmittedRounds(election.omittedSteps());
        if (election.isOver()) {
            message.setTookMillis(election.tookMillis());
        }
        election.leaderlessBeforeMillis().ifPresent(message::setLeaderlessBeforeMillis);
        for (Election.Step step : election.steps()) {
            if (step instanceof Election.Step.Asked asked) {
                message.addRounds(round(asked).setEndedMillis(election.begunAtMillis() + asked.afterMillis()));
            }
        }
        return message.build();
    }

    private static ElectionsReport.Round.Builder round(Election.Step.Asked asked) {
        RoundSummary summary = asked.round();
        ElectionsReport.Round.Builder round = ElectionsReport.Round.newBuilder()
                .setBoot(summary.id().boot())
                .setSequence(summary.id().sequence())
                .setPreVote(summary.phase() == RoundSummary.Phase.PRE_VOTE)
                .setEpoch(summary.epoch())
                .setOutcome(summary.ending().name())
                .setNeeded(summary.needed())
                .addAllGrantedBy(asked.grantedBy())
                .addAllUnanswered(asked.unanswered());
        summary.refusedBy().forEach((voter, reason) -> round.putRefusedBy(voter, reason.name()));
        return round;
    }

    private static ElectionsReport.Answer answer(VoteAnswer answer) {
        return ElectionsReport.Answer.newBuilder()
                .setCandidate(answer.candidate())
                .setPreVote(answer.phase() == RoundSummary.Phase.PRE_VOTE)
                .setEpoch(answer.epoch())
                .setRefusal(answer.refusal() == VoteRefusal.NONE ? "" : answer.refusal().name())
                .setBoot(answer.lastRound().boot())
                .setFirstSequence(answer.firstRound().sequence())
                .setLastSequence(answer.lastRound().sequence())
                .setCount(answer.count())
                .setFirstMillis(answer.firstAtMillis())
                .setLastMillis(answer.lastAtMillis())
                .build();
    }
}
