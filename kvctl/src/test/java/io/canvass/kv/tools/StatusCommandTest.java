package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class StatusCommandTest {
    @ParameterizedTest
    @CsvSource({"99, 99, Protocol 99 is final", "99, 11, keeps b at 11", "11, 11, 'keeps a, b at 11'"})
    void itShowsTheAlarmsAndWhetherAnUpgradeIsFinal(int first, int second, String expected) throws IOException {
        try (FakeCluster cluster = new FakeCluster()) {
            cluster.answersInTurn("""
                    {"leader":{"id":"a"},
                     "members":[{"id":"a","peerProtocol":{"max":%d}},{"id":"b","peerProtocol":{"max":%d}}]}
                    """.formatted(first, second), """
                    {"alarms":[{"node":"a","code":"STARTED_EMPTY","detail":"restore it"}]}
                    """);
            StringWriter text = new StringWriter();
            PrintWriter out = new PrintWriter(text, true);
            assertThat(Kvctl.run(out, out, "status", "--url", cluster.url())).as("%s", text).isZero();
            assertThat(text.toString()).contains(expected, "Alarm: a STARTED_EMPTY: restore it");
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 3, 0", "3, 2, 1", "5, 3, 1", "0, 2, 0"})
    void withMembersItFailsIfAMemberOrAVoterIsMissing(String expected, int reachable, int status) throws IOException {
        try (FakeCluster cluster = new FakeCluster()) {
            cluster.answers(200, """
                    {"leader":{"id":"a"},"quorum":{"voters":3,"reachable":%d},"members":[{"id":"a"},{"id":"b"},{"id":"c"}]}
                    """.formatted(reachable));
            StringWriter text = new StringWriter();
            PrintWriter out = new PrintWriter(text, true);
            assertThat(Kvctl.run(out, out, "status", "--url", cluster.url(), "--members", expected)).as("%s", text).isEqualTo(status);
            assertThat(text.toString().contains("The cluster is not complete")).isEqualTo(status == 1);
        }
    }
}
