package io.canvass.chart;

import java.util.List;
import java.util.Map;

import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

/** The chart's etcd API. */
@Tag("full")
class EtcdTest {
    private static final String POD = "kv-canvass-1";
    private static final String POD_HOST = POD + ".kv-canvass-headless.stores.svc.cluster.local";

    private static ServicePort etcd(Service service) {
        return service.getSpec().getPorts().stream().filter(port -> port.getName().equals("etcd")).findFirst().orElseThrow();
    }

    @Test
    void theApiIsOffByDefault() {
        assertThat(Chart.manifests("three-nodes")).doesNotContain("KV_ETCD", "name: etcd", "port: etcd");
    }

    @Test
    void eachPodAdvertisesItsOwnNameWithTheSchemeOfTheHttpPort() {
        Manifests manifests = Manifests.of("everything");
        assertThat(manifests.environmentOf(POD))
                .containsEntry("KV_ETCD_PORT", "2379")
                .containsEntry("KV_ETCD_URL", "https://" + POD_HOST + ":2379");
        assertThat(manifests.preflightEnvironment(Map.of())).as("the preflight checks the settings").containsKey("KV_ETCD_PORT");
        assertThat(Chart.notes("everything", Chart.KUBERNETES, Map.of()))
                .contains("https://kv-canvass.stores.svc.cluster.local:2379", "https://" + POD_HOST + ":2379");
    }

    @Test
    void theNetworkPolicyAdmitsOnlyTheClientsOfTheHttpPort() {
        assertThat(Manifests.of("everything").one(NetworkPolicy.class).getSpec().getIngress())
                .extracting(rule -> rule.getPorts().stream().map(port -> port.getPort().getStrVal()).toList(), rule -> rule.getFrom().size())
                .containsExactly(tuple(List.of("peer"), 1), tuple(List.of("http", "etcd"), 2));
    }

    @Test
    void portsAndUrlCanBeChosen() {
        Manifests manifests = Manifests.of("three-nodes", Map.of(
                "etcd.enabled", "true", "etcd.port", "12379", "etcd.servicePort", "443", "etcd.nodePort", "32379",
                "etcd.url", "http://$(KV_NODE_ID).example.net:443", "service.type", "NodePort"));
        assertThat(manifests.node().getPorts()).extracting(ContainerPort::getName, ContainerPort::getContainerPort)
                .contains(tuple("etcd", 12_379));
        assertThat(List.of(etcd(manifests.headless()), etcd(manifests.client()), etcd(manifests.localReads())))
                .extracting(ServicePort::getPort, ServicePort::getNodePort)
                .containsExactly(tuple(12_379, null), tuple(443, 32_379), tuple(443, null));
        assertThat(manifests.environmentOf(POD))
                .containsEntry("KV_ETCD_PORT", "12379")
                .containsEntry("KV_ETCD_URL", "http://" + POD + ".example.net:443");
    }

    @Test
    void theMetricsPortIsScrapedButNotOnTheClientService() {
        Map<String, String> values = Map.of("etcd.metricsPort", "2381");
        Manifests manifests = Manifests.of("everything", values);
        assertThat(manifests.environmentOf(POD)).containsEntry("KV_ETCD_METRICS_PORT", "2381");
        assertThat(manifests.node().getPorts()).extracting(ContainerPort::getName, ContainerPort::getContainerPort)
                .contains(tuple("etcd-metrics", 2381));
        assertThat(manifests.headless().getSpec().getPorts()).extracting(ServicePort::getName).contains("etcd-metrics");
        assertThat(manifests.client().getSpec().getPorts()).extracting(ServicePort::getName).doesNotContain("etcd-metrics");
        assertThat(manifests.one(NetworkPolicy.class).getSpec().getIngress().getLast().getPorts())
                .extracting(port -> port.getPort().getStrVal()).contains("etcd-metrics");
        assertThat(Chart.manifests("everything", Chart.KUBERNETES, values)).contains("replacement: kv-canvass-etcd");
    }

    @ParameterizedTest
    @CsvSource({
        "etcd.port, 9080, etcd.port and ports.peer are both 9080.",
        "etcd.metricsPort, 2379, etcd.metricsPort and another port of the pod are both 2379.",
        "etcd.servicePort, 8080, etcd.servicePort and service.port are both 8080.",
        "etcd.url, example.net:2379, at '/etcd/url'",
        "etcd.url, https://etcd.example.net, at '/etcd/url'",
        "config.kv.etcd.port, 2379, config: kv.etcd.port is set by the chart itself"
    })
    void aWrongValueIsRefused(String path, String value, String words) {
        assertThatThrownBy(() -> Chart.manifests("three-nodes", Chart.KUBERNETES, Map.of("etcd.enabled", "true", path, value)))
                .hasMessageContaining(words);
    }
}
