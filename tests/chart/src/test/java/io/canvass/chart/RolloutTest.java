package io.canvass.chart;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Values for one rollout, corrections, and the guards of the number of replicas. */
@Tag("full")
class RolloutTest {
    private static final String SET = "three-nodes";
    private static final Manifests OLD = Manifests.of(SET);

    /** @param values as for {@code --set}, where {@code change=X} changes the pods */
    private static Map<String, String> values(String values) {
        Map<String, String> parsed = new HashMap<>();
        for (String value : values.isEmpty() ? List.<String>of() : List.of(values.split(" "))) {
            int equals = value.indexOf('=');
            parsed.put(value.substring(0, equals).replace("change", "podAnnotations.change"), value.substring(equals + 1));
        }
        return parsed;
    }

    /** @param pods a word for each pod: "old" has the default values, "new" the installed ones, and "down" is not ready */
    private Manifests upgrade(Manifests installed, String pods, String values) {
        List<String> words = List.of(pods.split(" "));
        StatefulSet nodes = new StatefulSetBuilder(installed.nodes()).withNewStatus()
                .withReadyReplicas((int) words.stream().filter(word -> !word.equals("down")).count())
                .withUpdatedReplicas((int) words.stream().filter(word -> !word.equals("old")).count())
                .withCurrentRevision("a").withUpdateRevision("b").endStatus().build();
        Map<String, Object> found = new HashMap<>(Map.of("StatefulSet/" + Chart.NAME, nodes, "StatefulSet/", Map.of("items", List.of(nodes)),
                "ConfigMap/" + Chart.NAME, installed.settings()));
        found.put("Secret/" + Chart.NAME + "-peers", Map.of("kind", "Secret"));
        for (int i = 0; i < words.size(); i++) {
            found.put("Pod/" + Chart.NAME + "-" + i, Map.of(
                    "metadata", (words.get(i).equals("old") ? OLD : installed).nodes().getSpec().getTemplate().getMetadata(),
                    "status", Map.of("conditions", List.of(Map.of("type", "Ready", "status", words.get(i).equals("down") ? "False" : "True")))));
        }
        return Manifests.decode(Chart.manifests(SET, Chart.KUBERNETES, values(values), new ObjectMapper().valueToTree(found).toString()));
    }

    private static String strategy(Manifests manifests) {
        var strategy = manifests.nodes().getSpec().getUpdateStrategy();
        return strategy.getRollingUpdate() == null ? strategy.getType() : "from " + strategy.getRollingUpdate().getPartition();
    }

    private static String hook(HasMetadata resource) {
        return resource.getMetadata().getAnnotations().getOrDefault("helm.sh/hook", "");
    }

    private static int weight(HasMetadata resource) {
        return Integer.parseInt(resource.getMetadata().getAnnotations().get("helm.sh/hook-weight"));
    }

    @ParameterizedTest
    @CsvSource({"canary, from 2, 2", "onDelete, OnDelete, 3"})
    void aValueForOneRolloutEndsWithTheNextUpgrade(String key, String held, String partition) {
        String once = "change=a once." + key + "=1700000000";
        Manifests first = upgrade(OLD, "new new new", once);
        assertThat(strategy(first)).isEqualTo(held);
        assertThat(first.preflightEnvironment(Map.of())).containsEntry("KVCTL_PARTITION", partition);
        Manifests second = upgrade(first, "old old new", once);
        assertThat(strategy(second)).isEqualTo("from 0");
        assertThat(strategy(upgrade(second, "new new new", once + " change=b"))).isEqualTo("from 0");
        assertThat(strategy(upgrade(first, "old old new", once + "1 change=b"))).isEqualTo(held);
    }

