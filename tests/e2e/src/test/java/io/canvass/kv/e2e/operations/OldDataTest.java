package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import io.canvass.kv.e2e.harness.Http;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Opens data directories written by earlier releases. See {@code data-directories/README.md}. */
@Tag("gate")
class OldDataTest {
    private static final int MANY = 200;
    private static final int ROUNDS = 3;
    private static final int GONE = 20;
    /** Each put and each delete adds one revision. */
    private static final int REVISION = MANY * ROUNDS + 2 * GONE + 4;

    /** The number of keys on the halted node. */
    private static final int KEPT = 50;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = "release-0.1")
    void anEarlierReleasesDirectoryIsReadableAndWritable(String release) throws IOException {
        Fixtures.unpack(release, folder.resolve("data"));
        for (int start = 1; start <= 2; start++) {
            try (ConfigurableApplicationContext node = Fixtures.start(folder.resolve("data")); Http http = new Http(Duration.ofSeconds(10))) {
                String kv = Fixtures.url(node) + "/v1/kv";
                await("leads itself").until(() -> http.get(kv + "/empty").isSuccess());
                assertHolds(http, kv);
                Http.Reply written = http.put(kv + "/written-on", "start " + start);
                assertThat(written.isSuccess()).isTrue();
                assertThat(written.version()).isEqualTo(start);
                assertThat(written.json().path("revision").asLong()).isEqualTo(REVISION + start);
            }
        }
    }

    /**
     * The old release failed on a transaction that replaces an anonymous lease's last key, and marked its state as
     * damaged.
     */
    @Test
    void aNodeThatStoppedAtATransactionStartsAgainWithAllItsKeys() throws IOException {
        Fixtures.unpack("release-0.1-stopped", folder.resolve("data"));
        assertThat(folder.resolve("data/state/DAMAGED")).exists();
        try (ConfigurableApplicationContext node = Fixtures.start(folder.resolve("data")); Http http = new Http(Duration.ofSeconds(10))) {
            String kv = Fixtures.url(node) + "/v1/kv";
            await("leads itself").until(() -> http.get(kv + "/session/new").isSuccess());
            for (int number = 1; number <= KEPT; number++) {
                assertThat(http.get(kv + String.format("/many/%02d", number)).body()).isEqualTo("kept");
            }
            assertThat(http.get(kv + "/session").status()).isEqualTo(404);
            assertThat(http.get(kv + "/session/new").body()).isEqualTo("on");
            assertThat(http.put(kv + "/written-on", "after the start").isSuccess()).isTrue();
        }
        assertThat(folder.resolve("data/state/DAMAGED")).doesNotExist();
    }

    private static void assertHolds(Http http, String kv) {
        for (int number = 1; number <= MANY; number++) {
            Http.Reply entry = http.get(kv + String.format("/many/%03d", number));
            assertThat(entry.body()).isEqualTo("value of round " + ROUNDS);
            assertThat(entry.version()).isEqualTo(ROUNDS);
        }
        for (int number = 1; number <= GONE; number++) {
            assertThat(http.get(kv + String.format("/gone/%02d", number)).status()).isEqualTo(404);
        }
        assertThat(http.get(kv + "/empty").body()).isEmpty();
        assertThat(http.get(kv + "/with").body()).isEqualTo("prefix");
        assertThat(http.get(kv + "/with/slash").body()).isEqualTo("deeper");
        assertThat(http.get(kv + "/bytes?format=json").json().path("value64").asString()).isEqualTo("AP8BCg==");
        assertThat(http.get(kv + "?prefix=many/&limit=1000").json().path("items").size()).isEqualTo(MANY);
    }
}
