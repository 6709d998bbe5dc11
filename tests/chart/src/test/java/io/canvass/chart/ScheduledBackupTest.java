package io.canvass.chart;

import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The values for backups that the cluster makes itself. */
@Tag("full")
class ScheduledBackupTest {
    /** A new line in the settings would restart every pod. */
    @Test
    void withoutADestinationNoSettingIsPassed() {
        assertThat(Chart.manifests("backup")).doesNotContain("name: KV_BACKUP", "kv.backup");
    }

    @Test
    void zeroAndFalseReachTheNodes() {
        assertThat(Manifests.of("everything", Map.of("scheduledBackup.keep", "0", "scheduledBackup.s3.pathStyle", "false")).environmentOf("x"))
                .containsEntry("KV_BACKUP_KEEP", "0").containsEntry("KV_BACKUP_S3_PATHSTYLE", "false");
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "canvass-s3, login"})
    void aRoleAndAProxyNeedNoKeys(String secret, String login) {
        String s3 = "scheduledBackup.s3.";
        Manifests manifests = Manifests.of("everything", Map.of(s3 + "existingSecret", secret, s3 + "caKey", "",
                s3 + "roleArn", "role", s3 + "stsEndpoint", "https://sts.example.net",
                s3 + "proxy", "http://proxy:3128", s3 + "proxyCredentialsKey", login,
                s3 + "serverSideEncryption", "aws:kms"));
        assertThat(manifests.environmentOf("x"))
                .containsEntry("KV_BACKUP_S3_ROLEARN", "role")
                .containsEntry("KV_BACKUP_S3_WEBIDENTITYTOKENFILE", "/etc/canvass/s3-role/token")
                .containsEntry("KV_BACKUP_S3_PROXY", "http://proxy:3128")
                .containsEntry("KV_BACKUP_S3_SERVERSIDEENCRYPTION", "aws:kms")
                .doesNotContainKeys("KV_BACKUP_S3_CREDENTIALSFILE", "KV_BACKUP_S3_KMSKEYID");
        String nodes = manifests.nodes().toString();
        assertThat(nodes).contains("serviceAccountToken", "sts.amazonaws.com")
                .containsPattern("mountPath\\W+etc/canvass/s3-role");
        assertThat(nodes.contains("s3-credentials")).isEqualTo(!secret.isEmpty());
        assertThat(nodes.contains("/etc/canvass/s3/login")).isEqualTo(!login.isEmpty());
    }

    @Test
    void aMountedFolderNeedsNoStore() {
        Manifests manifests = Manifests.of("three-nodes", Map.of("scheduledBackup.destination", "/shared/kv",
                "extraVolumeMounts[0].name", "shared", "extraVolumeMounts[0].mountPath", "/shared"));
        assertThat(manifests.environmentOf("x")).containsEntry("KV_BACKUP_DESTINATION", "/shared/kv").doesNotContainKey("KV_BACKUP_S3_REGION");
        assertThat(manifests.preflightEnvironment(Map.of()).get("KVCTL_ABSENT_PATHS")).endsWith(",/shared");
    }

    @ParameterizedTest
    @CsvSource({"scheduledBackup.s3.endpoint, '', s3.endpoint is empty", "scheduledBackup.s3.existingSecret, '', s3.existingSecret is empty",
        "scheduledBackup.destination, /tmp/kv, not in extraVolumeMounts", "scheduledBackup.recipients[0], AGE-SECRET-KEY-1, recipients",
        "scheduledBackup.s3.roleArn, role, s3.stsEndpoint is empty",
        "config.kv.backup.keep-daily, 3, is set by scheduledBackup"})
    void valuesThatCannotWorkAreRefused(String value, String wrong, String words) {
        assertThatThrownBy(() -> Manifests.of("everything", Map.of(value, wrong))).hasMessageContaining(words);
    }
}
