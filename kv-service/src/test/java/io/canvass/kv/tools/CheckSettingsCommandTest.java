package io.canvass.kv.tools;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class CheckSettingsCommandTest {
    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int check(String settings, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("node.yaml"), settings);
        String argument = "--spring.config.additional-location=" + file.toUri();
        String[] words = Stream.of(Stream.of("check-settings"), Stream.of(options), Stream.of("--", argument))
                .flatMap(part -> part)
                .toArray(String[]::new);
        return Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true), words);
    }

    @Test
    void validSettingsPassAndNoFileIsCreated() throws IOException {
        assertThat(check("kv.data-dir: " + folder.resolve("data") + "\nlogging.file.name: " + folder.resolve("log")))
                .as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("The settings are valid.");
        assertThat(folder).isDirectoryNotContaining(file -> !file.endsWith("node.yaml"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv.raft.election-timout: 2s        | The nearest is kv.raft.election-timeout
            kv.raft.election-timeout: soon     | but that is not a duration
            kv.raft.election-timeout: 2000     | add the unit
            kv.raft.heartbeat-interval: 10s    | kv.raft.heartbeat-interval
            kv.cluster.voters: kv-1            | kv.cluster.voters
            kv.memory.total: 100MB             | give the node more memory
            server.address: 0.0.0.0            | other machines would have full access
            server.tomcat.max-connections: all | server.tomcat.max-connections
            """)
    void aSettingThatStopsANodeIsRefusedInTheNodesWords(String setting, String words) throws IOException {
        assertThat(check(setting)).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains(words).doesNotContain("\tat ");
    }

    @Test
    void memoryIsThatOfTheNodeNotOfThisProcess() throws IOException {
        assertThat(check("kv.memory.total: 90%", "--memory", "1073741824")).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(check("kv.memory.total: 90%", "--memory", "1073741824", "--heap-percent", "70")).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("that is only 921 MiB. The heap may use 716 MiB");
    }

    @Test
    void aSharedCertificateMustNameEveryNode() throws IOException {
        String pem = Files.writeString(folder.resolve("tls.crt"), new TestAuthority("nodes").issue("kv-0.kv", "kv-2.kv").certificatePem()).toString();
        String tls = "kv.peer.tls: {bundle: nodes, identity: 'dns:{id}.kv'}";
        assertThat(check(tls, "--node-certificate", pem, "--node-ids", "kv-0,kv-2")).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(check(tls, "--node-certificate", pem, "--node-ids", "kv-0,kv-1,kv-2")).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("the certificate has no such name for kv-1:");
    }
}
