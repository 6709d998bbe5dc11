package io.canvass.kv.http.admin;

import java.util.List;
import java.util.Locale;

import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.kv.node.cluster.reports.Timeline;
import tools.jackson.core.JsonGenerator;

/** Writes the timeline of elections as JSON. Unknown fields are omitted. */
final class TimelineJson {
    private TimelineJson() {}

    static void write(JsonGenerator json, Timeline timeline, int limit) {
        json.writeStringProperty("node", timeline.survey().node());
        ReportFields.time(json, "time", timeline.survey().nowMillis());
        timeline.recordsSinceMillis().ifPresent(millis -> ReportFields.time(json, "recordsSince", millis));
        json.writeArrayPropertyStart("items");
        timeline.items().stream().limit(limit).forEach(item -> item(json, item));
        json.writeEndArray();
        json.writeBooleanProperty("more", timeline.items().size() > limit);
        json.writeArrayPropertyStart("silent");
        for (Survey.Member member : timeline.survey().members()) {
            if (!member.answer().response().hasElections()) {
                json.writeStartObject();
                json.writeStringProperty("node", member.id());
                json.writeStringProperty("detail", ReportFields.sentence(member.answer().failure()));
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    private static void item(JsonGenerator json, Timeline.Item item) {
        json.writeStartObject();
        json.writeStringProperty("id", item.course().id());
        switch (item) {
            case Timeline.Election election -> {
                json.writeStringProperty("kind", "election");
                ReportFields.known(json, "formerLeader", election.formerLeader());
                json.writeNumberProperty("formerEpoch", election.formerEpoch());
                election.leaderlessMillis().ifPresent(millis -> json.writeNumberProperty("leaderlessMs", millis));
                json.writeStringProperty("seenBy", election.seenBy());
                if (election.unconfirmed()) {
                    json.writeBooleanProperty("unconfirmed", true);
                }
                if (election.isStartUnknown()) {
                    json.writeBooleanProperty("startUnknown", true);
                }
                refusals(json, List.of());
            }
            case Timeline.Prevented prevented -> {
                json.writeStringProperty("kind", "prevented");
                json.writeStringProperty("candidate", prevented.candidate());
                ReportFields.known(json, "formerLeader", prevented.formerLeader());
                json.writeNumberProperty("count", prevented.count());
                refusals(json, prevented.refusals());
            }
        }
        course(json, item.course());
        json.writeEndObject();
    }

    private static void course(JsonGenerator json, Timeline.Course course) {
        ReportFields.time(json, "startedAt", course.startedMillis());
        course.endedMillis().ifPresent(millis -> ReportFields.time(json, "endedAt", millis));
        json.writeBooleanProperty("over", course.endedMillis().isPresent());
        json.writeNumberProperty("epoch", course.epoch());
        ReportFields.known(json, "leader", course.leader());
        course.cause().ifPresent(cause -> {
            json.writeStringProperty("cause", cause.code());
            json.writeStringProperty("reason", ReportFields.ended(cause.reason()));
        });
        json.writeArrayPropertyStart("rounds");
        course.rounds().forEach(round -> round(json, round, course.startedMillis()));
        json.writeEndArray();
        json.writeNumberProperty("omittedRounds", course.omittedRounds());
    }

    private static void round(JsonGenerator json, Timeline.Round round, long startedMillis) {
        Timeline.Ballot ballot = round.ballot();
        json.writeStartObject();
        ReportFields.time(json, "at", round.endedMillis());
        json.writeNumberProperty("afterMs", Math.max(0, round.endedMillis() - startedMillis));
        json.writeStringProperty("candidate", ballot.candidate());
        json.writeStringProperty("phase", ballot.preVote() ? "PRE_VOTE" : "VOTE");
        json.writeNumberProperty("epoch", ballot.epoch());
        json.writeStringProperty("outcome", ballot.outcome());
        if (!ballot.isFromVoters()) {
            json.writeNumberProperty("needed", ballot.needed());
        }
        json.writeNumberProperty("count", round.count());
        json.writeStringProperty("source", ballot.isFromVoters() ? "voters" : "candidate");
        json.writeArrayPropertyStart("answers");
        ballot.answers().forEach((voter, answer) -> answer(json, voter, answer));
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void answer(JsonGenerator json, String voter, Timeline.Answer answer) {
        json.writeStartObject();
        json.writeStringProperty("voter", voter);
        json.writeStringProperty("answer", answer.verdict().name().toLowerCase(Locale.ROOT));
        if (answer.verdict() == Timeline.Verdict.REFUSED) {
            reason(json, answer.refusal());
        }
        if (answer.late()) {
            json.writeBooleanProperty("late", true);
        }
        json.writeEndObject();
    }

    private static void refusals(JsonGenerator json, List<Timeline.Refusal> refusals) {
        json.writeArrayPropertyStart("refusals");
        for (Timeline.Refusal refusal : refusals) {
            json.writeStartObject();
            json.writeStringProperty("voter", refusal.voter());
            reason(json, refusal.reason());
            json.writeNumberProperty("count", refusal.count());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void reason(JsonGenerator json, String reason) {
        json.writeStringProperty("reason", reason);
        json.writeStringProperty("detail", switch (reason) {
            case "LEADER_ALIVE" -> "Its leader is alive.";
            case "LOG_BEHIND" -> "The candidate's log is behind its own.";
            case "EPOCH_STALE" -> "The candidate's epoch is behind its own.";
            case "JUST_STARTED" -> "It has just started, and cannot tell yet whether a leader is alive.";
            case "ALREADY_VOTED" -> "It has voted for another node.";
            case "LEADER_KNOWN" -> "It knows a leader of this epoch.";
            case "INVALID" -> "It belongs to another cluster, or is not the expected voter.";
            default -> "It gave no reason that this node knows.";
        });
    }
}
