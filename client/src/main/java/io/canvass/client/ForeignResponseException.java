package io.canvass.client;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;

import org.jspecify.annotations.Nullable;

/** A response of a proxy or another server. Like a broken connection, it does not show whether a node got the request. */
final class ForeignResponseException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTED = 200;

    private final int status;
    private final boolean demandsTls;

    ForeignResponseException(Reply reply) {
        super(reply.demandsTls()
                ? "the port requires TLS, so its URL must begin with https://"
                : "the response with HTTP status " + reply.status() + " is not from Canvass" + explanation(reply));
        this.status = reply.status();
        this.demandsTls = reply.demandsTls();
    }

    private static String explanation(Reply reply) {
        int status = reply.status();
        if (status < 300) {
            return ", or a proxy has removed its header " + Reply.REQUEST_ID;
        }
        if (status < 400) {
            return reply.headers().firstValue("Location").map(target -> ". It redirects to " + quoted(target)).orElse("");
        }
        if (demandsCredentials(status)) {
            return ". A proxy or another server demands credentials of its own";
        }
        if (isTooLarge(status)) {
            return ". The request is too large for a proxy. Raise the proxy's limit, or send less";
        }
        return status == 403 ? ". A proxy or another server denies access, and may need credentials of its own" : "";
    }

    /** The user and the query of a URL can contain secrets. */
    private static String quoted(String url) {
        String shown = url.replaceAll("[^!-~]", "_").replaceFirst("[?#].*", "").replaceFirst("//[^/]*@", "//");
        return shown.substring(0, Math.min(shown.length(), MAX_QUOTED));
    }

    private static boolean demandsCredentials(int status) {
        return status == 401 || status == 407 || status == 511;
    }

    private static boolean isTooLarge(int status) {
        return status == 413 || status == 414 || status == 431;
    }

    /** Whether the failure is a proxy's refusal of the request's size. */
    static boolean showsTooLarge(@Nullable Throwable failure) {
        return failure instanceof ForeignResponseException foreign && isTooLarge(foreign.status);
    }

    boolean needsOtherSettings() {
        return demandsTls || demandsCredentials(status) || isTooLarge(status);
    }

    boolean demandsTls() {
        return demandsTls;
    }

    /** Whether the failure is a foreign response, other than a proxy's for a large request or a failing node. */
    static boolean suggestsWrongUrl(@Nullable Throwable failure) {
        return failure instanceof ForeignResponseException foreign
                && !Reply.isTemporary(foreign.status) && !isTooLarge(foreign.status);
    }

    /** Whether the failure is a page, a redirect or another protocol. A proxy that has lost its route sends an error instead. */
    static boolean showsAnotherService(@Nullable Throwable failure) {
        return failure instanceof ProtocolException || (failure instanceof ForeignResponseException foreign && foreign.status < 400);
    }

    /** The failure of a call that no retry can help. */
    CanvassException asRefusal(URI route, CanvassException.Outcome outcome) {
        return new CanvassException("http-" + status, Hints.describe(route, this), outcome, this);
    }
}
