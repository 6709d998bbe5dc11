package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.net.Socket;

import javax.net.ssl.SSLContext;

import org.jspecify.annotations.Nullable;

/**
 * A client's credentials for a cluster.
 *
 * @param token empty for unauthenticated requests
 * @param tls trusts the nodes' certificates; null for plain HTTP
 */
public record Access(String token, @Nullable SSLContext tls) {
    public static final Access OPEN = new Access("", null);

    public Access withToken(String other) {
        return new Access(other, tls);
    }

    /** Returns a socket that is not connected yet. */
    public Socket socket() throws IOException {
        return tls == null ? new Socket() : tls.getSocketFactory().createSocket();
    }

    /** The Authorization header with its line end, or nothing. */
    public String header() {
        return token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    }
}
