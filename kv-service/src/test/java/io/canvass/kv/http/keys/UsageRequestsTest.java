package io.canvass.kv.http.keys;

import java.util.List;

import io.canvass.kv.api.TestServer;
import io.canvass.kv.api.Wire;
import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class UsageRequestsTest {
    private static final KvProperties SETTINGS = TestServer.settings();
    private static final TestServer SERVER = TestServer.guarded(SETTINGS, Capacity.of(SETTINGS));

    private final Wire http = new Wire(SERVER.port());

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void reset() {
        SERVER.store().reset();
    }

    @Test
    void aBinaryFolderIsListedInBase64() {
        http.put("/v1/kv/app/eu/host", "x".repeat(1000), Rights.ADMIN);
        http.put("/v1/kv64/YXBwL_8vYQ", "x", Rights.ADMIN);

        String usage = http.get("/v1/usage?prefix=app/", Rights.ADMIN).text();

        assertThat(usage.replaceAll("\"bytes\":[1-9]\\d*", "BYTES")).isEqualTo("""
                {"revision":2,"keys":2,BYTES,"folders":[{"folder":"app/eu/","keys":1,BYTES},\
                {"folder64":"YXBwL_8v","keys":1,BYTES}],"more":false,"partial":false}
                """);
    }

    @Test
    void itNeedsTheRightToReadTheWholePrefix() {
        Rights rights = new Rights(SERVER.store());
        String reader = rights.token("reader", Rights.grant(Right.READ, "app/"));
        String writer = rights.token("writer", Rights.grant(Right.WRITE, "app/"));

        assertThat(List.of("app/", "app/eu/", "app", ""))
                .map(prefix -> http.get("/v1/usage?prefix=" + prefix, reader).status())
                .containsExactly(200, 200, 403, 403);
        assertThat(http.get("/v1/usage?prefix=app/", writer).status()).isEqualTo(403);
        assertThat(http.get("/v1/usage").status()).isEqualTo(401);
    }

    @Test
    void theGreatestDepthListsTenLevels() {
        http.put("/v1/kv/" + "a/".repeat(11) + "key", "x", Rights.ADMIN);

        assertThat(http.get("/v1/usage?depth=10&limit=1000", Rights.ADMIN).json().required("folders")).hasSize(10);
        assertThat(http.get("/v1/usage?prefix=" + "a".repeat(1024), Rights.ADMIN).status()).isEqualTo(200);
        assertThat(http.get("/v1/usage?prefix=" + "a".repeat(1025), Rights.ADMIN).status()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "depth=0", "depth=11", "depth=x", "limit=0", "limit=1001", "separator=", "prefix64=!", "revision=1", "start=a"
    })
    void aBadParameterIsNamed(String query) {
        Wire.Reply reply = http.get("/v1/usage?" + query, Rights.ADMIN);

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.json().required("detail").asString()).contains(query.substring(0, query.indexOf('=')));
    }
}
