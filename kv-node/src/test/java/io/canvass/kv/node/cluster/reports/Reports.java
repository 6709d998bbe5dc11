package io.canvass.kv.node.cluster.reports;

import java.util.List;

import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.proto.kv.v1.ElectionsReport;

/** Builds the members' answers. The asking node's clock shows {@link #NOW}. */
public final class Reports {
    static final long NOW = 1_000_000;

    private Reports() {}

    public static Survey survey(Survey.Member... members) {
        return new Survey("cluster", "kv-1", NOW, List.of(members));
    }

    public static Survey.Member member(int number, AlarmsResponse.Builder response) {
        return member(number, new Survey.Answer(response.build(), "", NOW, NOW));
    }

    public static Survey.Member member(int number, ElectionsReport.Builder report) {
        return member(number, AlarmsResponse.newBuilder().setElections(report));
    }

    public static Survey.Member down(int number) {
        return member(number, new Survey.Answer(AlarmsResponse.getDefaultInstance(), "it did not answer in time", NOW, NOW));
    }

    private static Survey.Member member(int number, Survey.Answer answer) {
        return new Survey.Member("kv-" + number, Survey.Standing.VOTER, "host:" + number, "", answer);
    }

    public static ElectionsReport.Builder following(String leader) {
        return ElectionsReport.newBuilder().setNowMillis(NOW).setLeader(leader);
    }

    /** A member that has followed kv-1 in epoch 6 since its start. */
    static ElectionsReport.Builder loyal() {
        return following("kv-1").setLapsesSinceMillis(0).addElections(ElectionsReport.Election.newBuilder()
                .setBegunMillis(100).setTookMillis(10).setCause("STARTED")
                .setFormerEpoch(6).setLeader("kv-1").setEpoch(6));
    }

    /** kv-1 led epoch 6, and was last heard a second before the election began. */
    public static ElectionsReport.Election.Builder lost(long atMillis) {
        return ElectionsReport.Election.newBuilder().setBegunMillis(atMillis).setLeaderlessBeforeMillis(1000)
                .setCause("LEADER_SILENT").setReason("kv-1 was not heard").setFormerLeader("kv-1").setFormerEpoch(6).setEpoch(6);
    }

    public static ElectionsReport.Round.Builder round(long sequence, long atMillis, String outcome) {
        return ElectionsReport.Round.newBuilder()
                .setBoot(1).setSequence(sequence).setEndedMillis(atMillis).setPreVote(true).setEpoch(6).setOutcome(outcome).setNeeded(2);
    }

    static ElectionsReport.Answer.Builder answer(String candidate, long sequence, long atMillis) {
        return ElectionsReport.Answer.newBuilder().setCandidate(candidate).setPreVote(true).setEpoch(6).setBoot(1)
                .setFirstSequence(sequence).setLastSequence(sequence).setCount(1).setFirstMillis(atMillis).setLastMillis(atMillis);
    }
}
