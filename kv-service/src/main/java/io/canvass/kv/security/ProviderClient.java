package io.canvass.kv.security;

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
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import javax.net.ssl.SSLContext;

import io.canvass.kv.config.HostNames;
import io.canvass.kv.files.TextFile;
import io.canvass.raft.transport.GrowingLimit;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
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

    /**
     * @param url the issuer's
     * @param caFile empty for the CAs that Java trusts
     */
    public ProviderClient(String url, String caFile) throws IOException {
        this(url, caFile, newLimit());
    }

    /** @param limit shared by repeated attempts, so that a slow node still finishes one */
    ProviderClient(String url, String caFile, GrowingLimit limit) throws IOException {
        this.url = url;
        this.limit = limit;
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        http = (caFile.isEmpty() ? builder : builder.sslContext(trusting(Path.of(caFile)))).build();
    }

    static GrowingLimit newLimit() {
        return new GrowingLimit(FIRST_TIMEOUT, System::nanoTime);
    }

    static SSLContext trusting(Path caFile) throws IOException {
        try {
            PemSslStore trusted = PemSslStore.of(PemContent.of(TextFile.read(caFile)).getCertificates(), null);
            return SslBundle.of(new PemSslStoreBundle(null, trusted)).createSslContext();
        } catch (IllegalArgumentException | IllegalStateException _) {
            throw new IOException("the CA file has no valid PEM certificate");
        }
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

    /** The URL of a path below the issuer's. */
    String below(String path) {
        return url.replaceFirst("/$", "") + path;
    }

    /** Reads an address, such as {@code jwks_uri}, from the issuer's discovery document. */
    public String endpoint(String name) throws IOException {
        JsonNode document = json(get(below("/.well-known/openid-configuration"), Map.of()));
        if (!document.path("issuer").asString("").equals(url)) {
            throw new IOException("it calls itself " + Jwt.shown(document.path("issuer")) + ", not \"" + url + "\"");
        }
        return document.path(name).stringValueOpt().orElseThrow(() -> new IOException("it offers no " + name));
    }

    String get(String address, Map<String, String> headers) throws IOException {
        HttpRequest.Builder request = request(address);
        headers.forEach(request::header);
        return send(request.build(), Set.of(200));
    }

    /** Posts a form. Also returns OAuth's refusals, which have the member {@code error}. */
    public JsonNode post(String address, Map<String, String> form) throws IOException {
        String body = form.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        HttpRequest.Builder request = request(address).header("Content-Type", "application/x-www-form-urlencoded");
        return json(send(request.POST(HttpRequest.BodyPublishers.ofString(body)).build(), Set.of(200, 400, 401, 403)));
    }

    private HttpRequest.Builder request(String address) throws IOException {
        if (!isSecure(address) || (url.startsWith("https:") && !address.startsWith("https:"))) {
            throw new IOException(Jwt.shown(address) + " is not an HTTPS URL");
        }
        return HttpRequest.newBuilder(URI.create(address));
    }

    private String send(HttpRequest request, Set<Integer> expected) throws IOException {
        var body = HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_RESPONSE_BYTES);
        long limitNanos = limit.nanos();
        try {
            HttpResponse<String> response = http.sendAsync(request, body).get(limitNanos, TimeUnit.NANOSECONDS);
            if (!expected.contains(response.statusCode())) {
                throw new IOException(request.uri() + " returned status " + response.statusCode());
            }
            return response.body();
        } catch (ExecutionException e) {
            throw new IOException(request.uri() + " failed with " + e.getCause(), e);
        } catch (TimeoutException e) {
            limit.ranOut(limitNanos);
            long seconds = TimeUnit.NANOSECONDS.toSeconds(limitNanos);
            throw new IOException(request.uri() + " did not answer within " + seconds + " s", e);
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
