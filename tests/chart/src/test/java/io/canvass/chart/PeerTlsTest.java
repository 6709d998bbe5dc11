package io.canvass.chart;

import java.util.List;
import java.util.Map;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The certificate that the chart creates for TLS between nodes. */
@Tag("full")
class PeerTlsTest {
    private static final String PEERS = "kv-canvass-peers";

    private static List<HasMetadata> creators(Manifests manifests) {
        return manifests.all().stream().filter(resource -> resource.getMetadata().getName().equals(PEERS)).toList();
    }

    @Test
    void anInstallationWithAuthenticationRequiresTlsBetweenNodes() {
        Manifests manifests = Manifests.of("three-nodes");
        assertThat(manifests.settingsFile())
                .containsEntry("kv.peer.tls.mode", "require")
                .containsEntry("kv.peer.tls.bundle", "canvass-peers")
                .doesNotContainKeys("kv.security.insecure", "kv.peer.insecure");
        assertThat(manifests.nodePod().getVolumes())
                .anyMatch(volume -> volume.getSecret() != null && volume.getSecret().getSecretName().equals(PEERS));
    }

    @Test
    void theSecretComesFromAJobThatCanNeitherReadNorReplaceOne() {
        List<HasMetadata> creators = creators(Manifests.of("three-nodes"));
        assertThat(creators).extracting(HasMetadata::getKind)
                .containsExactlyInAnyOrder("ServiceAccount", "Role", "RoleBinding", "Job");
        assertThat(creators).filteredOn(Role.class::isInstance)
                .flatExtracting(role -> ((Role) role).getRules())
                .flatExtracting(PolicyRule::getVerbs)
                .containsExactly("create");
    }

    @ParameterizedTest
    @CsvSource({
        "false, '', '', default", "false, ours, '', ours", "false, ours, early, early", "true, '', early, early"
    })
    void theJobUsesTheAccountThatTheUserBrings(String create, String name, String early, String expected) {
        Manifests manifests = Manifests.of("three-nodes", Map.of(
                "serviceAccount.create", create, "serviceAccount.name", name, "preflight.serviceAccountName", early));
        assertThat(manifests.job("-peers").getSpec().getTemplate().getSpec().getServiceAccountName())
                .isEqualTo(expected);
        assertThat(creators(manifests)).extracting(HasMetadata::getKind)
                .containsExactlyInAnyOrder("Role", "RoleBinding", "Job");
        assertThat(manifests.one(RoleBinding.class).getSubjects()).extracting(Subject::getName)
                .containsExactly(expected);
    }

    @Test
    void anUpgradeThatFindsTheSecretNeedsNoRole() {
        String installed = "{\"Secret/" + PEERS + "\": {\"kind\": \"Secret\"}}";
        Manifests upgrade = Manifests.decode(Chart.manifests("three-nodes", Chart.KUBERNETES, Map.of(), installed));
        assertThat(creators(upgrade)).isEmpty();
        assertThat(upgrade.nodePod()).isEqualTo(Manifests.of("three-nodes").nodePod());
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls-by-secret", "cert-manager", "single-node"})
    void ownCertificatesAndNodesWithoutAuthenticationNeedNoSecret(String set) {
        assertThat(creators(Manifests.of(set))).isEmpty();
    }

    @Test
    void theInsecureModeKeepsAuthenticationAndOpensOnlyThePeerPort() {
        Manifests manifests = Manifests.of("three-nodes", Map.of("tls.peerMode", "insecure"));
        assertThat(creators(manifests)).isEmpty();
        assertThat(manifests.settingsFile())
                .containsEntry("kv.security.authentication", "true")
                .containsEntry("kv.peer.insecure", "true")
                .doesNotContainKeys("kv.security.insecure", "kv.peer.tls.bundle");
    }
}
