package io.canvass.chart;

import java.util.Map;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Maintenance mode and backups. */
@Tag("full")
class MaintenanceTest {
    private static final Map<String, String> ON = Map.of("maintenance.enabled", "true");

    @Test
    void maintenanceModeAffectsOnlyDeletedPods() {
        Manifests manifests = Manifests.of("three-nodes", ON);
        assertThat(manifests.nodes().getSpec().getUpdateStrategy().getType()).isEqualTo("OnDelete");
        assertThat(manifests.nodes().getSpec().getUpdateStrategy().getRollingUpdate()).isNull();
        Container node = manifests.node();
        assertThat(node.getCommand()).containsExactly("sleep", "infinity");
        assertThat(node.getLivenessProbe()).as("no probe restarts the pod during maintenance").isNull();
        assertThat(node.getStartupProbe()).isNull();
        assertThat(node.getReadinessProbe().getHttpGet().getPath()).as("no client is sent to it").isEqualTo("/readyz");
        assertThat(manifests.nodeLabels()).containsEntry("canvass.io/maintenance", "true");
        assertThat(manifests.preflightEnvironment(Map.of())).as("still checked, but no pod restarts").containsEntry("KVCTL_PARTITION", "3");
    }

    /** kvctl needs the node's ID, voters and data. */
    @Test
    void aMaintenancePodKeepsItsVolumeAndEnvironment() {
        Manifests usual = Manifests.of("three-nodes");
        Manifests manifests = Manifests.of("three-nodes", ON);
        assertThat(manifests.node().getVolumeMounts()).isEqualTo(usual.node().getVolumeMounts());
        assertThat(manifests.node().getEnv()).isEqualTo(usual.node().getEnv());
        assertThat(manifests.nodes().getSpec().getVolumeClaimTemplates()).isEqualTo(usual.nodes().getSpec().getVolumeClaimTemplates());
    }

    @Test
    void backupsAreSavedVerifiedAndPruned() {
        CronJob job = Manifests.of("backup").one(CronJob.class);
        assertThat(job.getSpec().getSchedule()).isEqualTo("30 */6 * * *");
        assertThat(job.getSpec().getConcurrencyPolicy()).isEqualTo("Forbid");
        PodSpec pod = job.getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
        assertThat(String.join("\n", pod.getContainers().getFirst().getCommand()))
                .contains("kvctl snapshot save", "kvctl snapshot verify", "tail -n +29")
                .contains("--url=https://kv-canvass.stores.svc.cluster.local:8080");
        assertThat(pod.getVolumes()).anyMatch(volume ->
                volume.getPersistentVolumeClaim() != null && volume.getPersistentVolumeClaim().getClaimName().equals("canvass-backups"));
        assertThat(Manifests.of("backup").every(PersistentVolumeClaim.class)).isEmpty();
        PersistentVolumeClaim own = Manifests.of("everything").one(PersistentVolumeClaim.class);
        assertThat(own.getMetadata().getAnnotations()).as("helm uninstall leaves backups").containsEntry("helm.sh/resource-policy", "keep");
    }

    /** Many storage classes bind a claim at its first use, and Helm runs hooks only after it has waited. */
    @Test
    void anOrdinaryJobMountsTheBackupClaimAtOnce() {
        Job job = claimJob(Map.of());
        assertThat(job.getMetadata().getAnnotations()).isEmpty();
        assertThat(job.getSpec().getTemplate().getSpec().getVolumes().getFirst().getPersistentVolumeClaim().getClaimName())
                .isEqualTo(Manifests.of("everything").one(PersistentVolumeClaim.class).getMetadata().getName());
        assertThat(claimJob(Map.of("image.tag", "2.0.0")).getMetadata().getName()).as("a Job's pod is immutable")
                .isNotEqualTo(job.getMetadata().getName());
        assertThat(claimJob(Map.of("fullnameOverride", "n".repeat(45))).getMetadata().getName()).hasSizeLessThanOrEqualTo(63);
    }

    private static Job claimJob(Map<String, String> more) {
        return Manifests.of("everything", more).every(Job.class).stream()
                .filter(job -> job.getMetadata().getName().contains("-backup-")).findFirst().orElseThrow();
    }
}
