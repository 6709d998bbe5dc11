package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.TestAuthority;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class CheckSettingsCommandTest {
    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int check(String settings, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("node.yaml"),
                "server.port: 0\nkv.peer.port: 0\nkv.data-dir: DIR/data\n---\n".concat(settings).replace("DIR", folder.toString()));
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
    @CsvSource({"yaml,UTF-8,true", "yaml,UTF-16,true", "yaml,UTF-16LE,false", "yaml,windows-1252,false",
        "properties,UTF-8,true", "properties,UTF-16,true", "properties,UTF-16LE,false", "properties,GBK,false"})
    void aFileOfSettingsIsReadOrRefusedByName(String extension, Charset charset, boolean isText) throws IOException {
        Path file = Files.writeString(folder.resolve("node." + extension), "kv.peer.port: grün\r\n", charset);
        assertThat(Kvctl.run(new PrintWriter(out, true), new PrintWriter(err, true),
                "check-settings", "--", "--spring.config.additional-location=" + file.toUri())).isNotZero();
        assertThat(err.toString())
                .contains(file.toString(), isText ? "kv.peer.port is \"grün\"" : "Save it as UTF-8");
    }

    @Test
    void aTemporaryBackupFolderIsOnlyAWarning() throws IOException {
        assertThat(check("kv.backup.destination: /var/tmp/backups")).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("Warning: kv.backup.destination is /var/tmp/backups", "temporary folder");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            management.endpoints.web.exposure.include: prometheus         | /livez and /readyz
            management.endpoints.web.exposure.exclude: [env, prometheus]  | get no metrics
            management.endpoints.access.default: none                     | /livez and /readyz
            management.server.port: -1                                    | turns off the actuator
            spring.mvc.servlet.path: /mvc                                 | moves /livez
            management.endpoint.health.show-details: when_authorized      | even from a valid token
            {server.servlet.context-path: /kv, kv.node.url: "http://a:1"} | missing from this node's URL
            """)
    void aSettingOfSpringBootThatBreaksSomethingIsAWarning(String setting, String words) throws IOException {
        assertThat(check(setting)).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("Warning: ", words);
    }

    @Test
    void theUsualSettingsOfSpringBootCauseNoWarning() throws IOException {
        assertThat(check("""
                server: {port: 8090, servlet.context-path: /kv/}
                kv.cluster.voters: kv-1@localhost:9090=http://localhost:8090
                management.server.port: 8090
                management.endpoints.web: {base-path: /, exposure.include: "*"}
                """, "--elsewhere")).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).doesNotContain("Warning");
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv.security.admin-token-file: DIR/short                                    | neither a token
            kv.peer.tls.bundle: peer                                                   | no such bundle
            {kv.peer.tls.bundle: good, kv.node.id: kv-2}                               | but this node is kv-2
            server.ssl.bundle: htpp                                                    | server.ssl.bundle is "htpp"
            {server.ssl.bundle: good, certificate: DIR/no.crt}                         | no.crt
            {server.ssl.bundle: good, certificate: DIR/short}                          | server.ssl.bundle is "good"
            {server.ssl.bundle: good, certificate: DIR/kv-2/tls/node.crt}              | does not match
            {spring.ssl.bundle.pem.good.reload-on-update: true, certificate: DIR/no}   | spring.ssl.bundle
            {server.ssl.bundle: good, spring.ssl.bundle.pem.good.options.ciphers: X}   | none of its ciphers
            {server.ssl.bundle: good, spring.ssl.bundle.pem.good.options.enabled-protocols: X} | none of its protocols
            server.ssl: {bundle: good, ciphers: X}                                     | none of its ciphers
            server.ssl: {bundle: good, enabled-protocols: TLS1.3}                      | none of its protocols
            server.ssl: {bundle: good, enabled-protocols: TLSv1.3, ciphers: AESGCM+ECDSA} | ciphers with [TLSv1.3]
            server.ssl: {bundle: good, ciphers: ECDHE-RSA-AES128-GCM-SHA256}           | EC key
            server.ssl.key-store: DIR/no.p12                                           | no.p12
            management.server: {port: 0, address: 127.0.0.1, ssl.bundle: no-such}      | management.server.ssl.bundle
            management.endpoint.health.show-details: sometimes                         | show-details
            spring.lifecycle.timeout-per-shutdown-phase: long                          | timeout-per-shutdown-phase
            kv.backup.schedule: often                                                  | kv.backup.schedule
            kv.backup: {destination: "s3://b-1", s3: {endpoint: "http://127.0.0.1:1", credentials-file: DIR/no}} | credentials-file
            kv.data-dir: DIR/short                                                     | is not a directory
            kv.data-dir: DIR/unmounted/data                                            | unmounted is not a directory
            kv.data-dir: DIR                                                           | restore into it was not finished
            kv.peer.host: 0.0.0.0                                                      | kv.peer.tls.bundle
            kv.peer: {host: 0.0.0.0, insecure: true}                                   | kv.cluster.confirm-new
            {server.address: 192.0.2.77, kv.security.insecure: true}                   | cannot listen there
            logging.file.name: DIR/short/node.log                                      | logging.file
            """)
    void whatASettingPointsToIsChecked(String setting, String words) throws IOException {
        Files.writeString(folder.resolve("short"), "0123456789abcdef");
        Files.createDirectory(folder.resolve("restoring"));
        assertThat(check(goodBundle() + setting)).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains(words).doesNotContain("\tat ");
    }

    private String goodBundle() {
        assertThat(Kvctl.run(new PrintWriter(out), new PrintWriter(err), "init", "kv-1", "kv-2", "--dir=" + folder)).isZero();
        return """
                spring.ssl.bundle.pem.good:
                  keystore.certificate: ${certificate:DIR/kv-1/tls/node.crt}
                  keystore.private-key: DIR/kv-1/tls/node.key
                  truststore.certificate: DIR/kv-1/tls/ca.crt
                ---
                """;
    }

    @Test
    void pemFilesMayHaveBeenSavedOnWindows() throws IOException {
        String tls = goodBundle() + """
                spring.ssl.bundle.pem.good.reload-on-update: true
                kv.peer.tls.bundle: good
                server.ssl: {certificate: "file:DIR/kv-1/tls/node.crt", certificate-private-key: DIR/kv-1/tls/node.key}
                """;
        for (String name : new String[] {"node.crt", "node.key", "ca.crt"}) {
            Path file = folder.resolve("kv-1/tls").resolve(name);
            Files.writeString(file, "\ufeff" + Files.readString(file).replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
        }

        assertThat(check(tls, "--node-certificate=" + folder.resolve("kv-1/tls/node.crt"), "--node-ids=kv-1")).as("%s", err).isZero();

        Path key = folder.resolve("kv-1/tls/node.key");
        Files.writeString(key, Files.readString(key, StandardCharsets.UTF_16), StandardCharsets.UTF_16LE);
        assertThat(check(tls)).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("kv.peer.tls.bundle", "cannot be read");
    }

    @Test
    void onlyMissingFilesOfTheAbsentPathsAreSkipped() throws IOException {
        String tls = goodBundle() + "server.ssl.bundle: good\nkv.peer.tls.bundle: good\n";
        String absent = "--absent-paths=" + folder.resolve("kv-2");
        assertThat(check(tls)).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(check(tls + "certificate: DIR/kv-2/no.crt", absent)).as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(out.toString()).contains("no.crt is not here");
        assertThat(check(tls + "certificate: DIR/kv-2/tls/node.crt", absent)).isEqualTo(ExitStatus.REFUSED);
        assertThat(check(tls + "certificate: DIR/no.crt", absent)).isEqualTo(ExitStatus.REFUSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.port", "kv.peer.port"})
    void aTakenPortIsRefusedUnlessTheNodeRunsElsewhere(String property) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String setting = property + ": " + taken.getLocalPort();
            assertThat(check(setting)).isEqualTo(ExitStatus.REFUSED);
            assertThat(err.toString()).contains(property, "cannot listen");
            assertThat(check(setting, "--elsewhere")).isEqualTo(ExitStatus.DONE);
        }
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
        String tls = "kv.peer.tls: {bundle: nodes, identity: 'dns:{id}.kv'}\nspring.ssl.bundle.pem.nodes.keystore.private-key: /absent/key";
        assertThat(check(tls, "--node-certificate", pem, "--node-ids", "kv-0,kv-2", "--absent-paths=/absent"))
                .as("%s", err).isEqualTo(ExitStatus.DONE);
        assertThat(check(tls, "--node-certificate", pem, "--node-ids", "kv-0,kv-1,kv-2")).isEqualTo(ExitStatus.REFUSED);
        assertThat(err.toString()).contains("the certificate has no such name for kv-1:");
    }
}
