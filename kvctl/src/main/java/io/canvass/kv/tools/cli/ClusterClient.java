package io.canvass.kv.tools.cli;

import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

import org.springframework.core.NestedExceptionUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The HTTP client of kvctl. It sends each request to one server, and repeats it only for a renewed login. */
public final class ClusterClient implements AutoCloseable {
    /** A TLS port answers plain HTTP with status 400. */
    private static final String HTTPS_HINT = " If the node uses TLS, its URL must begin with https://.";
    private static final String TIMEOUT_HINT = "The connection timed out. Check the network and both machines' load.";
    static final String CLUSTER_ID = "Kv-Cluster-Id";

    private static final int MIN_CONNECT_SECONDS = 5;
    private static final int MAX_CONNECT_SECONDS = 60;
    private static final int UNAUTHENTICATED = 401;
    private static final String AUTHORIZATION = "Authorization";
    private static final String BEARER = "Bearer ";
    /** The node's error message mentions an HTTP header, but kvctl users need to know the command-line options. */
    private static final String CREDENTIALS_HINT =
            " Pass a token with --token-file or KVCTL_TOKEN, or a certificate with --cert and --key.";
    private static final JsonMapper JSON = JsonMapper.shared();

    private final String root;
    private final Duration timeout;
    private final Credentials access;
    private final HttpClient http;

    /** @param url the node's base URL, with or without a trailing slash */
    public ClusterClient(URI url, Duration timeout, Credentials access) {
        this(url.toString(), timeout, access, http(timeout, access));
    }

    private ClusterClient(String url, Duration timeout, Credentials access, HttpClient http) {
        this.root = url.replaceFirst("/$", "");
        this.timeout = timeout;
        this.access = access;
        this.http = http;
    }

    private static HttpClient http(Duration timeout, Credentials access) {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        access.tls().ifPresent(builder::sslContext);
        // This includes the TLS handshake, which takes seconds in a new JVM on a busy machine.
        var limit = Duration.ofSeconds(Math.clamp(timeout.toSeconds() / 2, MIN_CONNECT_SECONDS, MAX_CONNECT_SECONDS));
        return builder.connectTimeout(limit.compareTo(timeout) < 0 ? limit : timeout).build();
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
        return new ClusterClient(url, timeout, access, http);
    }

    public String url() {
        return root;
    }

    /** The time limit for one request. */
    public Duration timeout() {
        return timeout;
    }

    /** @throws ToolException if the request fails */
    public Answer get(String path) {
        return requireSuccess(send(request(path).GET(), ExitStatus.UNAVAILABLE));
    }

    /** Like {@link #get}, but also returns error responses. */
    public Answer getAnyStatus(String path) {
        return send(request(path).GET(), ExitStatus.UNAVAILABLE);
    }

    /**
     * Sends a request that changes the cluster.
     *
     * @param members the JSON fields of the body; empty for no body
     * @throws ToolException if the request fails, with {@link ExitStatus#UNKNOWN} if the change may have been applied
     */
    public Answer change(String method, String path, Map<String, ?> members) {
        HttpRequest.Builder request = request(path);
        if (members.isEmpty()) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            request.method(method, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(members)))
                    .header("Content-Type", "application/json");
        }
        return requireSuccess(send(request, ExitStatus.UNKNOWN));
    }

    /** Encodes the text as one path segment. */
    public static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    /** @throws ToolException if the host cannot be resolved */
    public HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(NodeUrls.forClient(URI.create(root + path))).timeout(timeout);
        access.token().ifPresent(secret -> request.header(AUTHORIZATION, BEARER + secret));
        return request;
    }

    public <T> HttpResponse<T> exchange(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) throws IOException, InterruptedException {
        return renewing(request, sent -> http.send(sent, body));
    }

    private interface Sender<T> {
        HttpResponse<T> send(HttpRequest request) throws IOException, InterruptedException;
    }

    /** A provider can withdraw a token's key at any time, so a refused login gets one more attempt with a new token. */
    private <T> HttpResponse<T> renewing(HttpRequest.Builder request, Sender<T> sender)
            throws IOException, InterruptedException {
        HttpRequest first = request.build();
        HttpResponse<T> response = sender.send(first);
        Optional<String> sent = first.headers().firstValue(AUTHORIZATION).map(text -> text.substring(BEARER.length()));
        if (response.statusCode() != UNAUTHENTICATED || sent.isEmpty()) {
            return response;
        }
        access.tokens().rejected(sent.get());
        String next = access.tokens().get();
        if (next.equals(sent.get())) {
            return response;
        }
        if (response.body() instanceof Closeable unread) {
            unread.close();
        }
        return sender.send(request.setHeader(AUTHORIZATION, BEARER + next).build());
    }

    /**
     * Explains a failure of {@link #exchange}.
     *
     * @param lost the exit status to use if the request may have arrived
     */
    public ToolException noAnswer(IOException failure, int lost) {
        if (failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException) {
            return new ToolException(ExitStatus.UNAVAILABLE, "No node answers at " + root + ". "
                    + (failure instanceof ConnectException ? "Check that it is running." : TIMEOUT_HINT));
        }
        if (NestedExceptionUtils.getRootCause(failure) instanceof CertificateExpiredException expired) {
            return new ToolException(ExitStatus.UNAVAILABLE, "The certificate of " + root + " has expired ("
                    + expired.getMessage() + "). Renew it, and replace the node's files.");
        }
        if (failure instanceof SSLException) {
            return new ToolException(failure instanceof SSLHandshakeException ? ExitStatus.UNAVAILABLE : lost,
                    "No secure connection to " + root + " (" + failure.getMessage() + "). Set the nodes' CA with --ca and, if"
                            + " required, a client certificate with --cert and --key. A node without TLS needs http://.");
        }
        return new ToolException(lost, "The node at " + root + " did not respond (" + failure + ").");
    }

    /** The request's own timeout ends when the headers arrive, so it does not limit a body that stalls. */
    private HttpResponse<byte[]> receive(HttpRequest request) throws IOException, InterruptedException {
        Future<HttpResponse<byte[]>> response = http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray());
        try {
            return response.get(timeout.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (TimeoutException _) {
            throw new HttpTimeoutException("the response stalled");
        } finally {
            response.cancel(true);
        }
    }

    /**
     * Also returns error responses.
     *
     * @param lost the exit status to use if the request may have arrived
     */
    public Answer send(HttpRequest.Builder request, int lost) {
        try {
            HttpResponse<byte[]> response =
                    renewing(request.header("Accept", "application/json, */*;q=0.1"), this::receive);
            Answer answer = Answer.of(response.statusCode(), response.body());
            return new Answer(answer.status(), answer.text(), answer.json(), response.headers().firstValue(CLUSTER_ID).orElse(""));
        } catch (IOException e) {
            ToolException failure = noAnswer(e, lost);
            throw new ToolException(failure.exitStatus(), failure.getMessage() + (failure.exitStatus() == ExitStatus.UNKNOWN
                    ? " The change may have been applied, or may be applied later."
                            + (request.build().uri().getPath().contains("/v1/cluster") ? " Check with 'kvctl status'." : "")
                    : " Nothing was done. --url or KVCTL_URL chooses another node."));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ToolException(lost, "Interrupted while waiting for the node at " + root + ".");
        }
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
