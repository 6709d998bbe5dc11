package io.canvass.kv.tools.cli;

import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * The TLS context and token for connecting to nodes. Immutable.
 *
 * @param tls empty for the JVM's default, which trusts public CAs and sends no client certificate
 * @param token the API token, if any
 */
public record Credentials(Optional<SSLContext> tls, Optional<String> token) {
    /** Omits the token. */
    @Override
    public String toString() {
        return "Access[tls=" + tls.isPresent() + ", token=" + token.isPresent() + "]";
    }
}
