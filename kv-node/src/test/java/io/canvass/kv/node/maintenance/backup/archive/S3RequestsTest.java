package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpExchange;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What reaches a mock store and a mock token service, and what their faults cause. */
@Timeout(120)
class S3RequestsTest extends S3Mocks {
    private static final String ENCRYPTION = "x-amz-server-side-encryption";

    private final byte[] object = new byte[100_000];

    @BeforeEach
    void fillObject() {
        new Random(1).nextBytes(object);
    }

    private S3Access withKeys(String... more) {
        return S3Settings.access(Stream.concat(
                Stream.of("endpoint=" + url, "credentials-file=" + folder.resolve("keys")), Stream.of(more))
                .toArray(String[]::new));
    }

    private S3Access withRole() {
        return S3Settings.access(role().toArray(String[]::new));
    }

    private static Destination open(S3Access access) {
        return new S3Destination(new S3Address("backups", ""), access);
    }

    @Test
    void aRoleIsAssumedOnceForASession() throws IOException {
        try (Destination s3 = open(withRole())) {
            s3.list("canvass-", 1);
            s3.write("canvass-a", 1, out -> out.write(1));
        }
        assertThat(tokenRequests).singleElement().asString()
                .contains("Action=AssumeRoleWithWebIdentity", "role%2Fbackups", "RoleSessionName=canvass");
        assertThat(requests).hasSize(2).allSatisfy(request -> {
            assertThat(request.header(SESSION)).isEqualTo("for-first");
            assertThat(request.header("Authorization")).contains("Credential=role/");
        });
    }

    @Test
    void aSessionThatEndsIsRenewedWithTheNewToken() throws IOException {
        sessionTime = Duration.ofSeconds(30);
        try (Destination s3 = open(withRole())) {
            s3.list("canvass-", 1);
            Files.writeString(folder.resolve("token"), "second");
            s3.list("canvass-", 1);
        }
        assertThat(requests).map(request -> request.header(SESSION)).containsExactly("for-first", "for-second");
    }

    @Test
    void aRefusedRoleNamesTheTokenServiceAndNotTheToken() throws IOException {
        Files.writeString(folder.resolve("token"), "expired");
        try (Destination s3 = open(withRole())) {
            assertThatThrownBy(() -> s3.list("canvass-", 1))
                    .hasMessageContainingAll(ROLE, "The token service at " + stsUrl, "400: InvalidIdentityToken")
                    .hasMessageNotContaining("expired");
        }
        assertThat(requests).isEmpty();
    }

    @Test
    void renewedKeysAreUsedWithinABackup() throws IOException {
        try (Destination s3 = open(withKeys())) {
            for (String content : List.of(keys("first"), "", keys("second"))) {
                Files.writeString(folder.resolve("keys"), content);
                s3.list("canvass-", 1);
            }
        }
        assertThat(requests).map(request -> request.header(SESSION)).containsExactly("first", "first", "second");
    }

    @Test
    void onlyTheRequestsThatCreateAnObjectNameItsEncryption() throws IOException {
        try (Destination s3 = open(withKeys("server-side-encryption=aws:kms", "kms-key-id=alias/backups"))) {
            s3.write("canvass-small", 1, out -> out.write(1));
            s3.write("canvass-parts", 1, out -> out.write(new byte[2]));
        }
        try (Destination s3 = open(withKeys())) {
            s3.write("canvass-plain", 1, out -> out.write(1));
        }
        assertThat(requests)
                .map(request -> request.method() + " " + request.header(ENCRYPTION) + " "
                        + request.header(ENCRYPTION + "-aws-kms-key-id"))
                .map(String::strip)
                .containsExactly(
                        "PUT aws:kms alias/backups", "POST aws:kms alias/backups", "PUT", "PUT", "POST", "PUT");
    }

    @Test
    void aRedirectNamesTheRegion() {
        store = exchange -> {
            exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-1");
            send(exchange, 301, "<Error><Code>PermanentRedirect</Code></Error>");
        };
        try (Destination s3 = open(withKeys())) {
            assertThatThrownBy(() -> s3.list("canvass-", 1))
                    .hasMessageContainingAll("301", "region eu-west-1");
        }
    }

    /** Announces the object from this byte on, and closes the connection after at most {@code count} bytes. */
    private void sendPart(HttpExchange exchange, int from, int count) throws IOException {
        exchange.getResponseHeaders().add("ETag", "\"one\"");
        exchange.sendResponseHeaders(from == 0 ? 200 : 206, object.length - from);
        exchange.getResponseBody().write(object, from, Math.min(count, object.length - from));
        exchange.getResponseBody().flush();
        // If bytes are missing, this throws, and the server closes the connection.
        exchange.getResponseBody().close();
    }

    private int wantedByte() {
        return Integer.parseInt("0" + requests.getLast().header("Range").replaceAll("\\D", ""));
    }

    private byte[] download() throws IOException {
        try (S3Connection connection = new S3Connection(withKeys());
                InputStream in = new S3Download(connection, "backups", "canvass-a", Duration.ZERO)) {
            return in.readAllBytes();
        }
    }

    @Test
    void aDownloadContinuesAsOftenAsItAdvances() throws IOException {
        store = exchange -> sendPart(exchange, wantedByte(), 10_000);
        try (Destination s3 = open(withKeys()); InputStream in = s3.read("canvass-a")) {
            assertThat(in.readAllBytes()).isEqualTo(object);
        }
        assertThat(requests).hasSize(10);
        assertThat(requests.getLast().header("If-Match")).isEqualTo("\"one\"");
    }

    @Test
    void aStoreMayIgnoreTheRange() throws IOException {
        store = exchange -> sendPart(exchange, 0, requests.size() * 40_000);
        assertThat(download()).isEqualTo(object);
    }

    @Test
    void aDownloadThatDoesNotAdvanceEnds() {
        store = exchange -> sendPart(exchange, wantedByte(), requests.size() == 1 ? 7 : 0);
        assertThatThrownBy(this::download).hasMessageContaining("canvass-a broke after 7 bytes");
        assertThat(requests).hasSize(1 + S3Download.MAX_RESUMES);
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 412})
    void aDownloadEndsIfItsObjectWasDeletedOrReplaced(int status) {
        store = exchange -> {
            if (requests.size() == 1) {
                sendPart(exchange, 0, 7);
            } else {
                send(exchange, status, "<Error/>");
            }
        };
        assertThatThrownBy(this::download).hasMessageContaining("status " + status);
        assertThat(requests).hasSize(2);
    }
}
