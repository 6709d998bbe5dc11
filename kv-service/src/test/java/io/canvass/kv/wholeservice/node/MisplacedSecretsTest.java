package io.canvass.kv.wholeservice.node;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.canvass.kv.api.Wire;
import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.etcd.auth.Script;
import io.canvass.kv.node.security.AuditLog;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Each kind of secret, in each place for a name, on a whole node. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("NullAway.Init")
class MisplacedSecretsTest {
    private static final String ADMIN = "the-first-admin-of-this-test-is-0123456789";
    private static final String AS_ADMIN = "Authorization: Bearer " + ADMIN;
    private static final String JSON = "Content-Type: application/json";
    private static final String HEX = "5f0c1e7a9b3d48e2a6c4f81b07d9e35a";
    private static final List<String> DECLARED =
            List.of(HEX, "q8/Zr+T1kP0/xWm3Yb7Lc9Ne2Hs5Ju4Va6Gd+Fo1RiA=", "7d2b9e4f1a6c8305".repeat(32));
    private static final String JWT = "eyJhbGciOiJSUzI1NiIsImtpZCI6ImEifQ.eyJzdWIiOiJhbm4iLCJleHAiOjF9.c2lnbmF0dXJl";
    private static final String LONG_NAME = "billing-service-in-production-europe-west";

    private final List<String> secrets = new ArrayList<>(List.of(ADMIN, JWT));
    private EtcdNode node;
    private Wire http;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        node = EtcdNode.start("--kv.security.authentication=true", "--kv.security.audit-writes=true",
                "--kv.security.audit-entries=10000",
                "--kv.security.admin-token-file=" + Files.writeString(folder.resolve("admin"), ADMIN));
        http = new Wire(URI.create(node.httpUrl()).getPort());
        assertThat(putRole("app").status()).isEqualTo(201);
        secrets.add(createToken("ci").json().path("token").asString());
        await().until(() -> declare("web0", HEX).status() == 200);
        for (String secret : DECLARED) {
            assertThat(declare("web" + DECLARED.indexOf(secret), secret).status()).isEqualTo(200);
            secrets.add(secret);
        }
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private Wire.Reply putRole(String name) {
        return http.put("/v1/auth/roles/" + name, "{\"rights\":[{\"right\":\"monitor\"}]}", JSON, AS_ADMIN);
    }

    private Wire.Reply createToken(String name) {
        return http.json("/v1/auth/tokens", "{\"name\":\"" + name + "\",\"roles\":[\"app\"]}", AS_ADMIN);
    }

