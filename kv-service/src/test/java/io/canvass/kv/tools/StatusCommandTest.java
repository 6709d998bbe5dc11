package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class StatusCommandTest {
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
