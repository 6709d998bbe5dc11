package io.canvass.kv.tools.cli;

import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * The TLS context and token for connecting to nodes. Thread-safe.
 *
 * @param tls empty for the JVM's default, which trusts public CAs and sends no client certificate
 * @param tokens gives the current API token, if there is one
 */
public record Credentials(Optional<SSLContext> tls, Supplier<Optional<String>> tokens) {
    public Credentials(Optional<SSLContext> tls, Optional<String> token) {
        this(tls, () -> token);
    }

    /** May block while a login is renewed. */
    public Optional<String> token() {
        return tokens.get();
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "Access[tls=" + tls.isPresent() + "]";
    }
}
