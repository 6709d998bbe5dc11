package io.canvass.kv.tools.cli;

import java.util.Optional;

import javax.net.ssl.SSLContext;

import io.canvass.client.TokenSource;

/**
 * The TLS context and token for connecting to nodes. Thread-safe.
 *
 * @param tls empty for the JVM's default, which trusts public CAs and sends no client certificate
 * @param tokens gives the current API token, or an empty text; may block while a login is renewed
 */
public record Credentials(Optional<SSLContext> tls, TokenSource tokens) {
    public Credentials(Optional<SSLContext> tls, Optional<String> token) {
        this(tls, () -> token.orElse(""));
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "Access[tls=" + tls.isPresent() + "]";
    }
}
