package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Gives each test a mock store and a mock token service, which record their requests. */
public abstract class S3Mocks {
    protected static final String ROLE = "arn:aws:iam::123456789012:role/backups";
    protected static final String SESSION = "x-amz-security-token";

    protected record Request(String method, Headers headers) {
        public String header(String name) {
            return Objects.requireNonNullElse(headers.getFirst(name), "");
        }
    }

    protected final List<Request> requests = new CopyOnWriteArrayList<>();
    protected final List<String> tokenRequests = new CopyOnWriteArrayList<>();
    protected volatile HttpHandler store = S3Mocks::accept;
    protected volatile Duration sessionTime = Duration.ofHours(1);

    @TempDir
    protected Path folder;

    private HttpServer server;
    private HttpServer sts;
    protected String url;
    protected String stsUrl;

    @BeforeEach
    void start() throws IOException {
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

    protected static String keys(String session) {
        return "AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret\nAWS_SESSION_TOKEN=" + session;
    }

    protected static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    protected static void accept(HttpExchange exchange) throws IOException {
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

    protected List<String> role() {
        return List.of("endpoint=" + url, "role-arn=" + ROLE, "web-identity-token-file=" + folder.resolve("token"),
                "sts-endpoint=" + stsUrl);
    }
}
