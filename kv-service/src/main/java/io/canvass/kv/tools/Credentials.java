package io.canvass.kv.tools;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * The TLS context and token for connecting to nodes. Immutable.
 *
 * @param tls empty for the JVM's default, which trusts public CAs and sends no client certificate
 * @param token the API token, if any
 */
record Credentials(Optional<SSLContext> tls, Optional<String> token) {
    /** Uses the JVM's trust store and no credentials. */
    static Credentials plain() {
        return new Credentials(Optional.empty(), Optional.empty());
    }

    HttpClient.Builder client() {
        HttpClient.Builder builder = HttpClient.newBuilder();
        tls.ifPresent(builder::sslContext);
        return builder;
    }

    /** @throws ToolException if the host cannot be resolved */
    HttpRequest.Builder request(URI uri) {
        HttpRequest.Builder request = HttpRequest.newBuilder(NodeUrls.forClient(uri));
        token.ifPresent(secret -> request.header("Authorization", "Bearer " + secret));
        return request;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "Access[tls=" + tls.isPresent() + ", token=" + token.isPresent() + "]";
    }
}
