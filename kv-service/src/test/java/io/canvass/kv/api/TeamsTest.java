package io.canvass.kv.api;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.config.Capacity;
import io.canvass.kv.config.KvProperties;
import io.canvass.kv.store.model.Right;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** One team takes a whole budget, and another is still served. */
@Tag("gate")
class TeamsTest {
    private static final int LIMIT = 20;
    private static final KvProperties SETTINGS =
            TestServer.settings("watch.max-streams=" + LIMIT, "lock.max-waiting=" + LIMIT);
    private static final TestServer SERVER = TestServer.guarded(SETTINGS, Capacity.of(SETTINGS));

    private final Wire http = new Wire(SERVER.port());
    private final List<Socket> sockets = new ArrayList<>();
    private String careless = "";
    private String other = "";

    @BeforeEach
    void twoTeams() {
        SERVER.store().reset();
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

    private int waiting() {
        return http.get("/v1/locks/app/job", Rights.ADMIN).json().path("waiters").asInt();
    }
}
