package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

import io.canvass.kv.tools.setup.init.CaChange.Step;
import org.bouncycastle.cert.X509CertificateHolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Each host is a folder that {@link InstallCertificates} updates. */
class CaChangeTest {
    private final Node first = Node.ofVoter("a@a:9080=https://a:8443");
    private final Node second = Node.ofVoter("b@b:9080=https://b:8443");
    private final List<Node> nodes = List.of(first, second);

    @TempDir
    private Path root;

    private ClusterFolder folder() {
        return new ClusterFolder(root.resolve("cluster"), List.of(), Instant.now(), Duration.ofDays(1));
    }

    @BeforeEach
    void installCluster() throws IOException, GeneralSecurityException {
        folder().create(nodes);
        for (Node node : nodes) {
            FileSystemUtils.copyRecursively(folder().inTls(node, ""), host(node));
        }
    }

    private Path host(Node node) {
        return root.resolve(node.id());
    }

    private List<X509CertificateHolder> trustedBy(Node node) throws IOException {
        return Pem.certificates(host(node).resolve("ca.crt"));
    }

    private void require(
            List<Node> all, Predicate<RunningNodes.Bundle> condition, String otherwise) throws IOException {
        for (Node node : all) {
            String issuer = Pem.certificate(host(node).resolve("node.crt")).getIssuer().toString();
            if (!condition.test(new RunningNodes.Bundle(issuer, trustedBy(node).stream().map(Pem::sha256).toList()))) {
                throw new IOException(node.id() + " " + otherwise);
            }
        }
    }

    private void take(Step step) throws IOException, GeneralSecurityException {
        new CaChange(folder(), nodes, this::require).take(step, Instant.now());
    }

    private void install(Node node) throws IOException, GeneralSecurityException {
        InstallCertificates.merge(folder().inTls(node, ""), host(node));
        for (Node peer : nodes) {
            X509CertificateHolder shown = Pem.certificate(host(peer).resolve("node.crt"));
            for (Node other : nodes) {
                assertThat(trustedBy(other)).map(X509CertificateHolder::getSubject).contains(shown.getIssuer());
            }
        }
    }

    @Test
    void noStepIsTakenUntilEveryNodeHasTheOneBefore() throws IOException, GeneralSecurityException {
        X509CertificateHolder old = trustedBy(first).getFirst();
        X509CertificateHolder added = Authority.create(Instant.now()).certificate();
        Pem.add(host(first).resolve("ca.crt"), List.of(added));
        String key = Files.readString(host(first).resolve("node.key"));
        take(Step.TRUST);
        take(Step.TRUST);
        for (Step step : List.of(Step.SWITCH, Step.RETIRE, Step.CHECK)) {
            install(first);
            assertThatThrownBy(() -> take(step)).hasMessageStartingWith("b ");
            install(second);
            take(step);
        }
        X509CertificateHolder next = folder().authority().certificate();
        assertThat(next).isNotEqualTo(old);
        assertThat(trustedBy(first)).containsExactlyInAnyOrder(added, next);
        assertThat(trustedBy(second)).containsExactly(next);
        assertThat(host(first).resolve("node.key")).content().isNotEqualTo(key);
    }

    @Test
    void aFolderOfAnEarlierStepBringsNoRetiredCaBack() throws IOException, GeneralSecurityException {
        for (Step step : List.of(Step.TRUST, Step.SWITCH, Step.RETIRE)) {
            take(step);
            install(first);
            install(second);
            FileSystemUtils.copyRecursively(folder().inTls(first, ""), root.resolve(step.name()));
        }
        InstallCertificates.merge(root.resolve("SWITCH"), host(first));
        assertThat(trustedBy(first)).hasSize(1);
        assertThatThrownBy(() -> InstallCertificates.merge(root.resolve("TRUST"), host(first)))
                .hasMessageContaining("does not trust");
    }

    @Test
    void aKeyOfAnotherNodeOrOfAnUntrustedCaIsRefused() throws IOException, GeneralSecurityException {
        new ClusterFolder(root.resolve("other"), List.of(), Instant.now(), Duration.ofDays(1)).create(nodes);
        Path other = root.resolve("other/a/tls");
        assertThatThrownBy(() -> InstallCertificates.merge(folder().inTls(second, ""), host(first)))
                .hasMessageContaining("belongs to another node");
        assertThatThrownBy(() -> InstallCertificates.merge(other, host(first))).hasMessageContaining("does not trust");

        String both = Files.readString(host(first).resolve("ca.crt")) + Files.readString(other.resolve("ca.crt"));
        Files.writeString(host(first).resolve("ca.crt"), both.replace("\n", "\r\n"), StandardCharsets.UTF_16);
        InstallCertificates.merge(other, host(first));
        assertThat(host(first).resolve("node.key")).hasSameTextualContentAs(other.resolve("node.key"));
        assertThat(trustedBy(first)).hasSize(2);
    }
}
