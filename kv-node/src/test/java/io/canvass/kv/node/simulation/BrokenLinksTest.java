package io.canvass.kv.node.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.canvass.kv.node.replication.RaftAccess;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminReply.Refusal;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.DemoteMember;
import io.canvass.proto.kv.v1.DescribeCluster;
import io.canvass.proto.kv.v1.RemoveMember;
import io.canvass.proto.kv.v1.SafeToStop;
import io.canvass.proto.kv.v1.TransferLeadership;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.simulation.ClusterRun;
import io.canvass.raft.simulation.ServerFault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** What an operator sees of broken links between whole nodes. */
@Tag("full")
@SuppressWarnings("NullAway.Init") // Each test starts a cluster of its own size.
class BrokenLinksTest {
    private NodeCluster cluster;
    private ClusterRun run;
    private int leader;
    private int one;
    private int other;

    private void start(int voters, int... withoutDetours) {
        cluster = new NodeCluster(application -> ClusterRun.calm(1, voters, 0, application, false));
        run = cluster.run;
        IntStream.of(withoutDetours).forEach(cluster.withoutDetours::set);
        IntStream.range(0, voters).forEach(run::start);
        runWithoutAlarm(8);
        leader = run.leader().orElseThrow();
        one = (leader + 1) % voters;
        other = (leader + 2) % voters;
        assertThat(tolerance()).isEqualTo(voters / 2);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void threeVotersCannotLoseTheLeaderWhileTheFollowersAreApart(boolean bothWays) {
        start(3);
        run.silence((from, to) -> (from == one && to == other) || (bothWays && from == other && to == one));
        runWithoutAlarm(2);

        assertThat(stop(leader).getRefusal()).isEqualTo(Refusal.NOT_SAFE);
        assertThat(stop(leader).getDetail()).endsWith(broken(one, other));
        assertThat(stop(one).getRefusal()).isEqualTo(Refusal.NONE);
        assertThat(remove(leader).getDetail()).endsWith(broken(one, other));
        assertThat(remove(one).getRefusal()).isEqualTo(Refusal.NONE);
        assertThat(tolerance()).isZero();
        runFor(15);
        assertThat(alarms()).singleElement().asString().startsWith(broken(one, other));

        run.repair(one);
        runFor(4);
        assertThat(alarms()).isEmpty();
        assertThat(tolerance()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"3,0,0", "5,0,2", "5,2,2"})
    void oneNodeRaisesTheAlarm(int voters, int placesAfterLeader, int tolerance) {
        start(voters);
        int end = (leader + placesAfterLeader) % voters;
        run.silence((from, to) -> (from == one && to == end) || (from == end && to == one));
        runFor(20);

        assertThat(alarms()).singleElement().asString().startsWith(broken(one, end));
        assertThat(tolerance()).isEqualTo(tolerance);
    }

    @ParameterizedTest
    @CsvSource({"100,1", "900,1", "1100,0", "1500,0", "2000,0"})
    void theLeaderMayStopOnlyIfTheOthersCanElectOverTheirLink(long roundTripMillis, int tolerance) {
        start(3);
        slowDown(one, roundTripMillis);
        runWithoutAlarm(35);

        assertThat(tolerance()).isEqualTo(tolerance);
        assertThat(stop(leader).getRefusal()).isEqualTo(tolerance == 1 ? Refusal.NONE : Refusal.NOT_SAFE);
        assertThat(stop(one).getRefusal()).isEqualTo(Refusal.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLinkThatKeepsFailingDoesNotCountWhileItWorksForAMoment(boolean detours) {
        start(3, detours ? new int[0] : new int[] {0, 1, 2});
        for (int failures = 1; failures <= 2; failures++) {
            run.silence((from, to) -> from == one && to == other);
            runFor(3);
            run.repair(one);
            runFor(detours ? 3 * failures + 2 : 2);
            assertThat(replica(one).relays()).isEmpty();
            assertThat(stop(leader).getRefusal()).isEqualTo(failures == 1 ? Refusal.NONE : Refusal.NOT_SAFE);
        }
        assertThat(tolerance()).isZero();
        runFor(10);

        assertThat(tolerance()).isOne();
        assertThat(alarms()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"KILLED", "PAUSED", "ISOLATED"})
    void repeatedFaultsOfTheEndsDoNotCountAgainstTheirLink(ServerFault fault) {
        start(3);
        for (int timeouts : List.of(1, 2, 4, 1, 3, 2)) {
            int end = timeouts % 2 == 0 ? one : other;
            run.strike(end, fault);
            runFor(timeouts);
            run.repair(end);
            runWithoutAlarm(3);

            assertThat(stop(leader).getRefusal()).isEqualTo(Refusal.NONE);
        }
    }

    @Test
    void safeToStopWaitsForALinkThatConnects() {
        start(3, 0, 1, 2);
        run.silence((from, to) -> from == one && to == other);
        runFor(2);
        run.repair(one);

        assertThat(stop(leader).getRefusal()).isEqualTo(Refusal.NONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"KILLED", "PAUSED", "ISOLATED", "PORT_UNREACHABLE", "SLOW_LINKS"})
    void theFaultOfOneNodeRaisesNoAlarmForALink(ServerFault fault) {
        start(3);
        for (int timeouts : List.of(1, 2, 4, 20)) {
            run.strike(one, fault);
            runWithoutAlarmOrDetour(timeouts);
            run.repair(one);
            runWithoutAlarmOrDetour(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerWithoutALinkToTheLeaderServesOnlyWithDetours(boolean detours) {
        start(3, detours ? new int[0] : new int[] {0, 1, 2});
        long epoch = replica(leader).leadership().epoch();
        long rounds = replica(one).status().preVote().roundsTotal();
        run.cut(leader, one);
        runFor(20);

        assertThat(cluster.isReady(one)).isEqualTo(detours);
        assertThat(replica(one).relays()).isEqualTo(detours ? Map.of("n" + leader, "n" + other) : Map.of());
        assertThat(replica(one).status().preVote().roundsTotal()).isGreaterThan(rounds);
        assertThat(replica(one).leadership().epoch()).isEqualTo(epoch);
        assertThat(alarms()).singleElement().asString().startsWith(broken(leader, one));
        assertThat(stop(other).getRefusal()).isEqualTo(Refusal.NOT_SAFE);
    }

    @Test
    void aLinkThatFailsAgainMustWorkLongerBeforeEachReturn() {
        start(3);
        for (int seconds : List.of(3, 6, 12, 24, 24)) {
            run.cut(leader, one);
            runFor(3);
            run.repair(one);
            runFor(seconds - 1);
            assertThat(replica(one).relays()).isNotEmpty();
            runFor(2);
            assertThat(replica(one).relays()).isEmpty();
        }
    }

    @Test
    void anObserverGetsItsDetourAndItsAlarmAsAVoterDoes() {
        start(3);
        demote(one);
        run.cut(leader, one);
        run.runUntil(() -> false, 5 * ClusterRun.ELECTION_TIMEOUT_NANOS / 2);
        assertThat(replica(leader).relays()).containsOnlyKeys("n" + one);
        assertThat(replica(one).relays()).containsOnlyKeys("n" + leader);
        runFor(20);

        assertThat(cluster.isReady(one)).isTrue();
        assertThat(alarms()).singleElement().asString().startsWith(broken(leader, one));
    }

    @Test
    void aLinkBetweenObserversNeedsNoDetourAndAFailedObserverBreaksNoLink() {
        start(5);
        demote(one);
        demote(other);
        run.cut(one, other);
        runWithoutAlarmOrDetour(20);
        run.strike(one, ServerFault.PAUSED);
        runWithoutAlarmOrDetour(20);

        assertThat(tolerance()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theNearestMemberIsTheRelay(int place) {
        start(5);
        int[] relays = IntStream.range(0, 5).filter(voter -> voter != leader && voter != one).toArray();
        IntStream.of(relays).filter(relay -> relay != relays[place]).forEach(relay -> slowDown(relay, 150));
        runFor(6);
        run.cut(leader, one);
        runFor(3);

        assertThat(replica(one).relays()).containsValue("n" + relays[place]);
        assertThat(replica(leader).relays()).containsValue("n" + relays[place]);
    }

    @ParameterizedTest
    @EnumSource(names = {"KILLED", "PAUSED"})
    void anotherRelayTakesOver(ServerFault fault) {
        start(5);
        run.cut(leader, one);
        runFor(3);
        String first = replica(one).relays().values().iterator().next();
        run.strike(Integer.parseInt(first.substring(1)), fault);
        runFor(3);

        assertThat(replica(one).relays()).containsOnlyKeys("n" + leader).doesNotContainValue(first);
        assertThat(replica(one).status().leaderContactAgeMillis()).isLessThan(500);
    }

    @Test
    void aVoterWithoutADirectMajorityIsNotChosenAsSuccessor() {
        start(5);
        int first = leader == 0 ? 1 : 0;
        IntStream.range(0, 5).filter(voter -> voter != leader && voter != first).forEach(to -> run.cut(first, to));
        runFor(6);
        ask(AdminRequest.newBuilder().setTransfer(TransferLeadership.getDefaultInstance()));
        runFor(1);

        assertThat(run.leader().orElseThrow()).isNotIn(leader, first);
    }

    @ParameterizedTest
    @CsvSource({"true,1", "true,2", "false,1", "false,2"})
    void anOperatorAndAShutdownPassOverASlowVoterAsThePolicyDoes(boolean byOperator, int placesAfterLeader) {
        start(5);
        int fast = (leader + placesAfterLeader) % 5;
        IntStream.range(0, 5).filter(voter -> voter != leader && voter != fast).forEach(voter -> slowDown(voter, 20));
        runFor(6);
        if (byOperator) {
            ask(AdminRequest.newBuilder().setTransfer(TransferLeadership.getDefaultInstance()));
        } else {
            var _ = replica(leader).transfer(ReplicaKey.NONE, Duration.ofSeconds(1));
        }
        runFor(1);

        assertThat(run.leader()).hasValue(fast);
    }

    /** The links break in turn, so that detours can keep the leader n0. Without any, the hub n1 is elected. */
    @ParameterizedTest
    @CsvSource({"4,false", "3 4,false", "2 3 4,false", "2 3,true", "3,true", "0,false", "1,false", "'',false"})
    void allNodesAroundAHubServeAlthoughSomeTakeNoDetours(String withoutDetours, boolean lastIsDead) {
        start(5, withoutDetours.chars().filter(Character::isDigit).map(Character::getNumericValue).toArray());
        ask(AdminRequest.newBuilder().setTransfer(TransferLeadership.newBuilder().setTo("n0")));
        runFor(2);
        assertThat(run.leader()).hasValue(0);
        if (lastIsDead) {
            run.strike(4, ServerFault.KILLED);
        }
        cutAllButTheHub();

        assertThat(IntStream.range(0, lastIsDead ? 4 : 5)).allMatch(cluster::isReady);
        assertThat(run.leader()).hasValue(withoutDetours.isEmpty() ? 0 : 1);
    }

    @Test
    void aLeaderOnDetoursKeepsServingIfTheHubCannotLead() {
        start(5, 4);
        ask(AdminRequest.newBuilder().setTransfer(TransferLeadership.newBuilder().setTo("n0")));
        runFor(2);
        run.strike(1, ServerFault.NO_SPACE);
        cutAllButTheHub();

        assertThat(run.leader()).hasValue(0);
        assertThat(IntStream.range(0, 5).filter(cluster::isReady)).containsExactly(0, 1, 2, 3);
    }

    /** A hub whose round trips exceed the election timeout reports no fault, but is no successor. */
    @ParameterizedTest
    @CsvSource({"50,1", "750,1", "1050,0", "1250,0"})
    void aLeaderOnDetoursHandsOverOrKeepsServingIfTheHubIsSlow(long roundTripMillis, int leaderAfterwards) {
        start(5, 4);
        ask(AdminRequest.newBuilder().setTransfer(TransferLeadership.newBuilder().setTo("n0")));
        runFor(2);
        slowDown(1, roundTripMillis);
        runFor(20);
        cutAllButTheHub();

        assertThat(run.leader()).hasValue(leaderAfterwards);
        assertThat(IntStream.range(0, leaderAfterwards == 1 ? 5 : 4)).allMatch(cluster::isReady);
    }

    /** The delay grows slowly, so that no answer is overdue. */
    private void slowDown(int server, long roundTripMillis) {
        long begunNanos = run.now();
        long oneWayNanos = Duration.ofMillis(roundTripMillis).toNanos() / 2;
        run.delayLinks(server, () -> Math.min(oneWayNanos, (run.now() - begunNanos) / 20));
    }

    private void demote(int server) {
        ask(AdminRequest.newBuilder().setForce(true).setDemote(DemoteMember.newBuilder().setId("n" + server)));
        runFor(2);
        assertThat(replica(server).status().voter()).isFalse();
    }

    private void cutAllButTheHub() {
        for (int spoke = 2; spoke < 5; spoke++) {
            int end = spoke;
            IntStream.range(0, end).filter(to -> to != 1).forEach(to -> run.cut(end, to));
            runFor(4);
        }
        runFor(20);
    }

    @Test
    void aLeaderWithADirectMajorityStaysAlthoughVotersWithoutDetoursCannotCallIt() {
        start(5, 3, 4);
        ask(AdminRequest.newBuilder().setTransfer(TransferLeadership.newBuilder().setTo("n0")));
        runFor(2);
        long epoch = replica(0).leadership().epoch();
        run.cut(0, 3);
        run.cut(0, 4);
        runFor(20);

        assertThat(replica(0).relays()).containsOnlyKeys("n3", "n4");
        assertThat(run.leader()).hasValue(0);
        assertThat(replica(0).leadership().epoch()).isEqualTo(epoch);
        assertThat(IntStream.range(0, 5).filter(cluster::isReady)).containsExactly(0, 1, 2);
    }

    private RaftAccess replica(int server) {
        return cluster.process(server).orElseThrow().node.replica;
    }

    private void runWithoutAlarmOrDetour(int timeouts) {
        for (int tenth = 0; tenth < 10 * timeouts; tenth++) {
            run.runUntil(() -> false, ClusterRun.ELECTION_TIMEOUT_NANOS / 10);
            assertThat(cluster.processes()).allMatch(process -> process.node.replica.relays().isEmpty());
            assertThat(alarms()).isEmpty();
        }
    }

    private static String broken(int end, int otherEnd) {
        return "the link between n" + Math.min(end, otherEnd) + " and n" + Math.max(end, otherEnd) + " is broken";
    }

    private List<String> alarms() {
        return cluster.processes().stream()
                .flatMap(process -> process.node.health.alarms().stream())
                .filter(alarm -> alarm.getCode().equals("LINK_BROKEN"))
                .map(Alarm::getDetail)
                .toList();
    }

    private int tolerance() {
        AdminReply reply = ask(AdminRequest.newBuilder().setDescribe(DescribeCluster.getDefaultInstance()));
        return reply.getCluster().getFailureTolerance();
    }

    private AdminReply stop(int server) {
        return ask(AdminRequest.newBuilder().setSafeToStop(SafeToStop.newBuilder().setId("n" + server)));
    }

    private AdminReply remove(int server) {
        return ask(AdminRequest.newBuilder().setDryRun(true).setRemove(RemoveMember.newBuilder().setId("n" + server)));
    }

    private AdminReply ask(AdminRequest.Builder request) {
        Duration timeout = Duration.ofSeconds(10);
        NodeProcess process = cluster.process(leader).orElseThrow();
        var reply = process.run(() -> process.node.admin.ask(request.build(), timeout));
        assertThat(run.runUntil(reply::isDone, timeout.toNanos())).isTrue();
        return reply.join();
    }

    private void runWithoutAlarm(int timeouts) {
        for (int i = 0; i < timeouts; i++) {
            runFor(1);
            assertThat(alarms()).isEmpty();
        }
    }

    private void runFor(int timeouts) {
        run.runUntil(() -> false, timeouts * ClusterRun.ELECTION_TIMEOUT_NANOS);
    }
}
