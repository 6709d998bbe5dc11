package io.canvass.kv.tools;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Fetches JSON status reports from nodes. */
final class NodeStates implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Credentials access;
    private final HttpClient client;

    NodeStates(Credentials access) {
        this.access = access;
        this.client = access.client().connectTimeout(TIMEOUT).build();
    }

    /**
     * Sends one request. A 503 response is accepted, because health reports DOWN with that status.
     *
     * @param base the node's base URL
     * @throws IOException if no JSON arrives within {@link #TIMEOUT}; the message names the URL
     */
    JsonNode get(String base, String path) throws IOException, InterruptedException {
        String url = (base.endsWith("/") ? base.substring(0, base.length() - 1) : base) + path;
        HttpResponse<byte[]> response;
        try {
            response = client.send(
                    access.request(URI.create(url)).timeout(TIMEOUT).build(),
                    HttpResponse.BodyHandlers.ofByteArray());
        } catch (HttpTimeoutException e) {
            throw new IOException(url + " does not answer within " + TIMEOUT.toSeconds() + " s", e);
        } catch (ConnectException e) {
            throw new IOException(url + " does not answer: connection refused or host unreachable", e);
        } catch (IOException | IllegalArgumentException | ToolException e) {
            throw new IOException(url + " did not return a valid response (" + e.getMessage() + ")", e);
        }
        if (response.statusCode() != 200 && response.statusCode() != 503) {
            throw new IOException(url + " answered with status " + response.statusCode());
        }
        try {
            return JsonMapper.shared().readTree(response.body());
        } catch (JacksonException e) {
            throw new IOException(url + " did not answer with JSON", e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
