package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLContext;

import io.canvass.client.CanvassException;
import io.canvass.client.InternalCalls.Message;
import io.canvass.client.InternalCalls.Response;
import io.canvass.kv.node.support.files.PemFiles;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Credentials;
import io.canvass.kv.tools.cli.ToolException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** The few requests that the chart's Jobs send to Kubernetes, within one namespace. */
final class KubernetesApi implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final String namespace;
    private final ClusterClient client;

    enum Kind {
        POD("/api/v1", "pods"),
        SECRET("/api/v1", "secrets"),
        STATEFUL_SET("/apis/apps/v1", "statefulsets"),
        JOB("/apis/batch/v1", "jobs");

        private final String group;
        private final String resource;

        Kind(String group, String resource) {
            this.group = group;
            this.resource = resource;
        }
    }

    /** @param folder has a service account's {@code token} and {@code namespace}, and {@code ca.crt} and {@code url} of the API */
    KubernetesApi(Path folder) throws IOException {
        String url = Files.readString(folder.resolve("url")).strip();
        namespace = Files.readString(folder.resolve("namespace")).strip();
        Optional<SSLContext> tls = url.startsWith("https:")
                ? Optional.of(PemFiles.trusting(folder.resolve("ca.crt")).createSslContext())
                : Optional.empty();
        Optional<String> token = Optional.of(Files.readString(folder.resolve("token")).strip());
        client = new ClusterClient(URI.create(url), TIMEOUT, new Credentials(tls, token));
    }

    /** Returns a missing node if the object does not exist. */
    JsonNode get(Kind kind, String name) throws IOException, InterruptedException {
        return send("GET", kind, name, "");
    }

    void delete(Kind kind, String name) throws IOException, InterruptedException {
        send("DELETE", kind, name, "");
    }

    /** Replaces fields, which are named by JSON pointers, and returns the changed object. */
    JsonNode set(Kind kind, String name, Map<String, ?> fields) throws IOException, InterruptedException {
        List<?> patch = fields.entrySet().stream()
                .map(field -> Map.of("op", "add", "path", field.getKey(), "value", field.getValue()))
                .toList();
        return send("PATCH", kind, name, JsonMapper.shared().writeValueAsString(patch));
    }

    /** Returns false, and changes nothing, if an object of that name exists. */
    boolean create(Kind kind, Map<String, ?> object) throws IOException, InterruptedException {
        return !send("POST", kind, "", JsonMapper.shared().writeValueAsString(object)).isMissingNode();
    }

    /** @param name empty for a POST */
    private JsonNode send(String method, Kind kind, String name, String json) throws IOException, InterruptedException {
        boolean creates = name.isEmpty();
        String path = kind.resource + (creates ? "" : "/" + name);
        String what = method + " " + path;
        Message message = new Message(method, kind.group + "/namespaces/" + namespace + "/" + path);
        String type = creates ? "application/json" : "application/json-patch+json";
        Response<byte[]> response;
        JsonNode body;
        try {
            response = client.exchange(json.isEmpty() ? message : message.body(type, json.getBytes(StandardCharsets.UTF_8)));
            body = JsonMapper.shared().readTree(response.body());
        } catch (CanvassException | JacksonException | ToolException e) {
            throw new IOException("Kubernetes did not answer " + what + " (" + (e instanceof CanvassException ? e.getCause() : e) + ")", e);
        }
        if ((response.status() == 404 && json.isEmpty()) || (response.status() == 409 && creates)) {
            return MissingNode.getInstance();
        }
        if (response.status() / 100 != 2) {
            throw new IOException("Kubernetes refused " + what + ": " + body.path("message").asString("status " + response.status()));
        }
        return body;
    }

    @Override
    public void close() {
        client.close();
    }
}
