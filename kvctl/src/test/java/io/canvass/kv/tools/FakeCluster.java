package io.canvass.kv.tools;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/** A fake node that returns canned responses and records requests. */
public final class FakeCluster implements AutoCloseable {
    private final HttpServer server;
    private final List<String> asked = new ArrayList<>();
    private final Queue<String> laterBodies = new ArrayDeque<>();
    private int status = 200;
    private String body = "{}";

    public FakeCluster() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public synchronized FakeCluster answers(int nextStatus, String nextBody) {
        status = nextStatus;
        body = nextBody;
        return this;
    }

    /** Answers with each body in turn, and then repeats the last one. */
    public synchronized FakeCluster answersInTurn(String... bodies) {
        laterBodies.addAll(List.of(bodies));
        return this;
    }

    /** Closes the connection after it receives a request. */
    public synchronized FakeCluster hangsUp() {
        status = 0;
        return this;
    }

    /** Each request's method, path, query and body. */
    public synchronized List<String> asked() {
        return List.copyOf(asked);
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        String content = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        asked.add((exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + content).strip());
        if (!laterBodies.isEmpty()) {
            body = laterBodies.remove();
        }
        if (status > 0) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