    @ParameterizedTest
    @CsvSource({"updateStrategy.partition=2, from 2", "updateStrategy.type=OnDelete, OnDelete"})
    void aForgottenValueIsRefusedButNotAStandingChoiceOrACorrection(String value, String held) {
        Manifests installed = Manifests.of(SET, values(value + " change=a"));
        assertThatThrownBy(() -> upgrade(installed, "old old new", value + " change=b"))
                .hasMessageContaining(value + " still holds back the previous change");
        assertThat(List.of(
                        upgrade(installed, "old old new", value + " change=b updateStrategy.permanent=true"),
                        upgrade(installed, "new new new", value + " change=b"),
                        upgrade(installed, "old old down", value + " change=b"),
                        upgrade(installed, "old old new", value),
                        upgrade(installed, "old old new", value + " change=a replicas=5")))
                .extracting(RolloutTest::strategy).containsOnly(held);
        Manifests maintenance = upgrade(installed, "old old new", value + " change=a maintenance.enabled=true");
        assertThat(strategy(upgrade(maintenance, "old old old", value + " change=a"))).isEqualTo(held);
    }

    @ParameterizedTest
    @CsvSource({"old down new, '', true", "down new new, change=b, true", "new new new, '', false", "old old down, '', false",
        "old down old, '', false", "down down down, '', false", "old down new, maintenance.enabled=true, false"})
    void anUpgradeCreatesARoleOnlyIfABrokenPodMustGoFirst(String pods, String values, boolean needed) {
        Manifests upgrade = upgrade(Manifests.of(SET, values("change=a")), pods, values);
        assertThat(List.of(hook(upgrade.one(Role.class)), hook(upgrade.one(RoleBinding.class))))
                .containsOnly(needed ? "pre-upgrade,pre-rollback" : "pre-rollback");
        assertThat(weight(upgrade.one(RoleBinding.class))).isLessThan(weight(upgrade.preflight()));
    }

    @Test
    void thePreflightHasTheNewPodTemplateAndRightsOnlyToItsRelease() throws JsonProcessingException {
        Manifests manifests = Manifests.of("everything");
        String template = manifests.preflight().getSpec().getTemplate().getMetadata().getAnnotations().get("canvass.io/template");
        assertThat(new ObjectMapper().readValue(template, PodTemplateSpec.class)).isEqualTo(manifests.nodes().getSpec().getTemplate());
        assertThat(manifests.one(Role.class).getRules())
                .allSatisfy(rule -> assertThat(rule.getResourceNames()).isNotEmpty().allMatch(name -> name.startsWith(Chart.NAME)));
        Manifests without = upgrade(OLD, "old old old", "preflight.repair=false");
        assertThat(without.every(Role.class)).isEmpty();
        assertThat(without.every(ServiceAccount.class)).hasSize(1);
        assertThat(without.preflightEnvironment(Map.of())).doesNotContainKey("KVCTL_REPAIR");
    }

    @Test
    void fewerReplicasAreCheckedEvenIfThePreflightWasLeftOff() {
        assertThat(hook(upgrade(OLD, "new new new", "preflight.enabled=false").preflight())).isEqualTo("pre-rollback");
        assertThat(hook(upgrade(OLD, "new new new", "preflight.enabled=false replicas=1").preflight())).contains("pre-upgrade");
    }

    @Test
    void thePolicysNumberIsWrittenOnlyAfterThePreflight() {
        Manifests manifests = Manifests.of("five-nodes");
        ConfigMap checked = manifests.every(ConfigMap.class).stream()
                .filter(map -> map.getMetadata().getLabels().containsKey("canvass.io/checked-replicas")).findFirst().orElseThrow();
        assertThat(checked.getData()).isEqualTo(Map.of("statefulSet", Chart.NAME, "replicas", "5"));
        assertThat(hook(checked)).isEqualTo(hook(manifests.preflight()));
        assertThat(weight(checked)).isGreaterThan(weight(manifests.preflight()));
        assertThat(Chart.text(Chart.source().resolve("files/replicas-policy.yaml")))
                .contains("canvass.io/checked-replicas", "params.data.statefulSet", "params.data.replicas");
    }
}
