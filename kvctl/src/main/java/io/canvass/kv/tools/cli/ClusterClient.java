package io.canvass.kv.tools.cli;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

import io.canvass.client.CanvassException;
import io.canvass.client.InternalCalls;
import io.canvass.client.InternalCalls.Body;
import io.canvass.client.InternalCalls.Message;
import io.canvass.client.InternalCalls.Response;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends each request to one server, through the Java client's {@link InternalCalls}, and gives each failure its exit status. */
public final class ClusterClient implements AutoCloseable {
    /** A TLS port answers plain HTTP with status 400. */
    private static final String HTTPS_HINT = " If the node uses TLS, its URL must begin with https://.";
    static final String CLUSTER_ID = "Kv-Cluster-Id";

    private static final int UNAUTHENTICATED = 401;
    /** The node's error message mentions an HTTP header, but kvctl users need to know the command-line options. */
    private static final String CREDENTIALS_HINT =
            " Pass a token with --token-file or KVCTL_TOKEN, or a certificate with --cert and --key.";
    private static final JsonMapper JSON = JsonMapper.shared();

    private final String root;
    private final InternalCalls calls;

    /** @param url the node's base URL, with or without a trailing slash */
    public ClusterClient(URI url, Duration timeout, Credentials access) {
        this(url.toString(), new InternalCalls(access.tls(), access.tokens(), timeout));
    }

    private ClusterClient(String url, InternalCalls calls) {
        this.root = url.replaceFirst("/$", "");
        this.calls = calls;
    }

    /**
     * @param json an empty object if the text is not JSON
     * @param clusterId empty if the response names no cluster
     */
    public record Answer(int status, String text, JsonNode json, String clusterId) {
        public Answer(int status, String text, JsonNode json) {
            this(status, text, json, "");
        }

        public static Answer of(int status, byte[] body) {
            String text = new String(body, StandardCharsets.UTF_8);
            try {
                return new Answer(status, text, JSON.readTree(text));
            } catch (JacksonException _) {
                return new Answer(status, text, JSON.createObjectNode());
            }
        }

        /** @throws ToolException if there is no JSON object, as on the login page of a proxy */
        public ObjectNode object() {
            if (json instanceof ObjectNode object && !object.isEmpty()) {
                return object;
            }
            throw failure(this);
        }
    }

    /** A client for another node, which is closed with this one. */
    public ClusterClient at(String url) {
        return new ClusterClient(url, calls);
    }

    public String url() {
        return root;
    }

    /** @throws ToolException if the request fails */
    public Answer get(String path) {
        return requireSuccess(getAnyStatus(path));
    }

    /** Like {@link #get}, but also returns error responses. */
    public Answer getAnyStatus(String path) {
        return send(Message.get(path));
    }

    /**
     * Sends a request that changes the cluster.
     *
     * @param members the JSON fields of the body; empty for no body
     * @throws ToolException if the request fails, with {@link ExitStatus#UNKNOWN} if the change may have been applied
     */
    public Answer change(String method, String path, Map<String, ?> members) {
        Message message = new Message(method, path);
        return requireSuccess(send(members.isEmpty() ? message : message.body("application/json", JSON.writeValueAsBytes(members))));
    }

    /** Encodes the text as one path segment. */
    public static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        calls.close();
    }

    /** For a response that is not JSON. See {@link InternalCalls#send}. */
    public Response<byte[]> exchange(Message message) throws InterruptedException {
        return calls.send(NodeUrls.forClient(URI.create(root)), message);
    }

    /** See {@link InternalCalls#stream}. */
    public Response<Body> stream(Message message) throws InterruptedException {
        return calls.stream(NodeUrls.forClient(URI.create(root)), message);
    }

    /** Also returns error responses. */
    public Answer send(Message message) {
        try {
            Response<byte[]> response = exchange(message.header("Accept", "application/json, */*;q=0.1"));
            Answer answer = Answer.of(response.status(), response.body());
            return new Answer(answer.status(), answer.text(), answer.json(), response.headers().firstValue(CLUSTER_ID).orElse(""));
        } catch (CanvassException e) {
            ToolException failure = ClientFailures.explain(e);
            throw new ToolException(failure.exitStatus(), failure.getMessage() + (failure.exitStatus() == ExitStatus.UNKNOWN
                    ? " The change may have been applied, or may be applied later."
                            + (message.target().startsWith("/v1/cluster") ? " Check with 'kvctl status'." : "")
                    : " Nothing was done. --url or KVCTL_URL chooses another node."));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ToolException(lost(message), "Interrupted while waiting for the node at " + root + ".");
        }
    }

    /** The exit status of a request that may have arrived, but has no result. */
    static int lost(Message message) {
        return message.isRead() ? ExitStatus.UNAVAILABLE : ExitStatus.UNKNOWN;
    }

    /** An unknown outcome and a rejection get different exit statuses. */
    public static Answer requireSuccess(Answer answer) {
        if (answer.status() >= 200 && answer.status() < 300) {
            return answer;
        }
        throw failure(answer);
    }

    public static ToolException failure(Answer answer) {
        String detail = answer.json().path("detail").asString("");
        int exit = answer.json().path("outcome").asString("").equals("unknown")
                ? ExitStatus.UNKNOWN
                : answer.status() == 503 || answer.status() == 429 ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED;
        if (detail.isEmpty()) {
            return new ToolException(exit, "The server returned status " + answer.status() + ", but not a Canvass response."
                    + (answer.status() == 400 ? HTTPS_HINT : ""));
        }
        return new ToolException(exit, answer.status() == UNAUTHENTICATED ? detail + CREDENTIALS_HINT : detail);
    }
}
