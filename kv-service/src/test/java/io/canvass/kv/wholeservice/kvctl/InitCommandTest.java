package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.Shell;
import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.config.SettingsDryRun;
import io.canvass.kv.tools.Kvctl;
import io.canvass.kv.tools.cli.Context;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.raft.transport.Ports;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class InitCommandTest {
    @TempDir
    private Path folder;

    private final StringWriter said = new StringWriter();

    private int init(String arguments) {
        said.getBuffer().setLength(0);
        PrintWriter out = new PrintWriter(said, true);
        return Kvctl.run(out, out, Stream.concat(Stream.of("init", "--dir=" + folder), Stream.of(arguments.split(" "))).toArray(String[]::new));
    }

    private void succeed(String arguments) {
        assertThat(init(arguments)).as("%s", said).isEqualTo(ExitStatus.DONE);
    }

    private void refuse(String arguments, int status, String words) throws IOException {
        Map<String, String> before = files();
        assertThat(init(arguments)).as("%s", said).isEqualTo(status);
        assertThat(said.toString()).contains(words).doesNotContain("\tat ");
        assertThat(files()).isEqualTo(before);
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(folder.relativize(file).toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return files;
    }

    /** Python applies these rules by default from version 3.13 on. */
    private static X509CertificateHolder certificate(Path file) throws IOException {
        try (PEMParser pem = new PEMParser(Files.newBufferedReader(file))) {
            return (X509CertificateHolder) pem.readObject();
        }
    }

    private void verifyStrictly(String id, String option, String name) {
        for (String purpose : List.of("sslserver", "sslclient")) {
            Shell.Result verified = Shell.run(folder.resolve(id).resolve("tls"), Duration.ofMinutes(1),
                    List.of("openssl", "verify", "-x509_strict", "-purpose", purpose, option, name, "-CAfile", "ca.crt", "node.crt"));
            assertThat(verified.exitValue()).as("%s", verified).isZero();
        }
    }

    private ClusterPlan plan(String id) {
        try (SettingsDryRun settings = SettingsDryRun.of(List.of("--spring.config.additional-location=" + folder.resolve(id).toUri()))) {
            return settings.plan();
        }
    }

    @Test
    void strictClientsAcceptEveryKindOfHost() {
        succeed("DB.Example.net. 192.0.2.1 2001:db8::1 no=[2001:db8::2] --name kv.example.net --json");
        assertThat(said.toString()).hasLineCount(4).contains("\"url\":\"https://[2001:db8::1]:8443\"");
        verifyStrictly("db", "-verify_hostname", "db.example.net");
        verifyStrictly("kv-2", "-verify_ip", "192.0.2.1");
        verifyStrictly("kv-3", "-verify_ip", "2001:db8::1");
        verifyStrictly("no", "-verify_hostname", "kv.example.net");
        assertThat(plan("no").url()).isEqualTo("https://[2001:db8::2]:8443");
    }

    @Test
    void everyFileIsPrivateAndNoNodeHasTheSecretsOfTheAdmin() throws IOException {
        succeed("a b c");
        succeed("--add d");
        succeed("--renew");
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).as("%s", file).endsWith("------");
            }
        }
        for (String secret : List.of("admin/ca.key", "admin/admin-token", "a/tls/node.key")) {
            String text = Files.readString(folder.resolve(secret)).strip();
            assertThat(files().values()).filteredOn(content -> content.contains(text)).hasSize(1);
        }
    }

    @Test
    void noKeyIsOverwritten() throws IOException {
        succeed("a b c");
        refuse("x y z", ExitStatus.REFUSED, "never overwrites a key");
        refuse("--add A=other", ExitStatus.USAGE, "already a node A");
        Files.move(folder.resolve("c"), folder.resolve("e"));
        refuse("--add d e", ExitStatus.REFUSED, "never overwrites a key");
    }

    @Test
    void aRenewalChangesOnlyTheNamedCertificateAndKeepsItsNames() throws IOException {
        succeed("a b --name old.example.net --valid 1h");
        Map<String, String> before = files();
        X509CertificateHolder old = certificate(folder.resolve("a/tls/node.crt"));
        succeed("--renew a --name new.example.net --valid 3650d");
        assertThat(files().entrySet()).filteredOn(file -> !before.entrySet().contains(file)).map(Map.Entry::getKey).containsExactly("a/tls/node.crt");
        X509CertificateHolder renewed = certificate(folder.resolve("a/tls/node.crt"));
        assertThat(renewed.getSubjectPublicKeyInfo()).isEqualTo(old.getSubjectPublicKeyInfo());
        assertThat(renewed.getNotAfter()).isEqualTo(certificate(folder.resolve("admin/ca.crt")).getNotAfter());
        verifyStrictly("a", "-verify_hostname", "old.example.net");
        verifyStrictly("a", "-verify_hostname", "new.example.net");
    }

    @Test
    void aMovedNodeGetsItsNewAddress() throws IOException {
        succeed("192.0.2.1 192.0.2.2");
        Path nodes = folder.resolve("admin/nodes.yaml");
        Files.writeString(nodes, Files.readString(nodes).replace("192.0.2.2:", "192.0.2.22:"));
        succeed("--renew");
        verifyStrictly("kv-2", "-verify_ip", "192.0.2.22");
    }

    @Test
    void aNewKeyReplacesOnlyTheNamedNodesKeyAndCertificate() throws IOException {
        succeed("a b");
        Map<String, String> before = files();
        succeed("--renew a --new-key");
        assertThat(files().entrySet()).filteredOn(file -> !before.entrySet().contains(file)).map(Map.Entry::getKey)
                .containsExactly("a/tls/node.crt", "a/tls/node.key");
        verifyStrictly("a", "-verify_hostname", "a");
    }

    @Test
    void theStepsOfANewCaHaveOneOrder() throws IOException {
        succeed("127.0.0.1 --port " + Ports.next());
        refuse("--new-ca trust", ExitStatus.REFUSED, "kv-1 cannot be checked");
        refuse("--new-ca switch --unchecked", ExitStatus.REFUSED, "It begins with --new-ca trust");
        refuse("--new-ca next", ExitStatus.USAGE, "trust, switch, retire and check");
        refuse("--new-ca check --unchecked", ExitStatus.USAGE, "other than check");
        succeed("--new-ca trust --unchecked");
        refuse("--renew", ExitStatus.REFUSED, "A change of the CA is in progress");
        refuse("--new-ca retire --unchecked", ExitStatus.REFUSED, "kv-1 has no certificate of the new CA");
        succeed("--new-ca switch --unchecked");
        refuse("--new-ca check", ExitStatus.REFUSED, "still trusted");
        succeed("--new-ca retire --unchecked");
        succeed("--renew");
        succeed("--add 127.0.0.2");
        verifyStrictly("kv-1", "-verify_ip", "127.0.0.1");
        verifyStrictly("kv-2", "-verify_ip", "127.0.0.2");
    }

    @Test
    void anAddedNodeJoinsOnItsOwnPortsAndRevivesNoToken() throws IOException {
        succeed("localhost localhost --port 7000");
        succeed("--add localhost");
        ClusterPlan plan = plan("kv-3");
        assertThat(plan.isListed()).isFalse();
        assertThat(plan.address()).isEqualTo("localhost:9082");
        assertThat(Context.read(folder.resolve("admin/context.yaml")).urls()).containsExactly("https://localhost:7000", "https://localhost:7001");
        assertThat(folder.resolve("kv-3/admin-token.sha256")).doesNotExist();
    }

    @Test
    void theContextGetsAnAddedNodeOnlyIfThatNodeAcceptsItsToken() throws IOException {
        succeed("a");
        succeed("--add b");
        Files.writeString(folder.resolve("admin/admin-token"), "\ufeffcvt_admin." + "x".repeat(43) + "\r\n");
        succeed("--add c");
        Files.delete(folder.resolve("admin/admin-token"));
        succeed("--add d");

        assertThat(Context.read(folder.resolve("admin/context.yaml")).urls()).containsExactly("https://a:8443", "https://c:8443", "https://d:8443");
    }

    @Test
    void theFilesMayHaveBeenSavedOnWindows() throws IOException {
        Charset charset = StandardCharsets.UTF_16LE;
        succeed("a");
        for (Map.Entry<String, String> file : files().entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), "\ufeff" + file.getValue().replace("\n", "\r\n"), charset);
        }
        succeed("--add b");
        succeed("--renew");
        verifyStrictly("b", "-verify_hostname", "b");
        assertThat(plan("a").nodeId()).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource({
        "a/tls/node.key, admin/ca.key, does not belong to ca.crt",
        "admin/ca.crt, admin/ca.key, holds no PEM key",
        "admin/ca.key, admin/ca.crt, holds no PEM certificate",
        "a/tls/node.crt, b/tls/node.crt, was not issued for b",
        "admin/context.yaml, admin/nodes.yaml, lists no nodes"
    })
    void aMisplacedFileRenewsNothing(String from, String to, String words) throws IOException {
        succeed("a b");
        Files.copy(folder.resolve(from), folder.resolve(to), StandardCopyOption.REPLACE_EXISTING);
        refuse("--renew", ExitStatus.REFUSED, words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --json              | Name the nodes
            a https://b         | not a host name
            a:8443              | not a host name
            a,b                 | not a host name
            kv_1                | not a host name
            0.0.0.0             | not a host name
            a"${x}              | not a host name
            a=                  | not a host name
            ../x=a              | cannot be a node
            admin.example.net   | cannot be a node
            kv.a.net kv.b.net   | write ID=kv.b.net
            192.0.2.1 192.0.2.1 | already a node on
            a localhost         | loopback
            a --port 9080       | must differ
            a --port 65536      | from 1 to 65535
            a --valid 59m       | from 1h to 3650d
            a --valid 3651d     | from 1h to 3650d
            a --add --renew     | Leave out --add
            """)
    void badArgumentsWriteNothing(String arguments, String words) throws IOException {
        refuse(arguments, ExitStatus.USAGE, words);
    }

    @Test
    void theLimitsAre64NodesAnd32Names() throws IOException {
        String names = IntStream.range(0, 32).mapToObj(n -> " --name=n" + n).collect(Collectors.joining());
        succeed(IntStream.range(0, 64).mapToObj(n -> "h" + n).collect(Collectors.joining(" ")) + names);
        assertThat(plan("h63").bootstrap().voters()).hasSize(64);
        refuse("--add more", ExitStatus.USAGE, "at most 64");
        refuse("--renew --name=more" + names, ExitStatus.USAGE, "at most 32");
    }
}
