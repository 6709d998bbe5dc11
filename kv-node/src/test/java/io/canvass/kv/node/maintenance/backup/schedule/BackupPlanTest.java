package io.canvass.kv.node.maintenance.backup.schedule;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class BackupPlanTest {
    static BackupPlan plan(Path dataDir, String... settings) {
        MapConfigurationPropertySource source = new MapConfigurationPropertySource(Map.of("kv.data-dir", dataDir.toString()));
        Stream.of(settings).map(setting -> setting.split("=", 2)).forEach(pair -> source.put("kv.backup." + pair[0], pair[1]));
        return BackupPlan.check(new Binder(source).bindOrCreate(KvProperties.PREFIX, KvProperties.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1s           | 2026-01-02T03:04:06Z
            366d         | 2027-01-03T03:04:05Z
            @daily       | 2026-01-03T00:00:00Z
            */15 * * * * | 2026-01-02T03:15:00Z
            30 2 * * 0   | 2026-01-04T02:30:00Z
            0 0 15 * MON | 2026-01-05T00:00:00Z
            0 0 * * */2  | 2026-01-03T00:00:00Z
            0 0 * * */4  | 2026-01-04T00:00:00Z
            0 0 31 2 MON | 2026-02-02T00:00:00Z
            0 0 29 2 *   | 2028-02-29T00:00:00Z
            """)
    void schedulesAreIntervalsOrCronInUtc(String schedule, Instant next) {
        assertThat(Schedule.parse(schedule).after(Instant.parse("2026-01-02T03:04:05Z"))).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            schedule=0s                           | from 1s to 366d
            schedule=367d                         | from 1s to 366d
            schedule=60                           | neither an interval
            schedule=0 0 0 * * *                  | five fields
            schedule=0 0 30 2 *                   | does not exist
            recipients=age1typo                   | not a public X25519 key
            recipients=AGE-SECRET-KEY-1TULIP      | not a public X25519 key
            destination=gs://bucket               | s3://bucket/prefix
            destination=s3:/bucket                | does not have the form
            destination=s3://id:TULIP@bucket      | does not have the form
            destination=s3://bucket/a/../b        | its prefix
            destination=bucket/prefix             | that is a folder
            s3.endpoint=                          | the store's URL
            s3.endpoint=localhost:9000            | the store's URL
            s3.endpoint=http://id:TULIP@localhost | without credentials
            s3.region=eu west                     | name of a region
            s3.credentials-file=                  | none are searched for
            s3.credentials-file=DIR/none          | no such file
            s3.credentials-file=DIR/empty         | no AWS_ACCESS_KEY_ID
            s3.credentials-file=DIR/twice         | more than one
            s3.ca-file=DIR/empty                  | no valid certificate
            s3.proxy=proxy:3128                   | http://HOST:PORT
            s3.proxy=http://localhost             | http://HOST:PORT
            s3.proxy=http://id:TULIP@localhost:1  | proxy-credentials-file
            s3.proxy-credentials-file=DIR/keys    | USER:PASSWORD
            s3.server-side-encryption=aes256      | AES256
            s3.kms-key-id=alias/backups           | aws:kms
            """)
    void aWrongSettingIsNamedWithoutItsSecret(String setting, String reason, @TempDir Path folder) throws IOException {
        String keys = "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=TULIP\n";
        Path credentials = Files.writeString(folder.resolve("keys"), keys);
        Files.writeString(folder.resolve("twice"), keys + keys);
        Files.createFile(folder.resolve("empty"));
        assertThatThrownBy(() -> plan(folder, "destination=s3://bucket", "s3.endpoint=http://localhost", "s3.credentials-file=" + credentials,
                        "s3.proxy=http://localhost:1", setting.replace("DIR", folder.toString())))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("kv.backup." + setting.substring(0, setting.indexOf('=')))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("TULIP");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s3.role-arn=                         | the name of a role
            s3.credentials-file=DIR/token        | either keys or a role
            s3.sts-endpoint=                     | the token service's URL
            s3.sts-endpoint=http://localhost/sts | a path
            s3.web-identity-token-file=          | none is searched for
            s3.web-identity-token-file=DIR/none  | no such file
            s3.web-identity-token-file=DIR/twice | one token
            """)
    void aRoleNeedsItsThreeSettingsAndNoKeys(String setting, String reason, @TempDir Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "TULIP");
        Files.writeString(folder.resolve("twice"), "TULIP\nTULIP");
        assertThatThrownBy(() -> plan(folder, "destination=s3://bucket", "s3.endpoint=http://localhost",
                        "s3.role-arn=role", "s3.sts-endpoint=http://localhost", "s3.web-identity-token-file=" + token,
                        setting.replace("DIR", folder.toString())))
                .hasMessageStartingWith("kv.backup." + setting.substring(0, setting.indexOf('=')))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("TULIP");
    }

    @ParameterizedTest
    @CsvSource({"/tmp, true", "/var/tmp/backups, true", "/srv/../dev/shm/backups, true", "/run/backups, true",
        "/tmpfiles, false", "/srv/tmp/backups, false", "/run/media/disk/backups, false"})
    void aTemporaryFolderCausesAWarning(String folder, boolean temporary) {
        assertThat(plan(Path.of("/data"), "destination=" + folder).warning().isPresent()).isEqualTo(temporary);
    }

    @Test
    void theFolderMustBeOutsideTheDataDirectory() {
        assertThatThrownBy(() -> plan(Path.of("data"), "destination=./data/backups")).hasMessageContaining("inside kv.data-dir");
    }

    @Test
    void aHundredRecipientsAreAllowed() {
        String key = Age.newKey().recipient();
        String hundred = "recipients=" + key + (", " + key).repeat(99);
        assertThat(plan(Path.of("data"), hundred).settings().recipients()).hasSize(100);
        assertThatThrownBy(() -> plan(Path.of("data"), hundred + "," + key)).hasMessageContaining("at most 100");
    }
}
