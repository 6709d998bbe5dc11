package io.canvass.kv.node.cluster.control;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

import io.canvass.kv.node.cluster.control.ClusterAlarms.Member;
import io.canvass.kv.node.cluster.reports.Surveys;
import io.canvass.kv.node.replication.LoopbackPeers;
import io.canvass.kv.node.replication.NodeAlarms;
import io.canvass.kv.node.replication.Reporter;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.proto.kv.v1.ElectionsReport;
import io.canvass.proto.kv.v1.StatusReport;
import io.canvass.raft.runtime.Host;
import io.canvass.raft.transport.PeerSecurity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** kv-1 collects all members' alarms over real sockets. */
@Timeout(60)
class MemberAlarmsTest {
    private static final long LONG_MILLIS = 20_000;

    private final LoopbackPeers peers = new LoopbackPeers();
    private final FakeLeader kv1 = new FakeLeader(Situations.led());
    private final Node own = new Node("ODD");

    @AfterEach
    void close() {
        peers.close();
    }

    /** A node with one alarm about a past event. */
    private static final class Node implements NodeAlarms {
        private final List<Alarm> remembered = new CopyOnWriteArrayList<>();

        Node(String code) {
            remembered.add(Alarm.newBuilder().setCode(code).setDetail("it was so").setRemembered(true).build());
        }

        @Override
        public List<Alarm> alarms() {
            return List.copyOf(remembered);
        }

        @Override
        public List<Alarm> disarm() {
            List<Alarm> gone = List.copyOf(remembered);
            remembered.clear();
            return gone;
        }
    }

    private static final class EmptyReporter implements Reporter {
        @Override
        public StatusReport status() {
            return StatusReport.getDefaultInstance();
        }

        @Override
        public ElectionsReport elections() {
            return ElectionsReport.getDefaultInstance();
        }
    }

    private static AlarmService service(NodeAlarms alarms, UUID cluster) {
        AlarmService service = new AlarmService(Host.SYSTEM);
        service.attach(alarms, cluster);
        service.attach(new EmptyReporter(), cluster);
        return service;
    }

    private List<Member> ask(boolean disarm) throws InterruptedException {
        return new MemberAlarms(kv1, peers, own, LONG_MILLIS).ask(disarm);
    }

    private static Member of(List<Member> members, String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst().orElseThrow();
    }

    @Test
    void membersAreQueriedDirectlyWithoutALeader() throws InterruptedException {
        peers.serve("kv-2", service(new Node("EVEN"), Statuses.CLUSTER));
        List<Member> members = ask(false);
        assertThat(members).map(Member::id).isSorted().contains("kv-1", "kv-2")
                .hasSize(Situations.configuration().members().size());
        assertThat(of(members, "kv-1").alarms()).map(Alarm::getCode).containsExactly("ODD");
        assertThat(of(members, "kv-2").alarms()).map(Alarm::getCode).containsExactly("EVEN");
        assertThat(of(members, "kv-2").silent()).isEmpty();
    }

    @Test
    void aMemberSendsOnlyTheReportThatWasAskedFor() throws InterruptedException {
        peers.serve("kv-2", service(new Node("EVEN"), Statuses.CLUSTER));
        Duration ample = Duration.ofMillis(LONG_MILLIS);
        Surveys surveys = new SharedSurveys(
                Host.SYSTEM, kv1, peers, _ -> AlarmsResponse.getDefaultInstance(), Map.of(), new SharedSurveys.Times(ample, ample, ample, ample));

        AlarmsResponse status = surveys.ask(Surveys.Topic.STATUS).members().get(2).answer().response();
        AlarmsResponse elections = surveys.ask(Surveys.Topic.ELECTIONS).members().get(2).answer().response();

        assertThat(List.of(status.hasStatus(), status.hasElections())).containsExactly(true, false);
        assertThat(List.of(elections.hasStatus(), elections.hasElections())).containsExactly(false, true);
        assertThat(status.getAlarmsList()).map(Alarm::getCode).containsExactly("EVEN");
    }

    @Test
    void aHaltedNodeStillReportsItsAlarms() throws InterruptedException {
        AlarmService alarms = service(new Node("CORRUPT"), Statuses.CLUSTER);
        peers.serve("kv-2", alarms);
        int port = Integer.parseInt(peers.addressOf("kv-2").split(":", 2)[1]);
        try (HaltedPort halted = new HaltedPort("127.0.0.1", port, PeerSecurity.plain(), alarms)) {
            halted.halted("The state is damaged");
            peers.kill("kv-2");
            await().atMost(Duration.ofSeconds(40)).until(() -> {
                peers.dialAgain("kv-2");
                return of(ask(false), "kv-2").silent().isEmpty();
            });
            assertThat(of(ask(false), "kv-2").alarms()).map(Alarm::getCode).containsExactly("CORRUPT");
        }
    }

    @Test
    void anUnreachableMemberIsListedWithTheReason() throws InterruptedException {
        peers.serve("kv-2", new AlarmService(Host.SYSTEM));
        assertThat(of(ask(false), "kv-2").silent()).contains("The node is starting");
        assertThat(of(ask(false), "kv-4").silent()).contains("no peer kv-4");
    }

    @Test
    void aForeignNodeNeitherReportsNorClearsAlarms() throws InterruptedException {
        Node other = new Node("EVEN");
        peers.serve("kv-2", service(other, new UUID(9, 9)));
        assertThat(of(ask(true), "kv-2").silent()).contains("another cluster");
        assertThat(other.alarms()).hasSize(1);
    }

    @Test
    void oneRequestClearsAlarmsOnAllMembers() throws InterruptedException {
        Node other = new Node("EVEN");
        peers.serve("kv-2", service(other, Statuses.CLUSTER));
        List<Member> members = ask(true);
        assertThat(of(members, "kv-1").disarmed()).hasSize(1);
        assertThat(of(members, "kv-2").disarmed()).map(Alarm::getCode).containsExactly("EVEN");
        assertThat(of(members, "kv-2").alarms()).isEmpty();
        assertThat(of(ask(true), "kv-2").disarmed()).isEmpty();
    }
}
