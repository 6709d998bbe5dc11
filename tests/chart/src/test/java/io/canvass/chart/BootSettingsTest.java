package io.canvass.chart;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The chart follows the settings that a platform team gives to every Spring Boot service. */
@Tag("full")
class BootSettingsTest {
    private static final String PORT = "config.management.server.port=8081 ";
    private static final String POD = Chart.NAME + "-0";

    /** @param text pairs as for {@code --set}, separated by spaces */
    private static Map<String, String> values(String text) {
        return Stream.of(text.split(" +")).map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static Manifests render(String values) {
        return Manifests.of("tls-by-secret", values("monitoring.serviceMonitor.enabled=true " + values));
    }

    @ParameterizedTest
    @CsvSource({
        PORT + ", https://management/actuator/prometheus",
        "config.management.server.port=8080, https://http/actuator/prometheus",
        PORT + "config.management.server.ssl.enabled=false, http://management/actuator/prometheus",
        PORT + "config.server.servlet.context-path=/kv, https://management/actuator/prometheus",
        PORT + "config.management.server.basePath=/ops/, https://management/ops/actuator/prometheus",
        "config.server.servlet.context-path=/kv/, https://http/kv/actuator/prometheus",
        "config.management.endpoints.web.path-mapping.prometheus=metrics, https://http/actuator/metrics",
        "extraEnv[0].name=MANAGEMENT_ENDPOINTS_WEB_BASE_PATH extraEnv[0].value=/, https://http/prometheus"
    })
    void theServiceMonitorFollowsTheActuator(String values, String url) {
        var scraped = render(values).one(ServiceMonitor.class).getSpec().getEndpoints().getFirst();
        assertThat(scraped.getScheme() + "://" + scraped.getPort() + scraped.getPath()).isEqualTo(url);
        assertThat(scraped.getTlsConfig() != null).isEqualTo(url.startsWith("https"));
    }

    @Test
    void aManagementPortIsReachableButNotThroughTheClientService() {
        Manifests manifests = render("config.management.server.port=65535");
        assertThat(manifests.node().getPorts())
                .anyMatch(port -> port.getName().equals("management") && port.getContainerPort() == 65_535);
        assertThat(manifests.headless().getSpec().getPorts()).anyMatch(port -> port.getName().equals("management"));
        assertThat(manifests.client().getSpec().getPorts()).hasSize(1);
        assertThat(manifests.one(NetworkPolicy.class).getSpec().getIngress().getLast().getPorts())
                .extracting(port -> port.getPort().getStrVal()).containsExactly("http", "management");
    }

    @Test
    void theUrlsAndProbesHaveTheContextPath() {
        Manifests manifests = render("config.server.servlet.context-path=/kv");
        assertThat(manifests.environmentOf(POD)).extractingByKeys("KV_NODE_URL", "KVCTL_URL", "KV_CLUSTER_VOTERS")
                .allMatch(url -> url.endsWith(":8080/kv"));
        assertThat(manifests.node().getReadinessProbe().getHttpGet().getPath()).isEqualTo("/kv/readyz");
    }

    @ParameterizedTest
    @CsvSource({
        "config.management.server.port=9080, Use a free port",
        "config.management.server.port=65536, up to 65535",
        "config.server.servlet.context-path=kv, Use a plain path",
        "config.management.endpoints.web.exposure.include=info, no pod would become ready",
        "config.management.endpoints.access.default=none, no pod would become ready",
        "config.spring.mvc.servlet.path=/mvc, no pod would become ready",
        "config.server.ssl.ciphers=A tls.client=false, needs tls.enabled and tls.client",
        "config.server.ssl.enabled=false, is set by the chart",
        "config.spring.ssl.bundle.pem.canvass.reload-on-update=false, is set by the chart",
        "preflight.startSeconds=3601, startSeconds"
    })
    void aValueThatCannotWorkIsRefused(String values, String words) {
        assertThatThrownBy(() -> render(values)).hasMessageContaining(words);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "config.management.server.port=-1", PORT + "config.management.server.address=127.0.0.1",
        "config.management.endpoints.web.exposure.include=health"
    })
    void aSettingThatOnlyStopsTheMetricsIsAWarning(String values) {
        assertThat(Chart.notes("three-nodes", Chart.KUBERNETES, values(values))).contains("get no metrics");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "server.ssl.enabled-protocols", "server.ssl.ciphers", "spring.ssl.bundle.pem.canvass.options.ciphers",
        "spring.ssl.bundle.pem.other.keystore.certificate"
    })
    void tlsSettingsThatTheChartDoesNotMakeAreAccepted(String name) {
        assertThat(render("config." + name + "=A").settingsFile()).containsEntry(name, "A");
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS, value=-Da, -XX:MaxRAMPercentage=50 -Da",
        "JAVA_TOOL_OPTIONS, value=$(JAVA_TOOL_OPTIONS).5, -XX:MaxRAMPercentage=50.5",
        "JAVA_TOOL_OPTIONS, valueFrom.fieldRef.fieldPath=metadata.name, -XX:MaxRAMPercentage=50 " + POD,
        "KV_DATADIR, value=$(KV_DATADIR)/a, /data/node/a",
        "KV_NODE_URL, value=https://proxy, https://proxy"
    })
    void noVariableIsSetTwice(String name, String source, String value) {
        Manifests manifests = render("memory.heapPercent=50 extraEnv[0].name=" + name + " extraEnv[0]." + source);
        assertThat(manifests.pods()).allSatisfy(pod -> assertThat(pod.getContainers().getFirst().getEnv())
                .extracting(EnvVar::getName).doesNotHaveDuplicates());
        assertThat(manifests.environmentOf(POD)).containsEntry(name, value);
        assertThat(manifests.environmentOf(POD).get("KVCTL_URL")).startsWith("https://" + POD);
    }

    @Test
    void anInitContainerIsAsRestrictedAsTheNode() {
        Manifests manifests = render("extraInitContainers[0].name=agent extraInitContainers[0].image=agent");
        assertThat(manifests.nodePod().getInitContainers().getFirst().getSecurityContext())
                .isEqualTo(manifests.node().getSecurityContext());
    }

    @ParameterizedTest
    @CsvSource({"3600, 3720", "0, 120", "null, 120"})
    void thePreflightGetsFurtherTimeForItsStart(String start, long deadline) {
        var job = render("preflight.startSeconds=" + start).preflight().getSpec();
        assertThat(job.getActiveDeadlineSeconds()).isEqualTo(deadline);
        assertThat(job.getTemplate().getMetadata().getAnnotations()).containsEntry("canvass.io/seconds", "120");
    }
}
