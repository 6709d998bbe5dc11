package io.canvass.chart;

import java.io.IOException;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The Job that applies declared roles and tokens. */
@Tag("full")
class AccessJobTest {
    private static final String PREFIX = "access.roles[0].rights[0].prefix";

    private static Job job(Map<String, String> more) {
        return Manifests.of("everything", more).job("-access-");
    }

    private static String file(Map<String, String> more) {
        return job(more).getSpec().getTemplate().getMetadata().getAnnotations().getOrDefault("canvass.io/access.json", "");
    }

    private static Map<String, String> role(String prefix) {
        return Map.of("access.roles[0].name", "shop", "access.roles[0].rights[0].right", "read", PREFIX, prefix);
    }

    @Test
    void aPrefixArrivesUnchanged() throws IOException {
        assertThat(new ObjectMapper().readTree(file(Map.of())).at("/roles/0/rights/0/prefix").asText()).isEqualTo("shop/'a\": $(b)\n#ü");
    }

    @Test
    void aChangeMakesANewJobAndRestartsNoNode() {
        assertThat(job(role("a")).getMetadata().getName()).isNotEqualTo(job(Map.of()).getMetadata().getName());
        assertThat(Manifests.of("everything", role("a")).nodes()).isEqualTo(Manifests.of("everything").nodes());
    }

    @Test
    void identitiesAreInTheFileOnlyIfThereAreSome() throws IOException {
        String one = "access.identities[0].";
        String file = file(
                Map.of(one + "name", "a", one + "issuer", "b", one + "claims.sub", "c:d", one + "roles[0]", "e"));
        assertThat(new ObjectMapper().readTree(file).at("/identities/0/claims/sub").asText()).isEqualTo("c:d");
        assertThat(file(Map.of())).doesNotContain("identities");
    }

    @Test
    void oneValueTrustsTheServiceAccounts() {
        Map<String, String> on = Map.of("auth.serviceAccounts.enabled", "true");
        assertThat(Manifests.of("three-nodes", on).nodes().toString())
                .contains("issuers.kubernetes.audience: \"canvass\"", "kube-root-ca.crt", "=/etc/canvass/kubernetes,");
        assertThat(Manifests.of("three-nodes").nodes().toString()).doesNotContain("issuer");
        assertThatThrownBy(() -> Manifests.of("single-node", on)).hasMessageContaining("no effect with auth.insecure");
    }

    @Test
    void itRunsUnderTheSameNameWhenTheLastDeclarationIsRemoved() {
        for (String set : List.of("everything", "three-nodes")) {
            Manifests manifests = Manifests.of(set);
            assertThat(manifests.environmentOf(manifests.job("-access-"), Map.of()))
                    .containsEntry("KVCTL_CHART_ACCESS_NAME", "helm:stores:kv");
        }
        assertThat(Chart.manifests("single-node")).doesNotContain("access apply");
    }

    @Test
    void noRepairWaitsForIt() {
        assertThat(job(Map.of()).getMetadata().getAnnotations()).doesNotContainKey("helm.sh/hook");
        assertThat(Chart.manifests("everything", Chart.KUBERNETES, Map.of("maintenance.enabled", "true"))).doesNotContain("access apply");
    }

    @Test
    void itPrefersTheAdminTokenAndNeverPrunesTheChartsOwn() {
        assertThat(job(Map.of("auth.kvctlToken.existingSecret", "shop-token", "access.prune", "true")).getSpec().getTemplate().getSpec().getVolumes())
                .extracting(Volume::getName).contains("admin-token").doesNotContain("kvctl-token");
        assertThatThrownBy(() -> job(Map.of("auth.kvctlToken.existingSecret", "other", "access.prune", "true")))
                .hasMessageContaining("would delete the token of auth.kvctlToken");
        assertThatThrownBy(() -> Manifests.of("single-node", role("a"))).hasMessageContaining("no effect with auth.insecure");
    }

    @Test
    void theDeclarationsMayTake200000Bytes() {
        String longest = "a".repeat(200_000 - file(role("a")).length() + 1);
        assertThat(file(role(longest))).hasSize(200_000);
        assertThatThrownBy(() -> job(role(longest + "a"))).hasMessageContaining("take 200001 bytes");
    }
}
