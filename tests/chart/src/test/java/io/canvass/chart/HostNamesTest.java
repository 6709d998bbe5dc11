package io.canvass.chart;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A node without authentication serves only the host names that it knows. */
@Tag("full")
class HostNamesTest {
    private static final String SETTING = "kv.security.trusted-origins";

    private static List<String> origins(Map<String, String> more) {
        return List.of(String.valueOf(Manifests.of("single-node", more).settingsFile().get(SETTING)).split(","));
    }

    @Test
    void itKnowsTheNamesOfTheServicesItsPodAndTheIngress() {
        assertThat(origins(Map.of("ingress.enabled", "true", "ingress.hosts[0].host", "kv.example.net"))).contains(
                "http://kv-canvass.stores:0", "http://kv-canvass.stores.svc:0", "http://kv-canvass-local.stores.svc:0",
                "http://kv-canvass.stores.svc.cluster.local:0", "http://${kv.node.id}.kv-canvass-headless.stores:0",
                "http://kv.example.net");
        assertThat(Manifests.of("three-nodes").settingsFile()).doesNotContainKey(SETTING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"config.kv.security.trusted-origins", "config.kv.security.trustedOrigins"})
    void theOperatorsOriginsAreAdded(String value) {
        Map<String, String> own = Map.of(value, "https://app.example");
        assertThat(origins(own)).contains("http://kv-canvass.stores:0", "https://app.example");
        assertThat(Manifests.of("single-node", own).settingsFile()).doesNotContainKey("kv.security.trustedOrigins");
    }

    @Test
    void aWildcardOfTheIngressNeedsItsNames() {
        assertThatThrownBy(() -> origins(Map.of("ingress.enabled", "true", "ingress.hosts[0].host", "*.example.net")))
                .hasMessageContaining("List their URLs in " + SETTING);
    }

    @Test
    void aVariableThatWouldReplaceTheNamesIsRefused() {
        Map<String, String> variable =
                Map.of("extraEnv[0].name", "KV_SECURITY_TRUSTEDORIGINS", "extraEnv[0].value", "https://app.example");
        assertThatThrownBy(() -> origins(variable)).hasMessageContaining("Move its value to " + SETTING);
    }
}
