package io.canvass.kv.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.CanvassLock;
import io.canvass.client.HeldLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The names of locks, elections and counters, over HTTP and in the Java client. */
@Timeout(120)
class NamesTest extends ApiTest {
    private final CanvassClient client = CanvassClient.of("http://localhost:" + server.port());

    @AfterEach
    void close() {
        client.close();
    }

    static Stream<String> names() {
        return Stream.of(
                "/locks/orders", "https://example.com/x?a=b#c", "a/", "DOMAIN\\user", "tv/watch", "/watch", "watch", ".", "a/../b",
                "100% a;b+c %2F", "\0", "a\0b\r\n\u0085", "\ufeffgr\u00fcn \ud83d\ude00", "/".repeat(1024), "\u00fc".repeat(512));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("names")
    void anyTextNamesALockAnElectionAndACounter(String name) {
        assertThat(client.counter(name).add(2)).isEqualTo(2);
        assertThat(store.contents()).isEqualTo(Map.of(name, "2"));
        assertThat(http.get("/v1/counters64/" + base64(name)).json().path("value").asInt()).isEqualTo(2);

        for (String kind : List.of("locks", "elections")) {
            CanvassLock lock = kind.equals("locks") ? client.lock(name) : client.election(name);
            try (HeldLock _ = lock.owner("first").tryAcquire().orElseThrow()) {
                assertThat(lock.holder()).contains("first");
                assertThat(http.get("/v1/" + kind + "64/" + base64(name)).json().path("name").asString()).isEqualTo(name);
            }
            assertThat(lock.holder()).isEmpty();
        }
    }

    @Test
    void aNameThatEndsInWatchCanBeWatchedAndWaitedFor() throws Exception {
        String path = "/v1/locks64/" + base64("tv/watch");
        HeldLock first = client.lock("tv/watch").tryAcquire().orElseThrow();
        CompletableFuture<Optional<HeldLock>> second =
                client.async().acquire(client.lock("tv/watch").owner("second"), Duration.ofMinutes(1));
        await().atMost(Duration.ofMinutes(1)).until(() -> http.get(path).json().path("waiters").asInt() == 1);
        first.close();
        try (HeldLock _ = second.get().orElseThrow()) {
            assertThat(firstChange(path + "/watch")).contains("\"name\":\"tv/watch\"", "\"owner\":\"second\"");
            assertThat(firstChange("/v1/locks/tv/watch")).contains("\"name\":\"tv\"", "\"holder\":null");
        }
    }

    @Test
    void bothFormsNameTheSameLock() {
        assertThat(take("/v1/locks/a/b", "first").status()).isEqualTo(201);
        assertThat(take("/v1/locks64/" + base64("a/b"), "first").status()).isEqualTo(200);
        assertThat(take("/v1/locks64/" + base64("a/b"), "second").status()).isEqualTo(409);
    }

    @Test
    void aNameThatIsNotUtf8IsReturnedAsName64() throws IOException {
        Wire.Reply taken = take("/v1/locks64/_wA", "o");
        assertThat(take("/v1/locks64/_gA", "other").status()).isEqualTo(201);
        assertThat(List.of(
                        taken.text(),
                        http.get("/v1/locks64/_wA").text(),
                        firstChange("/v1/locks64/_wA/watch"),
                        http.delete("/v1/locks64/_wA", "If-Match: " + taken.header("ETag").orElseThrow()).text()))
                .allSatisfy(json -> assertThat(json).contains("\"name64\":\"_wA\"").doesNotContain("\"name\""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks", "elections", "counters"})
    void theErrorForAPathNamesTheFormThatAcceptsTheName(String kind) {
        for (String name : List.of("/a", "a/", "a/../b", "../../..", "a;b", "a%00b", "a%5Cb", "%FF", "a%zz")) {
            Wire.Reply reply = http.delete("/v1/" + kind + "/" + name);
            assertProblem(reply, 400, "invalid-key");
            assertThat(reply.json().path("detail").asString()).as(name).contains("/v1/" + kind + "64/").doesNotContain("kv64");
        }
        for (String name : List.of("", "YR", "a/b", base64("n".repeat(1025)))) {
            assertProblem(http.delete("/v1/" + kind + "64/" + name), 400, "invalid-key");
        }
        assertThat(store.commands()).isEmpty();
    }

    @Test
    void theErrorForAPlainNameThatEndsInWatchNamesTheOtherForm() {
        Wire.Reply reply = take("/v1/locks/tv/watch", "o");
        assertProblem(reply, 405, "method-not-allowed");
        assertThat(reply.json().path("detail").asString()).contains("/v1/locks64/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n", "/"})
    void aNameOfMoreThan1024BytesIsRefused(String letter) {
        assertThatThrownBy(() -> client.lock(letter.repeat(1025)).tryAcquire())
                .isInstanceOf(CanvassException.class)
                .hasMessageContaining("The name is 1025 bytes long, but at most 1024 are allowed");
    }

    @Test
    void anUnpairedSurrogateIsRefusedAndNotSentAsAQuestionMark() {
        String name = "a\ud83d";
        assertThatIllegalArgumentException().isThrownBy(() -> client.lock(name).tryAcquire()).withMessageContaining("surrogate");
        assertThatIllegalArgumentException().isThrownBy(() -> client.counter(name).add(1));
        assertThatIllegalArgumentException().isThrownBy(() -> client.put(name, "v"));
        assertThatIllegalArgumentException().isThrownBy(() -> client.deletePrefix(name));
        assertThat(store.commands()).isEmpty();
    }

    private Wire.Reply take(String path, String owner) {
        byte[] body = ("{\"owner\":\"" + owner + "\",\"ttl\":\"10m\"}").getBytes(StandardCharsets.UTF_8);
        return http.call("PUT", path, body, "Content-Type: application/json");
    }

    private String firstChange(String path) throws IOException {
        try (Socket socket = http.connect()) {
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .filter(line -> line.contains("\"holder\""))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static String base64(String name) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(name.getBytes(StandardCharsets.UTF_8));
    }
}
