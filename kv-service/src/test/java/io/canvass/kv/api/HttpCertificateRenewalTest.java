package io.canvass.kv.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;

import javax.net.ssl.SSLSocket;

import io.canvass.raft.transport.TestAuthority;
import io.canvass.raft.transport.TestAuthority.Issued;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Replaces the HTTP certificate while clients are connected. {@code GuaranteesIT} covers the peer port. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class HttpCertificateRenewalTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final String NOT_TAKEN = "The bundle http was changed, but ";
    private static final String GOES_ON = "The previous certificate stays in use";

    private final TestAuthority authority = new TestAuthority("ours");
    private final Issued first = authority.issue("localhost");
    private final Issued second = authority.issue("localhost");
    private HttpCertificates files;
    private TestServer server;
    private Wire http;

    @BeforeEach
    void begin(@TempDir Path folder) throws IOException {
        files = new HttpCertificates(folder, authority, first);
        server = TestServer.start(TestServer.SMALL, files.settings());
        http = new Wire(server.port(), HttpCertificates.sockets(authority));
    }

    @AfterEach
    void end() {
        server.stop();
    }

    /** The certificate that a new connection receives. */
    private X509Certificate shown() throws IOException {
        try (SSLSocket socket = (SSLSocket) http.connect()) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static void ask(Socket socket, String target) throws IOException {
        socket.getOutputStream()
                .write(("GET " + target + " HTTP/1.1\r\nHost: t\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private static void awaitLine(BufferedReader in, String words) throws IOException {
        String line = in.readLine();
        while (line != null && !line.contains(words)) {
            line = in.readLine();
        }
        assertThat(line).contains(words);
    }

    @Test
    void newConnectionsGetTheNewCertificateAndOpenStreamsContinue(CapturedOutput output)
            throws Exception {
        try (Socket kept = http.connect(); Socket watching = http.connect()) {
            InputStream answers = kept.getInputStream();
            ask(kept, "/livez");
            assertThat(Wire.Reply.read(answers, "GET").status()).isEqualTo(200);
            ask(watching, "/v1/watch?prefix=");
            BufferedReader events =
                    new BufferedReader(new InputStreamReader(watching.getInputStream(), StandardCharsets.UTF_8));
            // The stream is open, so it will report the following writes.
            assertThat(events.readLine()).contains(" 200 ");
            assertThat(http.put("/v1/kv/before", "x").status()).isEqualTo(201);
            awaitLine(events, "\"before\"");
            assertThat(shown()).isEqualTo(first.certificate());

            files.write(second);
            await().atMost(PATIENCE).until(() -> shown().equals(second.certificate()));
            await().atMost(PATIENCE).until(() -> output.getAll().contains("use the reloaded certificate of bundle http"));

            ask(kept, "/livez");
            assertThat(Wire.Reply.read(answers, "GET").status()).isEqualTo(200);
            assertThat(http.put("/v1/kv/after", "x").status()).isEqualTo(201);
            awaitLine(events, "\"after\"");
        }
    }

    @Test
    void anInvalidFileIsLoggedAndIgnoredUntilItIsFixed(CapturedOutput output) throws Exception {
        files.writeBrokenCertificate();
        await().atMost(PATIENCE).until(() -> output.getAll().contains(NOT_TAKEN));
        assertThat(output).contains("it cannot be read").contains(GOES_ON);
        assertThat(shown()).isEqualTo(first.certificate());
        assertThat(http.get("/livez").status()).isEqualTo(200);

        files.write(second);
        await().atMost(PATIENCE).until(() -> shown().equals(second.certificate()));
    }

    /** Every client would reject an expired certificate. */
    @Test
    void anExpiredCertificateDoesNotReplaceAValidOne(CapturedOutput output) throws Exception {
        files.write(authority.issue(Duration.ofHours(-1), "localhost"));
        await().atMost(PATIENCE).until(() -> output.getAll().contains(NOT_TAKEN + "its certificate (CN=node) expired at "));
        assertThat(output).contains("; the one in use is valid until ").contains(GOES_ON);
        assertThat(shown()).isEqualTo(first.certificate());

        files.write(second);
        await().atMost(PATIENCE).until(() -> shown().equals(second.certificate()));
    }

    /** The bundle's trust store holds the CA of the certificate in use. */
    @Test
    void aCertificateOfAnotherAuthorityDoesNotReplaceAGoodOne(CapturedOutput output) throws Exception {
        files.write(new TestAuthority("foreign").issue("localhost"));
        await().atMost(PATIENCE).until(() -> output.getAll().contains("issued by CN=foreign) is not signed by a CA in its trust store"));
        assertThat(shown()).isEqualTo(first.certificate());
    }

    @Test
    void aMismatchedKeyIsLoggedAndIgnored(CapturedOutput output) throws Exception {
        files.writeKey(second);
        await().atMost(PATIENCE).until(() -> output.getAll().contains(NOT_TAKEN));
        assertThat(output).contains("its private key does not match its certificate").contains(GOES_ON);
        assertThat(shown()).isEqualTo(first.certificate());
        assertReported(first);

        files.write(second);
        await().atMost(PATIENCE).until(() -> shown().equals(second.certificate()));
        assertReported(second);
    }

    private void assertReported(Issued own) throws Exception {
        JsonNode loaded = http.get("/v1/certificates").json();
        assertThat(loaded.propertyNames()).containsExactly("node", "http");
        JsonNode certificate = loaded.at("/http/certificate");
        assertThat(certificate.path("sha256").asString()).isEqualTo(sha256(own.certificate()));
        assertThat(certificate.path("subject").asString()).isEqualTo("CN=node");
        assertThat(certificate.path("issuer").asString()).isEqualTo("CN=ours");
        assertThat(own.certificate().getNotAfter()).isEqualTo(Instant.parse(certificate.path("notAfter").asString()));
        assertThat(loaded.at("/http/trusted").findValuesAsString("sha256")).containsExactly(sha256(own.authority()));
    }

    private static String sha256(X509Certificate certificate) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
    }
}
