package io.canvass.client;

import java.util.HashMap;
import java.util.Map;

import javax.net.ssl.SSLContext;

/**
 * The credentials that nodes have not accepted for one request. A request can outlive its token or certificate, so it
 * is repeated if the client has others by then. Not thread-safe.
 */
final class Denials {
    /** A supplier may return another invalid token each time. */
    private static final int MAX_CREDENTIALS = 4;

    private final Calls calls;
    private final Map<Credentials, CanvassException> denied = new HashMap<>();

    record Credentials(String token, SSLContext tls) {
        @Override
        public String toString() {
            return "credentials";
        }
    }

    Denials(Calls calls) {
        this.calls = calls;
    }

    /**
     * The credentials for the next attempt.
     *
     * @throws CanvassException the earlier denial, if they are unchanged
     */
    Credentials requireUntried(String token) {
        Credentials next = new Credentials(token, calls.connections().tls());
        CanvassException denial = denied.get(next);
        if (denial != null) {
            throw denial;
        }
        return next;
    }

    /** Returns whether the error is about the credentials, and others may be tried. */
    boolean add(Credentials sent, CanvassException refusal) {
        if (!refusal.type().equals("unauthenticated")) {
            return false;
        }
        calls.tokens().rejected(sent.token());
        denied.put(sent, refusal);
        return denied.size() < MAX_CREDENTIALS;
    }

    void clear() {
        denied.clear();
    }
}
