package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Tag("full")
class S3DestinationTest {
    @TempDir
    private static Path folder;

    private static SeaweedFs store;

    @BeforeAll
    static void start() throws IOException {
        store = new SeaweedFs(folder);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(store).ifPresent(SeaweedFs::close);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, S3Upload.PART_BYTES, S3Upload.PART_BYTES + 1, 2 * S3Upload.PART_BYTES})
    void aFileAppearsOnlyWhenItIsComplete(int size) throws IOException {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        try (Destination s3 = store.destination("grün & 100%+/" + size)) {
            s3.write("canvass-a", size, out -> {
                out.write(bytes);
                assertThat(s3.list("canvass-", 10)).isEmpty();
            });
            assertThat(s3.list("canvass-", 10)).isEqualTo(Map.of("canvass-a", (long) size));
            try (InputStream in = s3.read("canvass-a")) {
                assertThat(Arrays.mismatch(in.readAllBytes(), bytes)).isNegative();
            }
            s3.delete("canvass-a");
            assertThat(s3.list("canvass-", 10)).isEmpty();
        }
    }

    @Test
    void aFailedUploadLeavesNothing() throws IOException {
        try (Destination s3 = store.destination("failed")) {
            assertThatThrownBy(() -> s3.write("canvass-a", 1 << 30, out -> {
                out.write(new byte[S3Upload.PART_BYTES + 1]);
                assertThat(SeaweedFs.unfinished(s3)).containsExactly("canvass-a");
                throw new IOException("injected");
            })).hasMessage("injected");
            assertThat(s3.list("canvass-", 10)).isEmpty();
            assertThat(SeaweedFs.unfinished(s3)).isEmpty();
        }
    }

    @Test
    void theLongestPrefixWorks() throws IOException {
        String prefix = ("p".repeat(99) + "/").repeat(7) + "p".repeat(100);
        String name = "canvass-20260102T030405Z-r" + Long.MAX_VALUE + "-000000000007-" + "n".repeat(63) + ".snapshot.age.sha256";
        try (Destination s3 = store.destination(prefix)) {
            s3.write(name, 1, out -> out.write(1));
            assertThat(s3.list("canvass-", 10)).containsOnlyKeys(name);
        }
        assertThatThrownBy(() -> store.destination(prefix + "p")).hasMessageContaining("more than 800 bytes");
    }

    @Test
    void failuresNameTheirCause() throws IOException {
        String plain = store.settings().endpoint();
        Path wrong = Files.writeString(folder.resolve("wrong"), "AWS_ACCESS_KEY_ID=canvass\nAWS_SECRET_ACCESS_KEY=tulip");
        assertThatThrownBy(() -> list(plain, "backups", wrong, "")).hasMessageContaining("403: SignatureDoesNotMatch");
        assertThatThrownBy(() -> list(plain, "missing", store.credentials(), "")).hasMessageContaining("404: NoSuchBucket");
        String secure = "https://localhost:" + store.tlsPort();
        String ca = store.caFile().toString();
        list(secure, "backups", store.credentials(), ca);
        assertThatThrownBy(() -> list(secure, "backups", store.credentials(), "")).hasMessageContaining("certification path");
        assertThatThrownBy(() -> list(secure.replace("localhost", "127.0.0.1"), "backups", store.credentials(), ca))
                .hasMessageContaining("subject alternative name");
    }

    private static void list(String endpoint, String bucket, Path credentials, String ca) throws IOException {
        S3Access access = S3Settings.access("endpoint=" + endpoint, "credentials-file=" + credentials, "ca-file=" + ca);
        try (Destination s3 = new S3Destination(new S3Address(bucket, ""), access)) {
            s3.list("canvass-", 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aBackupPassesAProxyWithAPassword(String scheme) throws IOException {
        String endpoint = scheme.equals("http") ? store.settings().endpoint() : "https://localhost:" + store.tlsPort();
        byte[] bytes = new byte[S3Upload.PART_BYTES + 1];
        new Random(1).nextBytes(bytes);
        try (ForwardProxy proxy = new ForwardProxy(folder.resolve("proxy-" + scheme))) {
            S3Address address = new S3Address(SeaweedFs.BUCKET, "proxy-" + scheme + "/");
            S3Access access = S3Settings.access("endpoint=" + endpoint, "credentials-file=" + store.credentials(),
                    "ca-file=" + store.caFile(), "proxy=" + proxy.url(),
                    "proxy-credentials-file=" + proxy.credentials());
            try (Destination s3 = new S3Destination(address, access)) {
                s3.write("canvass-a", bytes.length, out -> out.write(bytes));
                assertThat(s3.list("canvass-", 10)).containsOnlyKeys("canvass-a");
                try (InputStream in = s3.read("canvass-a")) {
                    assertThat(Arrays.mismatch(in.readAllBytes(), bytes)).isNegative();
                }
                s3.delete("canvass-a");
            }
            assertThat(proxy.log()).contains(scheme.equals("http") ? "PUT " + endpoint : "CONNECT localhost");

            Files.writeString(proxy.credentials(), "canvass:rose");
            try (Destination s3 = new S3Destination(address, access)) {
                assertThatThrownBy(() -> s3.list("canvass-", 1))
                        .hasMessageContaining("the proxy " + proxy.url())
                        .hasMessageMatching(".*\\b40[17]\\b.*")
                        .hasMessageNotContaining("rose");
            }
        }
    }

    @Test
    void aLockedBucketKeepsWhatIsDeletedAndThatIsNoticed() throws IOException {
        try (S3Connection admin = store.connect();
                Destination locked = new S3Destination(new S3Address("locked", ""), new S3Access(store.settings(), ""));
                Destination plain = store.destination("plain")) {
            admin.client().createBucket(request -> request.bucket("locked").objectLockEnabledForBucket(true));
            admin.client().putObjectLockConfiguration(request -> request.bucket("locked").objectLockConfiguration(
                    lock -> lock.objectLockEnabled("Enabled")
                            .rule(rule -> rule.defaultRetention(time -> time.mode("COMPLIANCE").days(1)))));
            for (Destination s3 : List.of(locked, plain)) {
                s3.write("canvass-a", 1, out -> out.write(1));
                assertThat(s3.list("canvass-", 10)).containsOnlyKeys("canvass-a");
                s3.delete("canvass-a");
                assertThat(s3.list("canvass-", 10)).isEmpty();
            }
            assertThat(locked.hasKeptDeletedFile()).isTrue();
            assertThat(plain.hasKeptDeletedFile()).isFalse();
            assertThat(admin.client().listObjectVersions(request -> request.bucket("locked")).versions()).hasSize(1);
        }
    }
}
