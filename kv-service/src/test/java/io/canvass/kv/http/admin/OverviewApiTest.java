package io.canvass.kv.http.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.canvass.client.CanvassClient;
import io.canvass.client.ClusterReport;
import io.canvass.client.LeaderElection;
import io.canvass.kv.api.ApiTest;
import io.canvass.kv.api.FakeSurveys;
import io.canvass.kv.node.cluster.reports.Remedy;
import io.canvass.kv.node.cluster.reports.Survey;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.proto.kv.v1.StatusReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static io.canvass.kv.node.cluster.reports.Reports.down;
import static io.canvass.kv.node.cluster.reports.Reports.following;
import static io.canvass.kv.node.cluster.reports.Reports.lost;
import static io.canvass.kv.node.cluster.reports.Reports.member;
import static io.canvass.kv.node.cluster.reports.Reports.round;
import static io.canvass.kv.node.cluster.reports.Reports.survey;
import static org.assertj.core.api.Assertions.assertThat;

/** {@code /v1/cluster/status} and {@code /v1/cluster/elections}, as JSON and in the Java client. */
@Tag("gate")
class OverviewApiTest extends ApiTest {
    private static Survey.Member reporting(int number, StatusReport.Builder report) {
        return member(number, AlarmsResponse.newBuilder().setStatus(report));
    }

    private static StatusReport.Builder report(String role, long epoch, String leader) {
        return StatusReport.newBuilder().setRole(role).setEpoch(epoch).setLeader(leader).setVersion("1.2");
    }

    private JsonNode status(Survey.Member... members) {
        server.bean(FakeSurveys.class).answer(survey(members));
        return http.get("/v1/cluster/status").json();
    }

    private CanvassClient client() {
        return CanvassClient.of("http://127.0.0.1:" + server.port());
    }

    @Test
    void showsEachMembersReportAlarmsAndLag() {
        JsonNode status = status(
                reporting(1, report("LEADER", 7, "kv-1").setReachable(2)
                        .setDisk(StatusReport.Disk.newBuilder().setFreeBytes(5).setTotalBytes(9))
                        .setRequests(StatusReport.Requests.newBuilder().setTotal(3).setSumMillis(1e-5))
                        .addLinks(StatusReport.Link.newBuilder().setTo("kv-2").setState("up").setLag(4))),
                member(2, AlarmsResponse.newBuilder().setStatus(report("FOLLOWER", 7, "kv-1"))
                        .addAlarms(Alarm.newBuilder().setCode("DISK_LOW").setDetail("it is full"))),
                down(3));

        assertThat(status.path("members").values()).map(member -> member.path("state").asString())
                .containsExactly("reporting", "reporting", "unreachable");
        assertThat(status.at("/members/1/lag").asInt()).isEqualTo(4);
        try (CanvassClient client = client()) {
            ClusterReport report = client.admin().report();
            assertThat(report.leader()).contains("kv-1");
            assertThat(report.failureTolerance()).as("one voter is full, and one is down").isEqualTo(-1);
            assertThat(report.members()).map(ClusterReport.Member::reachable).containsExactly(true, true, false);
            ClusterReport.Report first = report.members().getFirst().report().orElseThrow();
            assertThat(first.disk()).contains(new ClusterReport.Disk(5, 9, 0, false));
            assertThat(first.links()).containsExactly(new ClusterReport.Link("kv-2", "up", Duration.ZERO, ""));
            assertThat(first.requests()).isEqualTo(3);
            assertThat(report.alarms()).containsExactly(new ClusterReport.Alarm("kv-2", "DISK_LOW", "It is full.", Remedy.of("DISK_LOW").text()));
        }
    }

    @Test
    void aDeposedLeadersLastReportDoesNotHideTheNewLeader() {
        JsonNode status = status(
                reporting(1, report("LEADER", 7, "kv-1").setReachable(3)),
                reporting(2, report("LEADER", 8, "kv-2").setReachable(2).addLinks(StatusReport.Link.newBuilder().setTo("kv-1").setState("silent"))),
                reporting(3, report("FOLLOWER", 8, "kv-2")));

        assertThat(status.path("leader").asString()).isEqualTo("kv-2");
        assertThat(status.path("failureTolerance").asInt()).isZero();
    }

    @Test
    void aBrokenLinkBetweenTheFollowersLowersTheTolerance() {
        for (String state : List.of("up", "down", "silent")) {
            StatusReport.Link.Builder link = StatusReport.Link.newBuilder().setTo("kv-2").setState(state);
            JsonNode status = status(
                    reporting(1, report("LEADER", 8, "kv-1").setReachable(3)),
                    reporting(2, report("FOLLOWER", 8, "kv-1")),
                    reporting(3, report("FOLLOWER", 8, "kv-1").addLinks(link)));

            assertThat(status.path("failureTolerance").asInt()).isEqualTo(state.equals("up") ? 1 : 0);
        }
    }

    @Test
    void aMemberWithoutAReportSaysWhetherTheLeaderReachesIt() {
        for (String state : List.of("up", "down", "silent")) {
            for (String relay : List.of("", "kv-2")) {
                var link = StatusReport.Link.newBuilder().setTo("kv-3").setState(state).setRelay(relay);
                JsonNode status = status(
                        reporting(1, report("LEADER", 8, "kv-1").addLinks(link)),
                        reporting(2, report("FOLLOWER", 8, "kv-1")),
                        down(3));

                assertThat(status.at("/members/2/reachedByLeader").toString())
                        .isEqualTo(String.valueOf(state.equals("up") || !relay.isEmpty()));
            }
        }
        JsonNode leaderless = status(reporting(1, report("PROSPECTIVE", 8, "")), down(2), down(3));
        assertThat(leaderless.at("/members/2/reachedByLeader").toString()).isEqualTo("false");
    }

