package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.canvass.kv.tools.Kvctl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What reaches a mock store and a mock token service, and what their faults cause. */
@Timeout(120)
class S3RequestsTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/backups";
    private static final String SESSION = "x-amz-security-token";
    private static final String ENCRYPTION = "x-amz-server-side-encryption";

    private record Request(String method, Headers headers) {
        String header(String name) {
            return Objects.requireNonNullElse(headers.getFirst(name), "");
        }
    }

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<String> tokenRequests = new CopyOnWriteArrayList<>();
    private final byte[] object = new byte[100_000];
    private volatile HttpHandler store = S3RequestsTest::accept;
    private volatile Duration sessionTime = Duration.ofHours(1);

    @TempDir
    private Path folder;

    private HttpServer server;
    private HttpServer sts;
    private String url;
    private String stsUrl;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(object);
        Files.writeString(folder.resolve("keys"), keys("first"));
        Files.writeString(folder.resolve("token"), "first\n");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.add(new Request(exchange.getRequestMethod(), exchange.getRequestHeaders()));
            store.handle(exchange);
        });
        sts = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::grantRole);
        sts.start();
        stsUrl = "http://127.0.0.1:" + sts.getAddress().getPort();
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        sts.stop(0);
    }

    private static String keys(String session) {
        return "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret\nAWS_SESSION_TOKEN=" + session;
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static void accept(HttpExchange exchange) throws IOException {
        send(exchange, 200, "<Result><UploadId>upload</UploadId></Result>");
    }

    /** The session's token names the web identity token. */
    private void grantRole(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        tokenRequests.add(form);
        String token = form.replaceFirst(".*WebIdentityToken=(\\w+).*", "$1");
        if (token.equals("expired")) {
            send(exchange, 400, "<ErrorResponse><Error><Code>InvalidIdentityToken</Code></Error></ErrorResponse>");
            return;
        }
        send(exchange, 200, "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
                + "<AccessKeyId>role</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>for-" + token
                + "</SessionToken><Expiration>" + Instant.now().plus(sessionTime) + "</Expiration></Credentials>"
                + "<AssumedRoleUser><Arn>" + ROLE + "</Arn></AssumedRoleUser>"
                + "</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>");
    }

    private S3Access withKeys(String... more) {
        return S3Settings.access(Stream.concat(
                Stream.of("endpoint=" + url, "credentials-file=" + folder.resolve("keys")), Stream.of(more))
                .toArray(String[]::new));
    }

    private List<String> role() {
        return List.of("endpoint=" + url, "role-arn=" + ROLE, "web-identity-token-file=" + folder.resolve("token"),
                "sts-endpoint=" + stsUrl);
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
    void kvctlAssumesARoleThroughAProxy() throws IOException {
        try (ForwardProxy proxy = new ForwardProxy(folder.resolve("proxy"))) {
            Stream<String> options = Stream.concat(role().stream(),
                    Stream.of("proxy=" + proxy.url() + "/", "proxy-credentials-file=" + proxy.credentials()));
            StringWriter text = new StringWriter();
            int status = Kvctl.run(new PrintWriter(text, true), new PrintWriter(text, true), Stream.concat(
                    Stream.of("snapshot", "list", "s3://backups"), options.map(option -> "--s3-" + option))
                    .toArray(String[]::new));
            assertThat(status).as("%s", text).isZero();
            assertThat(proxy.log()).contains("POST " + stsUrl, "GET " + url + "/backups");
        }
        assertThat(requests).map(request -> request.header(SESSION)).containsExactly("for-first");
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
