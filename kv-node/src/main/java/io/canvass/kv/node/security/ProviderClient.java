package io.canvass.kv.node.security;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.canvass.kv.node.config.HostNames;
import io.canvass.kv.node.support.files.PemFiles;
import io.canvass.raft.transport.GrowingLimit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls an OpenID Connect provider. It follows no redirect, and limits the time and size of each response. */
public final class ProviderClient implements AutoCloseable {
    static final int MAX_RESPONSE_BYTES = 1 << 20;

    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);

    private final String url;
    private final HttpClient http;
    private final GrowingLimit limit;
    private final ProviderProxy proxy;
    private @Nullable JsonNode discovery;

    /**
     * Uses the proxy of the variable {@code HTTPS_PROXY}.
     *
     * @param url the issuer's
     * @param caFile empty for the CAs that Java trusts
     */
    public ProviderClient(String url, String caFile) throws IOException {
        this(url, caFile, ProviderProxy.ofVariables(System.getenv()), newLimit());
    }

    /** @param limit shared by repeated attempts, so that a slow node still finishes one */
    ProviderClient(String url, String caFile, ProviderProxy proxy, GrowingLimit limit) throws IOException {
        this.url = url;
        this.proxy = proxy;
        this.limit = limit;
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(proxy);
        if (!caFile.isEmpty()) {
            builder.sslContext(PemFiles.trusting(Path.of(caFile)).createSslContext());
        }
        http = builder.build();
    }

    static GrowingLimit newLimit() {
        return new GrowingLimit(FIRST_TIMEOUT, System::nanoTime);
    }

    /** Whether the text is an HTTPS URL, or an HTTP URL of this machine. */
    static boolean isSecure(String text) {
        try {
            URI uri = new URI(text);
            return uri.getHost() != null && uri.getRawUserInfo() == null && uri.getPort() <= Character.MAX_VALUE
                    && (text.startsWith("https:") || (text.startsWith("http:") && HostNames.isLoopback(uri.getHost())));
        } catch (URISyntaxException _) {
            return false;
        }
    }

    /** Whether the issuer may have an endpoint at this address. */
    static boolean isEndpoint(String issuerUrl, String address) {
        return isSecure(address) && (!issuerUrl.startsWith("https:") || address.startsWith("https:"));
    }

    /** The URL of a path below the issuer's. */
    String below(String path) {
        return url.replaceFirst("/$", "") + path;
    }

    /** Reads an address, such as {@code jwks_uri}, from the issuer's discovery document. */
    public String endpoint(String name) throws IOException {
        return findEndpoint(name).orElseThrow(() -> new IOException("it offers no " + name));
    }

    /** Like {@link #endpoint}, for one that a provider may lack. */
    public Optional<String> findEndpoint(String name) throws IOException {
        if (discovery == null) {
            discovery = json(get(below("/.well-known/openid-configuration"), Map.of()));
        }
        if (!discovery.path("issuer").asString("").equals(url)) {
            throw new IOException("it calls itself " + Jwt.shown(discovery.path("issuer")) + ", not \"" + url + "\"");
        }
        return discovery.path(name).stringValueOpt();
    }

    String get(String address, Map<String, String> headers) throws IOException {
        HttpRequest.Builder request = request(address);
        headers.forEach(request::header);
        return send(request.build(), _ -> false);
    }

    /** Posts a form. Also returns OAuth's refusals, which have the member {@code error}. */
    public JsonNode post(String address, Map<String, String> form) throws IOException {
        String body = form.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        HttpRequest.Builder request = request(address).header("Content-Type", "application/x-www-form-urlencoded");
        return json(send(request.POST(HttpRequest.BodyPublishers.ofString(body)).build(), ProviderClient::isRefusal));
    }

    /** RFC 6749 asks for 400, but providers also use 403, 428 and 429. */
    private static boolean isRefusal(HttpResponse<String> response) {
        try {
            // A proxy's 407 has no body.
            return response.statusCode() / 100 == 4 && response.body() != null && json(response.body()).has("error");
        } catch (IOException _) {
            return false;
        }
    }

    private HttpRequest.Builder request(String address) throws IOException {
        if (!isEndpoint(url, address)) {
            throw new IOException(Jwt.shown(address) + " is not an HTTPS URL");
        }
        URI uri = URI.create(address);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        proxy.authorization(uri).ifPresent(value -> request.header("Proxy-Authorization", value));
        return request;
    }

    private String send(HttpRequest request, Predicate<HttpResponse<String>> isExpected) throws IOException {
        String target = request.uri() + proxy.address(request.uri()).map(" through the proxy "::concat).orElse("");
        var body = HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_RESPONSE_BYTES);
        long limitNanos = limit.nanos();
        try {
            HttpResponse<String> response = http.sendAsync(request, body).get(limitNanos, TimeUnit.NANOSECONDS);
            if (response.statusCode() != 200 && !isExpected.test(response)) {
                throw new IOException(target + " returned status " + response.statusCode());
            }
            return response.body();
        } catch (ExecutionException e) {
            throw new IOException(target + " failed with " + e.getCause(), e);
        } catch (TimeoutException e) {
            limit.ranOut(limitNanos);
            long seconds = TimeUnit.NANOSECONDS.toSeconds(limitNanos);
            throw new IOException(target + " did not answer within " + seconds + " s", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the call was interrupted");
        }
    }

    private static JsonNode json(String text) throws IOException {
        try {
            return JsonMapper.shared().readTree(text);
        } catch (JacksonException _) {
            throw new IOException("its response is not JSON");
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
