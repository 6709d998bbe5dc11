package io.canvass.kv.node.health;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.raft.runtime.Election;

/** Renders an election for {@code /actuator/raft/elections}, as text and as structured fields. */
final class ElectionReport {
    private static final Set<String> SUMMARY = Set.of("number", "begunAt", "over", "cause", "formerLeader", "failoverMs");

    private ElectionReport() {}

    static Map<String, Object> of(Election election) {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("number", election.number());
        report.put("story", election.story());
        report.put("begunAt", Instant.ofEpochMilli(election.begunAtMillis()).toString());
        report.put("over", election.isOver());
        if (election.isOver()) {
            report.put("tookMs", election.tookMillis());
            report.put("leader", election.leader());
        }
        election.failoverMillis().ifPresent(millis -> report.put("failoverMs", millis));
        report.put("epoch", election.epoch());
        report.put("cause", election.cause().name());
        putKnown(report, "by", election.by());
        putKnown(report, "formerLeader", election.formerLeader());
        report.put("formerEpoch", election.formerEpoch());
        if (election.contactAgeMillis() >= 0) {
            report.put("leaderContactMs", election.contactAgeMillis());
        }
        report.put("steps", election.steps().stream().map(ElectionReport::step).toList());
        report.put("omittedSteps", election.omittedSteps());
        return report;
    }

    /** The fields that the health report shows. */
    static Map<String, Object> summary(Election election) {
        Map<String, Object> report = of(election);
        report.keySet().retainAll(SUMMARY);
        return report;
    }

    private static void putKnown(Map<String, Object> report, String name, String node) {
        if (!node.isEmpty()) {
            report.put(name, node);
        }
    }

    private static Map<String, Object> step(Election.Step step) {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("afterMs", step.afterMillis());
        switch (step) {
            case Election.Step.Voted voted -> {
                report.put("votedFor", voted.candidate().nodeId());
                report.put("epoch", voted.epoch());
            }
            case Election.Step.Asked asked -> {
                report.put("round", asked.round().id().toString());
                report.put("phase", asked.round().phase().name());
                report.put("epoch", asked.round().epoch());
                report.put("outcome", asked.round().ending().name());
                report.put("grantedBy", asked.grantedBy());
                Map<String, String> refusals = new TreeMap<>();
                asked.round().refusedBy().forEach((node, reason) -> refusals.put(node, reason.name()));
                report.put("refusedBy", refusals);
                report.put("unanswered", asked.unanswered());
            }
        }
        return report;
    }
}
