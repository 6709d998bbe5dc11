package io.canvass.chart;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Known pitfalls of running a consensus cluster on Kubernetes. */
@Tag("full")
class PitfallsTest {
    static List<String> sets() {
        return Chart.valueSets();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void preStopNeverRemovesTheMember(String set) {
        Lifecycle lifecycle = Manifests.of(set).node().getLifecycle();
        assertThat(Chart.manifests(set)).doesNotContain("member remove", "member rejoin", "helm.sh/hook: pre-delete", "post-delete");
        if (lifecycle != null) {
            assertThat(lifecycle.getPostStart()).isNull();
            assertThat(lifecycle.getPreStop().getExec()).isNull();
            assertThat(lifecycle.getPreStop().getHttpGet()).isNull();
        }
        assertThat(Chart.text(Chart.source().resolve("README.md"))
                        + Chart.text(Chart.repository().resolve("docs/operate/helm.md")))
                .as("the docs describe only existing hooks").doesNotContain("leave_on", "pre-delete", "removes the member");
    }

    @Test
    void podsStartInParallelAndUpdatesHaveAPreflightAndAPartition() {
        Manifests manifests = Manifests.of("three-nodes");
        assertThat(manifests.nodes().getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(Chart.text(Chart.source().resolve("values.schema.json"))).as("immutable, so not configurable").doesNotContain("podManagement");
        assertThat(manifests.every(Job.class)).extracting(job -> job.getMetadata().getName())
                .hasSize(3).contains("kv-canvass-preflight", "kv-canvass-peers");
        assertThat(manifests.nodes().getSpec().getUpdateStrategy().getRollingUpdate().getPartition()).isNotNull();
        assertThat(Chart.notes("three-nodes", "1.35.2", Map.of())).contains("kubernetes/kubernetes#137409");
        assertThat(Chart.notes("three-nodes", "1.34.9", Map.of())).doesNotContain("137409");
        assertThat(Chart.notes("three-nodes", "1.36.0", Map.of())).doesNotContain("137409");
    }

    @Test
    void rolloutsAreCheckedSeparatelyFromTheDisruptionBudget() {
        Manifests manifests = Manifests.of("three-nodes");
        assertThat(manifests.every(PodDisruptionBudget.class)).hasSize(1);
        assertThat(manifests.preflight().getMetadata().getAnnotations().get("helm.sh/hook")).contains("pre-upgrade");
        assertThat(Chart.notes("bare", Chart.KUBERNETES, Map.of())).contains("preflight.enabled=false: upgrades do not check");
    }

    @ParameterizedTest
    @MethodSource("sets")
    void livenessChecksOnlyWhatARestartCanFix(String set) {
        Container node = Manifests.of(set).node();
        for (Probe probe : List.of(node.getLivenessProbe(), node.getStartupProbe())) {
            assertThat(probe.getExec()).as("no command: it would cost CPU").isNull();
            assertThat(probe.getHttpGet().getPath()).isEqualTo("/livez");
        }
        assertThat(node.getReadinessProbe().getExec()).isNull();
        assertThat(node.getLivenessProbe().getInitialDelaySeconds()).as("left to the startup probe").isNull();
    }

    @Test
    void anOldVolumeOfARemovedNodeIsNotAMember() {
        assertThat(Manifests.of("three-nodes").environmentOf("kv-canvass-4")).containsEntry("KV_NODE_ID", "kv-canvass-4");
        assertThat(Chart.text(Chart.repository().resolve("docs/operate/helm.md")))
                .contains("kubectl delete pvc data-", "was removed from its cluster");
    }

    @Test
    void scalingDownIsCheckedAndNeverRemovesMembers() {
        List<String> arguments = OperationsTest.preflight("five-nodes", Map.of("replicas", "3"));
        assertThat(arguments).contains("--replicas=3", "--pods=kv-canvass");
        assertThat(Manifests.of("five-nodes").nodes().getMetadata().getName()).isEqualTo("kv-canvass");
        assertThat(Chart.notes("five-nodes", Chart.KUBERNETES, Map.of())).contains("kvctl member demote kv-canvass-4");
    }

    @Test
    void scalingUpNeedsNoChangeOfBootstrapState() {
        String text = Chart.manifests("five-nodes").toLowerCase(java.util.Locale.ROOT);
        assertThat(text).doesNotContain("initial-cluster", "initial_cluster", "cluster_state");
        Set<String> three = Manifests.of("three-nodes").environmentOf("x").keySet();
        assertThat(Manifests.of("three-nodes", Map.of("replicas", "5")).environmentOf("x").keySet()).isEqualTo(three);
    }

    /** Each initial voter waits for all the others in the list. */
    @Test
    void allPodsBootstrapFromTheSameVoterList() {
        assertThat(voters("three-nodes", Map.of())).hasSize(3);
        assertThat(voters("three-nodes", Map.of("replicas", "9"))).as("the others join").hasSize(3);
        assertThat(voters("three-nodes", Map.of("replicas", "1"))).hasSize(1);
        assertThat(voters("three-nodes", Map.of("replicas", "5", "bootstrapReplicas", "5"))).hasSize(5);
        assertThat(Manifests.of("three-nodes").nodePod().getInitContainers()).isEmpty();
    }

    private static List<String> voters(String set, Map<String, String> more) {
        return List.of(Manifests.of(set, more).settings().getData().getOrDefault("voters", "").split(","));
    }

    @ParameterizedTest
    @MethodSource("sets")
    void votersAreNotAutoscaled(String set) {
        assertThat(Chart.manifests(set)).doesNotContain("HorizontalPodAutoscaler", "ScaledObject", "VerticalPodAutoscaler");
        assertThat(voters("three-nodes", Map.of("replicas", "4"))).as("the list has only the initial voters").isEqualTo(voters("three-nodes", Map.of()));
    }

    @ParameterizedTest
    @MethodSource("sets")
    void theGracePeriodExceedsTheLongestShutdown(String set) {
        PodSpec pod = Manifests.of(set).nodePod();
        Lifecycle lifecycle = pod.getContainers().getFirst().getLifecycle();
        long preStop = lifecycle == null ? 0 : lifecycle.getPreStop().getSleep().getSeconds();
        assertThat(pod.getTerminationGracePeriodSeconds()).isGreaterThan(preStop + longestStopSeconds());
        assertThatThrownBy(() -> Manifests.of(set, Map.of("terminationGracePeriodSeconds", "15")))
                .hasMessageContaining("terminationGracePeriodSeconds").hasMessageContaining("got 15, want 45");
    }

    /**
     * Returns the longest time that a node needs to stop. It is the sum of the lame duck period, one election timeout for the
     * leadership transfer, and two shutdown timeouts: one to drain requests and one to close.
     */
    private static long longestStopSeconds() {
        String settings = Chart.text(Chart.repository().resolve("kv-service/src/main/resources/application.yaml"));
        String drain = settings.lines()
                .filter(line -> line.contains("timeout-per-shutdown-phase"))
                .map(line -> line.replaceAll("[^0-9]", ""))
                .findFirst()
                .orElseThrow();
        return 1 + 1 + Long.parseLong(drain) + 10;
    }

    @ParameterizedTest
    @MethodSource("sets")
    void probesCarryNoCredentials(String set) {
        Container node = Manifests.of(set).node();
        for (Probe probe : List.of(node.getStartupProbe(), node.getLivenessProbe(), node.getReadinessProbe())) {
            assertThat(probe.getHttpGet().getHttpHeaders()).isEmpty();
            assertThat(probe.getHttpGet().getPath()).isIn("/livez", "/readyz");
        }
        assertThat(Chart.manifests(set)).as("a kubelet has no certificate either").doesNotContain("client-auth: \"need\"");
        assertThatThrownBy(() -> Manifests.of(set, Map.of("tls.clientAuth", "need"))).hasMessageContaining("clientAuth");
    }

    @ParameterizedTest
    @MethodSource("sets")
    void theNodeOwnsItsDataAndTmpIsWritableAndExecutable(String set) {
        PodSpec pod = Manifests.of(set).nodePod();
        assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(pod.getSecurityContext().getRunAsGroup());
        assertThat(pod.getSecurityContext().getFsGroupChangePolicy()).isEqualTo("OnRootMismatch");
        assertThat(pod.getContainers().getFirst().getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
        assertThat(pod.getContainers().getFirst().getVolumeMounts())
                .filteredOn(mount -> mount.getMountPath().equals("/tmp"))
                .hasSize(1)
                .allMatch(mount -> mount.getReadOnly() == null);
        Volume tmp = pod.getVolumes().stream().filter(volume -> volume.getName().equals("tmp")).findFirst().orElseThrow();
        assertThat(tmp.getEmptyDir().getMedium()).as("memory may be mounted noexec, and counts against the limit").isNull();
    }

    /** The chart sets the memory limit. The image divides it among the heap, RocksDB and the JVM. */
    @ParameterizedTest
    @MethodSource("sets")
    void theHeapLeavesSpaceForNativeMemory(String set) {
        Container node = Manifests.of(set).node();
        Quantity limit = node.getResources().getLimits().get("memory");
        assertThat(limit).isNotNull().isEqualTo(node.getResources().getRequests().get("memory"));
        assertThat(node.getEnv()).as("no fixed -Xmx")
                .noneMatch(variable -> String.valueOf(variable.getValue()).contains("-Xmx"));
        assertThatThrownBy(() -> Manifests.of(set, Map.of("memory.heapPercent", "90"))).hasMessageContaining("heapPercent");
        Map<String, String> told = Manifests.of(set, Map.of("memory.heapPercent", "50", "memory.total", "80%")).environmentOf("x");
        assertThat(told).containsEntry("KV_MEMORY_TOTAL", "80%").containsEntry("JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=50");
    }

    /** With service links enabled, a Service named kv-peer would set KV_PEER_PORT to tcp://… in every pod of the namespace. */
    @Test
    void aServiceNamedKvPeerChangesNoSetting() {
        assertThat(Manifests.of("three-nodes").nodePod().getEnableServiceLinks()).isFalse();
    }

    /** A subPath mount is not updated when the Secret changes. */
    @ParameterizedTest
    @MethodSource("sets")
    void aRenewedCertificateReachesThePod(String set) {
        assertThat(Manifests.of(set).node().getVolumeMounts())
                .allMatch(mount -> mount.getSubPath() == null && mount.getSubPathExpr() == null);
        Map<String, Object> settings = Manifests.of(set).settingsFile();
        for (String name : settings.keySet()) {
            if (name.endsWith(".keystore.certificate")) {
                assertThat(settings).containsEntry(name.replace("keystore.certificate", "reload-on-update"), "true");
            }
        }
    }
}
