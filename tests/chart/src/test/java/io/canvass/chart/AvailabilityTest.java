package io.canvass.chart;

import java.util.List;
import java.util.Map;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests token removal, reads without a majority, enabling TLS in one step, and spreading nodes across hosts. */
@Tag("full")
class AvailabilityTest {
    /** docs/operate/security.md advises removing the initial admin token once the cluster has an admin token of its own. */
    @Test
    void theInitialAdminTokenCanBeRemoved() {
        Manifests both = Manifests.of("three-nodes", Map.of("auth.kvctlToken.existingSecret", "canvass-kvctl"));
        assertThat(secrets(both.nodePod()))
                .containsExactlyInAnyOrder("kv-canvass-peers", "canvass-admin", "canvass-kvctl");
        Manifests without = Manifests.of("three-nodes",
                Map.of("auth.kvctlToken.existingSecret", "canvass-kvctl", "auth.adminToken.existingSecret", ""));
        for (PodSpec pod : podsWithToken(without)) {
            assertThat(secrets(pod)).filteredOn(name -> !name.endsWith("-peers")).containsExactly("canvass-kvctl");
            assertThat(pod.getContainers().getFirst().getEnv()).contains(new EnvVar("KVCTL_TOKEN_FILE", "/etc/canvass/kvctl/token", null));
        }
        assertThat(without.settingsFile())
                .containsEntry("kv.security.authentication", "true").doesNotContainKey("kv.security.admin-token-file");
    }

    private static List<PodSpec> podsWithToken(Manifests manifests) {
        return manifests.pods().stream().filter(pod -> !pod.getServiceAccountName().endsWith("-peers")).toList();
    }

    /** Only the nodes and the access Job need the initial admin token. */
    @Test
    void jobsMountOnlyOneToken() {
        Manifests both = Manifests.of("three-nodes", Map.of("auth.kvctlToken.existingSecret", "canvass-kvctl"));
        for (PodSpec pod : podsWithToken(both)) {
            if (!pod.equals(both.nodePod())) {
                boolean access = pod.getContainers().getFirst().getName().equals("access");
                assertThat(secrets(pod)).containsExactly(access ? "canvass-admin" : "canvass-kvctl");
            }
        }
    }

    private static List<String> secrets(PodSpec pod) {
        return pod.getVolumes().stream().filter(volume -> volume.getSecret() != null).map(volume -> volume.getSecret().getSecretName()).toList();
    }

    /** Without a majority no node is ready, and the clients' service has no endpoint. */
    @Test
    void localReadsHaveAServiceThatNeedsNoReadyNode() {
        Manifests manifests = Manifests.of("three-nodes");
        assertThat(manifests.localReads().getMetadata().getName()).isEqualTo("kv-canvass-local");
        assertThat(manifests.localReads().getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(manifests.localReads().getSpec().getClusterIP()).as("a stable address for clients").isNull();
        assertThat(Chart.manifests("cert-manager")).contains("- kv-canvass-local.stores.svc.cluster.local");
        assertThat(Chart.manifests("three-nodes", Chart.KUBERNETES, Map.of("service.localReads.enabled", "false")))
                .doesNotContain("kv-canvass-local");
    }

    /** The preflight runs before the upgrade that creates the Certificate and its Secret. */
    @Test
    void thePreflightNeedsNoCertificateWhenTheUpgradeEnablesTls() {
        PodSpec pod = Manifests.of("cert-manager").preflight().getSpec().getTemplate().getSpec();
        Volume tls = pod.getVolumes().stream().filter(volume -> volume.getName().equals("tls")).findFirst().orElseThrow();
        assertThat(tls.getSecret().getOptional()).isTrue();
        assertThat(pod.getContainers().getFirst().getEnv())
                .contains(new EnvVar("KVCTL_URL_BEFORE_TLS", "http://kv-canvass.stores.svc.cluster.local:8080", null));
        assertThat(Manifests.of("cert-manager").nodePod().getVolumes())
                .filteredOn(volume -> volume.getName().equals("tls"))
                .as("a node waits for it").allMatch(volume -> volume.getSecret().getOptional() == null);
    }

    /** With five nodes on three hosts, no host may hold a majority. */
    @Test
    void nodesCanBeSpreadOverFewerHostsThanThereAreNodes() {
        PodSpec pod = Manifests.of("three-nodes", Map.of("antiAffinity", "spread")).nodePod();
        assertThat(pod.getTopologySpreadConstraints()).hasSize(2).anyMatch(spread -> spread.getTopologyKey().equals("kubernetes.io/hostname")
                && spread.getMaxSkew() == 1 && spread.getWhenUnsatisfiable().equals("DoNotSchedule")
                && spread.getNodeTaintsPolicy().equals("Honor"));
        assertThat(pod.getAffinity()).isNull();
    }
}
