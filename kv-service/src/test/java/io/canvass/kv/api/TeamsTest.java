package io.canvass.kv.api;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.node.config.Capacity;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.LeaseLimit;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.service.RangeScans;
import io.canvass.kv.node.service.Rights;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One team takes a whole budget, and another is still served. */
@Tag("gate")
class TeamsTest {
    private static final int LIMIT = 20;
    private static final KvProperties SETTINGS =
            TestServer.settings("watch.max-streams=" + LIMIT, "lock.max-waiting=" + LIMIT, "stream.max-open=16");
    private static final TestServer SERVER = TestServer.guarded(SETTINGS, Capacity.of(SETTINGS));

    private final Wire http = new Wire(SERVER.port());
    private final List<Socket> sockets = new ArrayList<>();
    private String careless = "";
    private String other = "";

    @BeforeEach
    void twoTeams() {
        SERVER.store().reset();
        SERVER.bean(LeaseLimit.class).announced(new LeaseLimit.Budget("kv-3", 0));
        careless = team("careless");
        other = team("other");
    }

    @AfterEach
    void closeAll() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        await().until(() -> SERVER.hub().openCount() + SERVER.queues().count() == 0);
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    private static String team(String name) {
        return new Rights(SERVER.store()).token(name, Rights.grant(Right.READ, "app/"),
                Rights.grant(Right.WRITE, "app/"), Rights.grant(Right.LOCK, "app/"));
    }

    private Socket send(String method, String target, String body, String token) throws IOException {
        Socket socket = http.connect();
        sockets.add(socket);
        socket.getOutputStream().write((method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n" + token
                + (body.isEmpty() ? "" : "\r\nContent-Type: application/json\r\nContent-Length: " + body.length())
                + (target.startsWith("/v1/kv/") ? "\r\nIf-None-Match: \"0\"" : "")
                + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private Socket lock(String owner, String token) throws IOException {
        return send("PUT", "/v1/locks/app/job?wait=5m", "{\"owner\":\"" + owner + "\",\"ttl\":\"1h\"}", token);
    }

    private static int status(Socket socket) throws IOException {
        return Wire.Reply.read(socket.getInputStream(), "GET").status();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/watch?prefix=app/", "/v1/kv/app/key?wait=5m"})
    void anotherTeamCanWatchWhenOneHoldsAllWatches(String target) throws IOException {
        for (int i = 0; i < LIMIT; i++) {
            send("GET", target, "", careless);
        }
        await().until(() -> SERVER.hub().openCount() == LIMIT);

        assertThat(status(send("GET", target, "", careless))).isEqualTo(429);
        send("GET", target, "", other);
        await().until(() -> SERVER.hub().openCount() == LIMIT + 1);
    }

    @Test
    void anotherTeamCanWaitForALockWhenOneHoldsAllWaiters() throws IOException {
        assertThat(status(lock("holder", careless))).isEqualTo(201);
        await().until(() -> SERVER.queues().count() == 0);
        for (int i = 0; i < LIMIT; i++) {
            lock("waiter" + i, careless);
        }
        await().until(() -> waiting() == LIMIT);

        assertThat(status(lock("more", careless))).isEqualTo(503);
        lock("other", other);
        await().until(() -> waiting() == LIMIT + 1);
    }

    @Test
    void anotherTeamCanExportWhenOneHoldsAllStreams() {
        RangeScans scans = SERVER.bean(RangeScans.class);
        Call call = new Call(new Caller.FileAdmin(), "GET", "/v1/export", "", "");
        List<RangeScans.Scan> open = ScopedValue.where(Call.CURRENT, call)
                .call(() -> Stream.generate(scans::begin).limit(16).toList());

        assertThat(http.get("/v1/export?prefix=app/", Rights.ADMIN).status()).isEqualTo(503);
        assertThat(http.get("/v1/export?prefix=app/", other).status()).isEqualTo(200);
        open.forEach(RangeScans.Scan::close);
    }

    private Wire.Reply grant(String token) {
        return http.json("/v1/leases", "{\"ttl\":\"1h\"}", token);
    }

    @Test
    void anotherTeamCanLockAndRegisterWhenOneHoldsAllLeases() throws IOException {
        SERVER.bean(LeaseLimit.class).announced(new LeaseLimit.Budget("kv-3", 50));
        for (int i = 0; i < 50; i++) {
            assertThat(grant(careless).status()).isEqualTo(201);
        }

        assertThat(grant(careless).status()).isEqualTo(507);
        assertThat(status(lock("job", other))).isEqualTo(201);
        assertThat(http.put("/v1/kv/app/instance?ttl=1h", "up", other).status()).isEqualTo(201);
        assertThat(Stream.generate(() -> grant(other).status()).limit(3)).containsExactly(201, 201, 507);
    }

    @Test
    void onlyAMonitorSeesTheNamesOfOtherHolders() throws IOException {
        String monitor = new Rights(SERVER.store()).token("monitor", Rights.grant(Right.MONITOR, ""));
        for (String token : List.of(other, careless, careless)) {
            grant(token);
            send("GET", "/v1/watch?prefix=app/", "", token);
        }
        await().until(() -> SERVER.hub().openCount() == 3);

        for (String token : List.of(monitor, Rights.ADMIN)) {
            JsonNode budgets = http.get("/v1/holders", token).json().required("budgets");
            assertThat(budgets.required("watches")).hasToString("{\"used\":3,\"limit\":20,\"holders\":["
                    + "{\"name\":\"token:careless\",\"count\":2},{\"name\":\"token:other\",\"count\":1}]}");
            assertThat(budgets.required("leases").findValuesAsString("name")).containsExactly("careless", "other");
        }
        assertThat(http.get("/v1/holders?limit=1", monitor).text()).contains("careless").doesNotContain("other");
        assertThat(http.get("/v1/holders?limit=1", other).json().findValuesAsString("name"))
                .containsExactly("other", "token:other");
    }

    @Test
    void anAdminRevokesTheLeasesOfOneOwnerAndNoOthers() {
        String kept = grant(other).json().required("id").asString();
        http.put("/v1/kv/app/session?ttl=1h", "x", careless);
        grant(careless);
        grant(Rights.ADMIN);
        assertThat(http.get("/v1/leases", Rights.ADMIN).json().findValuesAsString("owner"))
                .containsExactly("other", "careless", "careless", "");

        for (String query : List.of("", "?owner=", "?owner=careless&cursor=x", "?owner=careless&limit=1")) {
            assertThat(http.delete("/v1/leases" + query, Rights.ADMIN).status()).as(query).isEqualTo(400);
        }
        assertThat(http.delete("/v1/leases?owner=careless", careless).status()).isEqualTo(403);
        assertThat(http.delete("/v1/leases?owner=care", Rights.ADMIN).text()).contains("\"count\":0");
        assertThat(http.delete("/v1/leases?owner=careless", Rights.ADMIN).text())
                .contains("\"count\":2,\"more\":false");

        assertThat(http.get("/v1/kv/app/session", other).status()).isEqualTo(404);
        assertThat(http.get("/v1/leases", Rights.ADMIN).json().findValuesAsString("id")).hasSize(2).contains(kept);
    }

    private int waiting() {
        return http.get("/v1/locks/app/job", Rights.ADMIN).json().path("waiters").asInt();
    }
}