    private Wire.Reply declare(String name, String secret) {
        return http.json("/v1/auth/apply", """
                {"tokens":[{"name":"%s","token":"%s","roles":["app"]}]}""".formatted(name, secret), AS_ADMIN);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Sends each secret in each place, with and without a token. Returns the bodies of the errors. */
    private String misplaceAll() {
        StringBuilder errors = new StringBuilder();
        for (String secret : secrets.stream().flatMap(text -> Stream.of(text, encoded(text))).distinct().toList()) {
            for (String request : List.of("DELETE /v1/auth/tokens/#", "POST /v1/auth/tokens/#/rotate",
                    "GET /v1/auth/roles/#", "DELETE /v1/auth/identities/#", "DELETE /v1/auth/certificates/#",
                    "DELETE /v1/auth/token/#", "GET /v1/kv/app/#", "DELETE /v1/kv/app/#/a", "DELETE /v1/leases/#",
                    "GET /v1/locks/#", "DELETE /v1/cluster/members/#", "GET /v1/auth/tokens?#", "GET /v1/kv?limit=#",
                    "GET /v1/kv?prefix=#", "GET /v1/auth/whoami?access_token=#&a=b", "GET /actuator/metrics/#",
                    "GET /#")) {
                String[] parts = request.replace("#", secret).split(" ", 2);
                for (String caller : List.of(AS_ADMIN, "Accept: */*", "Authorization: Bearer " + HEX)) {
                    Wire.Reply reply = http.call(parts[0], parts[1], new byte[0], caller);
                    errors.append(reply.status() >= 400 ? reply.text() : "");
                }
            }
        }
        return errors.toString();
    }

    /** An entry may follow its response, so this waits for that of a later request. */
    private String audited() {
        String mark = "/v1/auth/roles/mark" + System.nanoTime();
        http.delete(mark, AS_ADMIN);
        return await().until(() -> node.bean(AuditLog.class).page(0, 10_000).toString(), text -> text.contains(mark));
    }

    private void assertNoSecret(String text) {
        for (String secret : secrets) {
            String hidden = secret.replaceFirst("^cvt_ci\\.", "");
            List<String> parts = Stream.of(hidden, encoded(hidden))
                    .flatMap(form -> Stream.of(form.substring(0, 16), form.substring(form.length() - 16)))
                    .toList();
            assertThat(text.lines().filter(line -> parts.stream().anyMatch(line::contains)).limit(1)
                    .flatMap(line -> Stream.of(line.split("Entry\\[", -1)))
                    .filter(line -> parts.stream().anyMatch(line::contains))
                    .limit(5))
                    .isEmpty();
        }
    }

    @Test
    void noAuditEntryLogLineOrMetricHasASecret(CapturedOutput output) {
        misplaceAll();
        Script etcd = new Script(node.channel());
        for (String secret : secrets) {
            http.put("/v1/kv/app/" + encoded(secret), "a", AS_ADMIN);
            for (String call : List.of("UserDelete name: '#'", "UserGet name: '#'", "RoleDelete role: '#'",
                    "UserGrantRole user: '#' role: '#'", "Put key: '#'", "Range key: 'app/#'")) {
                for (String caller : List.of(ADMIN, HEX, "-")) {
                    String answer = etcd.run(caller + " " + call.replace("#", secret));
                    assertNoSecret(answer.matches("(?s)[A-Z_]+: .*") ? answer : "");
                }
            }
        }
        String audited = audited();
        assertThat(audited).contains("/v1/auth/tokens/***", "/v1/auth/tokens/cvt_ci.***/rotate", "UserDelete?name=***");
        assertNoSecret(audited);
        assertNoSecret(output.getAll());
        String metrics = http.get("/actuator/prometheus", AS_ADMIN).text();
        assertThat(metrics).contains("/v1/auth/tokens/{name}");
        assertNoSecret(metrics);
    }

    @Test
    void noErrorHasASecret() {
        String errors = misplaceAll();
        assertThat(errors).contains("There is no token '***'");
        assertNoSecret(errors);
    }

    @Test
    void noSpanHasASecret() {
        List<String> tags = new CopyOnWriteArrayList<>();
        node.bean(ObservationRegistry.class).observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                tags.add(context.getContextualName() + context.getAllKeyValues() + context.getError());
            }
        });
        http.get("/actuator/metrics/" + HEX, AS_ADMIN);
        http.get("/" + HEX, AS_ADMIN);
        await().until(() -> tags.size() >= 2);
        assertNoSecret(tags.toString());
    }

    @Test
    void aSecretCannotBecomeAName() {
        Script etcd = new Script(node.channel());
        String unstored = HEX.replace('5', '6');
        List<Wire.Reply> replies = new ArrayList<>(List.of(declare(unstored, unstored)));
        for (String secret : secrets.stream().filter(text -> text.matches("[\\w.-]{1,63}")).toList()) {
            replies.addAll(List.of(putRole(secret), createToken(secret), declare(secret, unstored)));
            for (String method : List.of("UserAdd", "RoleAdd")) {
                assertThat(etcd.run(ADMIN + " " + method + " name: '" + secret + "'")).contains("Names are public");
            }
        }
        assertThat(replies).hasSize(10).allSatisfy(reply -> assertThat(reply.text()).contains("Names are public"));
    }

    @Test
    void anUnknownSecretIsMaskedAsANameButLongNamesAndKeysAreNot() {
        String mistyped = HEX.substring(1) + "00";
        String key = "/v1/kv/orders/123e4567-e89b-12d3-a456-426614174000/eyJ.txt";
        http.delete("/v1/auth/tokens/" + mistyped, AS_ADMIN);
        http.put(key, "a", AS_ADMIN);
        createToken(LONG_NAME);
        // The audit log merges the refusals of strangers, of which the other tests cause many.
        http.json("/v1/auth/tokens/" + LONG_NAME + "/rotate", "{}", AS_ADMIN);
        assertThat(http.delete("/v1/auth/tokens/" + LONG_NAME, AS_ADMIN).status()).isEqualTo(200);
        assertThat(audited())
                .contains(key, LONG_NAME + "/rotate", "DELETE, path=/v1/auth/tokens/" + LONG_NAME)
                .doesNotContain(mistyped);
    }
}
