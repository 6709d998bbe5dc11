package io.canvass.kv.http.admin;

import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.node.cluster.reports.Overview;
import io.canvass.kv.node.cluster.reports.Remedy;
import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.StatusReport;
import tools.jackson.core.JsonGenerator;

/** Writes the members' status reports as JSON. Unknown fields are omitted. */
final class OverviewJson {
    private OverviewJson() {}

    static void write(JsonGenerator json, Overview overview) {
        Survey survey = overview.survey();
        json.writeStringProperty("clusterId", survey.clusterId());
        json.writeStringProperty("node", survey.node());
        ReportFields.time(json, "time", survey.nowMillis());
        ReportFields.orNull(json, "leader", overview.leader().orElse(""));
        if (overview.leader().isEmpty()) {
            json.writeStringProperty("noLeader", ReportFields.sentence(overview.noLeader()));
        }
        json.writeNumberProperty("epoch", overview.epoch());
        json.writeObjectPropertyStart("quorum");
        json.writeNumberProperty("voters", overview.voters());
        json.writeNumberProperty("observers", overview.observers());
        json.writeNumberProperty("needed", overview.needed());
        json.writeNumberProperty("reachable", overview.reachable());
        json.writeEndObject();
        Tolerance tolerance = overview.tolerance();
        json.writeNumberProperty("failureTolerance", tolerance.failures());
        overview.writesRejected().ifPresent(why -> json.writeStringProperty("writesRejected", ReportFields.sentence(why)));
        overview.backup().ifPresent(backup -> backup(json, backup));
        KvJson.objects(json, "members", survey.members(), (_, member) -> member(json, overview, tolerance, member));
        json.writeArrayPropertyStart("alarms");
        survey.members().forEach(member -> member.answer().response().getAlarmsList().forEach(alarm -> alarm(json, member.id(), alarm)));
        json.writeEndArray();
    }

    private static void member(JsonGenerator json, Overview overview, Tolerance tolerance, Survey.Member member) {
        Survey.Answer answer = member.answer();
        json.writeStringProperty("id", member.id());
        json.writeBooleanProperty("voter", member.voter());
        json.writeStringProperty("address", member.address());
        ReportFields.orNull(json, "url", member.url());
        overview.lag(member).ifPresent(lag -> json.writeNumberProperty("lag", lag));
        tolerance.faultOf(member.id())
                .ifPresent(fault -> json.writeStringProperty("fault", ReportFields.ended(fault.text())));
        ReportFields.known(json, "notReady", ReportFields.sentence(answer.response().getNotReady()));
        Overview.report(member).ifPresentOrElse(report -> {
            json.writeStringProperty("state", "reporting");
            json.writeNumberProperty("ageMs", Math.max(0, overview.survey().nowMillis() - answer.answeredMillis()));
            report(json, report);
        }, () -> {
            json.writeStringProperty("state", "unreachable");
            json.writeStringProperty("detail", ReportFields.sentence(answer.failure()));
            json.writeBooleanProperty("reachedByLeader", overview.isInContact(member));
        });
    }

    private static void report(JsonGenerator json, StatusReport report) {
        json.writeStringProperty("role", report.getRole());
        json.writeNumberProperty("epoch", report.getEpoch());
        ReportFields.known(json, "leader", report.getLeader());
        ReportFields.known(json, "noLeader", ReportFields.ended(report.getNoLeader()));
        ReportFields.known(json, "slow", ReportFields.ended(report.getSlowLeader()));
        json.writeStringProperty("version", report.getVersion());
        ReportFields.time(json, "startedAt", report.getStartedMillis());
        json.writeNumberProperty("lastIndex", report.getLastIndex());
        json.writeNumberProperty("commitIndex", report.getCommitIndex());
        json.writeNumberProperty("appliedIndex", report.getAppliedIndex());
        json.writeNumberProperty("revision", report.getRevision());
        if (report.hasDisk()) {
            disk(json, report.getDisk());
        }
        KvJson.objects(json, "links", report.getLinksList(), OverviewJson::link);
        requests(json, report.getRequests());
    }

    private static void backup(JsonGenerator json, StatusReport.Backup backup) {
        json.writeObjectPropertyStart("backup");
        json.writeStringProperty("destination", backup.getDestination());
        json.writeStringProperty("schedule", backup.getSchedule());
        json.writeBooleanProperty("encrypted", backup.getEncrypted());
        json.writeBooleanProperty("running", backup.getRunning());
        if (backup.hasNextMillis()) {
            ReportFields.time(json, "nextAt", backup.getNextMillis());
        }
        ReportFields.known(json, "failure", ReportFields.sentence(backup.getFailure()));
        if (backup.hasLast()) {
            json.writeObjectPropertyStart("last");
            storedBackup(json, backup.getLast());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    static void storedBackup(JsonGenerator json, StatusReport.Backup.Stored backup) {
        json.writeStringProperty("name", backup.getName());
        ReportFields.time(json, "time", backup.getTimeMillis());
        json.writeNumberProperty("revision", backup.getRevision());
        json.writeNumberProperty("bytes", backup.getSizeBytes());
        json.writeStringProperty("node", backup.getNode());
    }

    private static void disk(JsonGenerator json, StatusReport.Disk disk) {
        json.writeObjectPropertyStart("disk");
        json.writeNumberProperty("freeBytes", disk.getFreeBytes());
        json.writeNumberProperty("totalBytes", disk.getTotalBytes());
        json.writeNumberProperty("reserveBytes", disk.getReserveBytes());
        json.writeNumberProperty("usedBytes", disk.getUsedBytes());
        json.writeBooleanProperty("low", disk.getLow());
        json.writeEndObject();
    }

    private static void link(JsonGenerator json, StatusReport.Link link) {
        json.writeStringProperty("to", link.getTo());
        json.writeStringProperty("state", link.getState());
        json.writeNumberProperty("sinceMs", link.getSinceMillis());
        if (link.hasContactMillis()) {
            json.writeNumberProperty("lastContactMs", link.getContactMillis());
        }
        ReportFields.known(json, "detail", link.getDetail());
        ReportFields.known(json, "relay", link.getRelay());
    }

    private static void requests(JsonGenerator json, StatusReport.Requests requests) {
        json.writeObjectPropertyStart("requests");
        json.writeNumberProperty("atMs", requests.getAtMillis());
        json.writeNumberProperty("total", requests.getTotal());
        json.writeNumberProperty("failed", requests.getFailed());
        json.writeObjectPropertyStart("latency");
        json.writeNumberProperty("count", requests.getTimed());
        json.writeNumberProperty("sumMs", requests.getSumMillis());
        KvJson.objects(json, "buckets", requests.getBucketsList(), (_, bucket) -> {
            json.writeNumberProperty("leMs", bucket.getMaxMillis());
            json.writeNumberProperty("count", bucket.getCount());
        });
        json.writeEndObject();
        json.writeEndObject();
    }

    private static void alarm(JsonGenerator json, String node, Alarm alarm) {
        Remedy remedy = Remedy.of(alarm.getCode());
        json.writeStartObject();
        json.writeStringProperty("node", node);
        json.writeStringProperty("code", alarm.getCode());
        json.writeStringProperty("detail", ReportFields.sentence(alarm.getDetail()));
        json.writeBooleanProperty("remembered", alarm.getRemembered());
        json.writeStringProperty("remedy", remedy.text());
        json.writeStringProperty("runbook", remedy.runbook());
        json.writeEndObject();
    }
}
