package io.canvass.kv.tools;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

import javax.net.ssl.SSLException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to one node, without retries. Reports a failure with the node's error message. */
final class ClusterClient implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final int UNAUTHENTICATED = 401;
    /** The node's error message mentions an HTTP header, but kvctl users need to know the command-line options. */
    private static final String CREDENTIALS_HINT =
            " Pass a token with --token-file or KVCTL_TOKEN, or a certificate with --cert and --key.";
    private static final JsonMapper JSON = JsonMapper.shared();

    private final String root;
    private final Duration timeout;
    private final Credentials access;
    private final HttpClient http;

    /** @param url the node's base URL, with or without a trailing slash */
    ClusterClient(URI url, Duration timeout, Credentials access) {
        this.access = access;
        String text = url.toString();
        this.root = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
        this.timeout = timeout;
        this.http = access.client()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT.compareTo(timeout) < 0 ? CONNECT_TIMEOUT : timeout)
                .build();
    }

    /** @param status 2xx, except in the result of {@link ClusterClient#getAnyStatus} */
    record Answer(int status, String text, JsonNode json) {}

    /** @throws ToolException if the request fails */
    Answer get(String path) {
        return requireSuccess(send(request(path).GET(), ExitStatus.UNAVAILABLE));
    }

    /** Like {@link #get}, but also returns error responses. */
    Answer getAnyStatus(String path) {
        return send(request(path).GET(), ExitStatus.UNAVAILABLE);
    }

    /**
     * Sends a request that changes the cluster.
     *
     * @param members the JSON fields of the body; empty for no body
     * @throws ToolException if the request fails, with {@link ExitStatus#UNKNOWN} if the change may have been applied
     */
    Answer change(String method, String path, Map<String, String> members) {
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
    static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Override
    public void close() {
        http.close();
    }

    private HttpRequest.Builder request(String path) {
        return access.request(URI.create(root + path));
    }

    /** @param lost the exit status to use if the request may have arrived but got no response */
    private Answer send(HttpRequest.Builder request, int lost) {
        try {
            HttpResponse<String> response = http.send(
                    request.timeout(timeout).header("Accept", "application/json, */*;q=0.1").build(),
                    HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            return new Answer(response.statusCode(), response.body(), parsed(response.body()));
        } catch (ConnectException | HttpConnectTimeoutException e) {
            throw new ToolException(
                    ExitStatus.UNAVAILABLE, "No node answers at " + root + ". Nothing was done. Check that the node is"
                            + " running, or choose another node with --url or KVCTL_URL.");
        } catch (SSLException e) {
            throw new ToolException(ExitStatus.UNAVAILABLE, "No secure connection to " + root + " ("
                    + e.getMessage() + "). Nothing was done. Set the nodes' CA with --ca and, if required, a client"
                    + " certificate with --cert and --key.");
        } catch (IOException e) {
            throw new ToolException(lost, "The node at " + root + " did not respond (" + e + ")."
                    + (lost == ExitStatus.UNKNOWN ? " The change may have been applied, or may be applied later."
                            + " Check with 'kvctl status'." : ""));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ToolException(lost, "Interrupted while waiting for the node at " + root + ".");
        }
    }

    /** An unknown outcome and a rejection get different exit statuses. */
    private static Answer requireSuccess(Answer answer) {
        if (answer.status() >= 200 && answer.status() < 300) {
            return answer;
        }
        throw failure(answer);
    }

    static ToolException failure(Answer answer) {
        String detail = answer.json().path("detail").asString("");
        int exit = answer.json().path("outcome").asString("").equals("unknown")
                ? ExitStatus.UNKNOWN
                : answer.status() == 503 || answer.status() == 429 ? ExitStatus.UNAVAILABLE : ExitStatus.REFUSED;
        if (detail.isEmpty()) {
            return new ToolException(exit, "The server returned status " + answer.status() + ", but not a Canvass response.");
        }
        return new ToolException(exit, answer.status() == UNAUTHENTICATED ? detail + CREDENTIALS_HINT : detail);
    }

    static JsonNode parsed(String text) {
        try {
            return JSON.readTree(text);
        } catch (JacksonException e) {
            return JSON.createObjectNode();
        }
    }
}