    @Test
    void aDetourNamesItsRelayAndCountsAsABrokenLink() {
        var link = StatusReport.Link.newBuilder().setTo("kv-2").setState("down").setRelay("kv-3");
        JsonNode status = status(
                reporting(1, report("LEADER", 8, "kv-1").setReachable(3).addLinks(link)),
                reporting(2, report("FOLLOWER", 8, "kv-1")),
                reporting(3, report("FOLLOWER", 8, "kv-1")));

        assertThat(status.at("/members/0/links/0/relay").asString()).isEqualTo("kv-3");
        assertThat(status.findValues("fault")).isEmpty();
        assertThat(status.path("failureTolerance").asInt()).isZero();
    }

    @Test
    void aFullDiskLowersTheToleranceAndOnTheLeaderRejectsWrites() {
        Alarm low = Alarm.newBuilder().setCode("DISK_LOW").setDetail("it is full").build();
        StatusReport.Builder leads = report("LEADER", 7, "kv-1").setReachable(3);
        StatusReport.Builder follows = report("FOLLOWER", 7, "kv-1");
        Survey.Member full = member(2, AlarmsResponse.newBuilder().setStatus(follows).addAlarms(low));

        JsonNode follower = status(reporting(1, leads), full, reporting(3, follows));
        assertThat(follower.path("failureTolerance").asInt()).isZero();
        assertThat(follower.findValuesAsString("fault")).containsExactly("kv-2 has the alarm DISK_LOW (it is full).");
        assertThat(follower.has("writesRejected")).isFalse();

        JsonNode tooFew = status(member(1, AlarmsResponse.newBuilder().setStatus(leads).addAlarms(low.toBuilder().setAboutOthers(true))), full, down(3));
        assertThat(tooFew.path("failureTolerance").asInt()).isEqualTo(-1);
        assertThat(tooFew.path("writesRejected").asString()).isEqualTo("Too few voters have free disk space.");

        leads.getDiskBuilder().setLow(true);
        JsonNode leader = status(member(1, AlarmsResponse.newBuilder().setStatus(leads).addAlarms(low)), reporting(2, follows), reporting(3, follows));
        assertThat(leader.path("writesRejected").asString()).isEqualTo("The disk of the leader, kv-1, is nearly full.");
    }

    @Test
    void withoutAMajorityTheMissingVotersAreNamed() {
        JsonNode status = status(reporting(1, report("PROSPECTIVE", 7, "")), reporting(2, report("HALTED", 7, "").setHalted(true)), down(3));

        assertThat(status.path("leader").isNull()).isTrue();
        assertThat(status.path("failureTolerance").asInt()).isEqualTo(-1);
        assertThat(status.path("noLeader").asString())
                .isEqualTo("Only 1 of 3 voters can be reached from kv-1, and 2 are needed. Missing: kv-2, kv-3.");
    }

    @Test
    void withAMajorityTheVoterWithTheLongestLogExplains() {
        JsonNode status = status(
                reporting(1, report("PROSPECTIVE", 7, "").setLastIndex(5).setNoLeader("its log is short")),
                reporting(2, report("PROSPECTIVE", 7, "").setLastIndex(9).setNoLeader("kv-1 is not reachable")),
                down(3));

        assertThat(status.path("noLeader").asString()).endsWith("kv-2 reports: kv-1 is not reachable.");
        assertThat(status.at("/members/0/lag").asInt()).isEqualTo(4);
    }

    @Test
    void everyAlarmOfTheManualHasItsOwnRemedyAndAPage() throws IOException {
        String manual = Files.readString(Path.of("../docs/api/admin.md"));
        List<String> codes = Pattern.compile("(?<=`)[A-Z_]{5,}(?=`[,| ]*(`|\\|))")
                .matcher(manual.substring(manual.indexOf("## Alarms")).split("\n## ", 2)[0]).results().map(MatchResult::group).toList();

        assertThat(codes).hasSizeGreaterThan(14).allSatisfy(code -> {
            assertThat(Remedy.of(code)).isNotEqualTo(Remedy.of("OF_A_LATER_RELEASE"));
            assertThat(Path.of("..", Remedy.of(code).runbook())).exists();
        });
    }

    @Test
    void theTimelineListsTheNewestFirstAndNamesTheMembersThatItLacks() {
        server.bean(FakeSurveys.class).answer(survey(down(1), member(3, AlarmsResponse.newBuilder()), member(2, following("kv-2")
                .addElections(lost(5000).setTookMillis(3).setLeader("kv-1").addRounds(round(1, 5001, "LOST").putRefusedBy("kv-3", "LEADER_ALIVE")))
                .addElections(lost(90_000).setTookMillis(40).setLeader("kv-2").setEpoch(7)))));

        JsonNode newest = http.get("/v1/cluster/elections?limit=1").json();
        assertThat(newest.path("items").findValuesAsString("id")).containsExactly("epoch-7");
        assertThat(newest.path("more").asBoolean()).isTrue();
        assertThat(newest.path("recordsSince").asString()).isEqualTo("1970-01-01T00:00:04Z");
        assertThat(newest.path("silent").findValuesAsString("node")).containsExactly("kv-1", "kv-3");
        assertProblem(http.get("/v1/cluster/elections?limit=201"), 400, "invalid-request");
        try (CanvassClient client = client()) {
            List<LeaderElection> all = client.admin().leaderElections(200);
            assertThat(all).map(LeaderElection::prevented).containsExactly(false, true);
            assertThat(all.getFirst().leaderless()).contains(Duration.ofMillis(1040));
            assertThat(all.getLast().rounds().getFirst().answers()).containsExactly(new LeaderElection.Answer("kv-3", "refused", "LEADER_ALIVE"));
        }
    }
}
