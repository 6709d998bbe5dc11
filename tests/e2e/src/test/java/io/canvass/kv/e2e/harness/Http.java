package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The tests' HTTP client. It never retries a request. */
public final class Http implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.shared();

    private final HttpClient client;
    private final Duration timeout;
    /** Empty for unauthenticated requests. */
    private final String token;

    /** @param timeout the total time limit of one request */
    public Http(Duration timeout) {
        this(timeout, "");
    }

    /** @param token sent with every request */
    public Http(Duration timeout, String token) {
        this(timeout, Access.OPEN.withToken(token));
    }

    public Http(Duration timeout, Access access) {
        this.timeout = timeout;
        this.token = access.token();
        // Force HTTP/1.1, like curl. By default, Java's client requests an upgrade to HTTP/2.
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeout);
        this.client = (access.tls() == null ? builder : builder.sslContext(access.tls())).build();
    }

    public Reply get(String url) {
        return send(request(url).GET());
    }

    /** @param headers alternating names and values */
    public Reply put(String url, String body, String... headers) {
        HttpRequest.Builder request = request(url).PUT(BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return send(request);
    }

    Reply put(String url, byte[] body) {
        return send(request(url).PUT(BodyPublishers.ofByteArray(body)));
    }

    /**
     * @param json the body; empty for none
     * @param headers alternating names and values
     */
    public Reply send(String method, String url, String json, String... headers) {
        HttpRequest.Builder request = request(url);
        if (headers.length > 0) {
            request.headers(headers);
        }
        if (json.isEmpty()) {
            return send(request.method(method, BodyPublishers.noBody()));
        }
        return send(request.method(method, BodyPublishers.ofString(json)).header("Content-Type", "application/json"));
    }

    public Reply sendLines(String url, String lines) {
        return send(request(url).POST(BodyPublishers.ofString(lines)).header("Content-Type", "application/x-ndjson"));
    }

    /** @param headers alternating names and values, including Content-Type */
    public Reply postBody(String url, String body, String... headers) {
        return send(request(url).POST(BodyPublishers.ofString(body)).headers(headers));
    }

    public Reply post(String url) {
        return send(request(url).POST(BodyPublishers.noBody()));
    }

    public Reply post(String url, String... headers) {
        return send(request(url).POST(BodyPublishers.noBody()).headers(headers));
    }

    public Reply delete(String url) {
        return send(request(url).DELETE());
    }

    /** @param tag the If-Match value, including quotes */
    public Reply deleteIf(String url, String tag) {
        return send(request(url).DELETE().header("If-Match", tag));
    }

    /** Passes on the lines of a response until it ends, or until the thread is interrupted. Returns how it ended. */
    String stream(String url, Consumer<String> lines) {
        try {
            HttpResponse<Stream<String>> response = client.send(request(url).build(), BodyHandlers.ofLines());
            try (Stream<String> body = response.body()) {
                String last = "";
                for (Iterator<String> next = body.filter(line -> !line.isEmpty()).iterator(); next.hasNext(); ) {
                    last = next.next();
                    lines.accept(last);
                }
                return response.statusCode() + " " + last;
            }
        } catch (IOException | UncheckedIOException e) {
            return e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e.toString();
        }
    }

    private HttpRequest.Builder request(String url) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(timeout);
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    private Reply send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            String etag = response.headers().firstValue("ETag").orElse("");
            long version = response.headers().firstValueAsLong("Kv-Version").orElse(0);
            boolean last = response.headers().firstValue("Connection").filter("close"::equalsIgnoreCase).isPresent();
            return new Reply(Reach.ANSWERED, response.statusCode(), etag, version, response.body(), last);
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return new Reply(Reach.NOT_CONNECTED, 0, "", 0, e.toString(), true);
        } catch (IOException e) {
            return new Reply(Reach.LOST, 0, "", 0, e.toString(), true);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new IOException("Interrupted", e));
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
        client.close();
    }

    /** How far a request got. */
    public enum Reach {
        /** The request was not sent. */
        NOT_CONNECTED,
        /** The request may have been applied, but got no response. */
        LOST,
        ANSWERED
    }

    /**
     * @param status 0 if there was no response
     * @param etag empty if absent
     * @param version the key's version, or 0 if absent
     * @param body the response body, or the error if there was no response
     * @param last whether the response closed the connection
     */
    public record Reply(Reach reach, int status, String etag, long version, String body, boolean last) {
        public boolean isSuccess() {
            return status >= 200 && status < 300;
        }

        public JsonNode json() {
            return JSON.readTree(body);
        }

        /** What a client may conclude about a write (docs/reference/errors.md). */
        public Outcome outcome() {
            if (isSuccess()) {
                return Outcome.ACKNOWLEDGED;
            }
            if (status == 412) {
                return Outcome.PRECONDITION_FAILED;
            }
            boolean refused = reach == Reach.NOT_CONNECTED
                    || (reach == Reach.ANSWERED && body.contains("\"outcome\":\"not-applied\""));
            return refused ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
        }
    }

    public enum Outcome {
        ACKNOWLEDGED,
        PRECONDITION_FAILED,
        NOT_APPLIED,
        UNKNOWN
    }
}
