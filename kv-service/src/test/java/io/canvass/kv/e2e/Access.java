package io.canvass.kv.e2e;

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
record Access(String token, @Nullable SSLContext tls) {
    static final Access OPEN = new Access("", null);

    Access withToken(String other) {
        return new Access(other, tls);
    }

    /** Returns a socket that is not connected yet. */
    Socket socket() throws IOException {
        return tls == null ? new Socket() : tls.getSocketFactory().createSocket();
    }

    /** The Authorization header with its line end, or nothing. */
    String header() {
        return token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n";
    }
}
