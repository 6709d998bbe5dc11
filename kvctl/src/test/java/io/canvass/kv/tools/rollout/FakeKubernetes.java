package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A StatefulSet at the revision "old" with one broken pod, and the preflight's folder for the revision "new". */
final class FakeKubernetes implements AutoCloseable {
    private static final String TEMPLATE = "{\"metadata\":{\"annotations\":{\"canvass.io/revision\":\"%s\"}}}";
    private static final String POD = """
            {"metadata":{"uid":"%s","annotations":{"canvass.io/revision":"%s"}},
             "status":{"containerStatuses":[{"restartCount":%d}],"conditions":[{"type":"Ready","status":"%s"}]}}""";
    private static final String STATEFUL_SET = """
            {"metadata":{"generation":2,"managedFields":[{"manager":"helm"}]},"status":{"observedGeneration":2},
             "spec":{"template":%s,"updateStrategy":{"type":"RollingUpdate"}}}""".formatted(TEMPLATE.formatted("old"));

    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final int restarts;
    private final Runnable onDelete;
    private volatile String pod;

    /** @param restarts of the pod's replacement, which is ready if there are none */
    FakeKubernetes(Path folder, String podRevision, int restarts, Runnable onDelete) throws IOException {
        this.restarts = restarts;
        this.onDelete = onDelete;
        pod = POD.formatted("first", podRevision, 5, "False");
        Map<String, String> files = Map.of("url", "http://127.0.0.1:" + server.getAddress().getPort(), "token", "secret",
                "namespace", "stores", "job", "kv-preflight", "seconds", "120", "template", TEMPLATE.formatted("new"));
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        server.createContext("/api/v1/namespaces/stores/pods/", exchange -> answer(exchange, pod));
        server.createContext("/apis/apps/v1/namespaces/stores/statefulsets/kv", exchange -> answer(exchange, STATEFUL_SET));
        server.createContext("/apis/batch/v1/namespaces/stores/jobs/kv-preflight",
                exchange -> answer(exchange, "{\"spec\":{\"activeDeadlineSeconds\":120}}"));
        server.start();
    }

    List<String> changes() {
        return changes;
    }

    private void answer(HttpExchange exchange, String json) throws IOException {
        if (exchange.getRequestMethod().equals("DELETE")) {
            changes.add("delete " + Path.of(exchange.getRequestURI().getPath()).getFileName());
            pod = POD.formatted("second", "new", restarts, restarts == 0 ? "True" : "False");
            onDelete.run();
        } else if (exchange.getRequestMethod().equals("PATCH")) {
            changes.add(describe(JsonMapper.shared().readTree(exchange.getRequestBody().readAllBytes())));
        }
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Connection", "close");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String describe(JsonNode patch) {
        Map<String, JsonNode> fields = new HashMap<>();
        patch.forEach(field -> fields.put(Path.of(field.path("path").asString()).getFileName().toString(), field.path("value")));
        JsonNode set = JsonMapper.shared().valueToTree(fields);
        if (set.has("activeDeadlineSeconds")) {
            return "deadline " + set.path("activeDeadlineSeconds");
        }
        return set.has("managedFields")
                ? "owners " + set.at("/managedFields/0/manager").asString()
                : set.at("/template/metadata/annotations/canvass.io~1revision").asString() + " " + set.at("/updateStrategy/type").asString();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
