package io.canvass.kv.http.request;

import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.Caller;
import io.canvass.kv.node.security.Security;
import jakarta.servlet.http.HttpServletRequest;

/** Identifies the sender of a request. */
public final class Callers {
    private static final String CALL = Callers.class.getName();
    /** Where the container puts the client's certificates (Servlet specification, section 3.10). */
    private static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

    /** Takes the place of {@code Authorization}, which a proxy may need for its own login. */
    private static final String TOKEN = "Kv-Token";

    private Callers() {}

    /** An event loop calls this first, and must not call {@link #of} before the result has completed. */
    public static Optional<CompletableFuture<Caller>> pending(HttpServletRequest request, Security security) {
        if (security.issuers().isEmpty()) {
            return Optional.empty();
        }
        Caller caller = identify(request, security);
        request.setAttribute(CALL, caller);
        return caller.pending().filter(check -> !check.isDone());
    }

    /** Authenticates once per request, and caches the result. Waits for the check of a new JWT. */
    public static Call of(HttpServletRequest request, Security security) {
        if (request.getAttribute(CALL) instanceof Call known) {
            return known;
        }
        Call call = new Call(
                identify(request, security).awaited(), request.getMethod(), RawPath.of(request),
                request.getRemoteAddr(), RequestIds.of(request));
        request.setAttribute(CALL, call);
        return call;
    }

    /** Whether authentication is on and the request has no valid token or certificate. The request may be malformed. */
    public static boolean isUnauthenticated(HttpServletRequest request, Security security) {
        if (!security.isOn()) {
            return false;
        }
        Caller caller = request.getAttribute(CALL) instanceof Call known ? known.caller() : identify(request, security);
        return caller instanceof Caller.Nobody;
    }

    private static Caller identify(HttpServletRequest request, Security security) {
        if (request.getAttribute(CALL) instanceof Caller identified) {
            return identified;
        }
        boolean bare = request.getHeader(TOKEN) != null;
        String name = bare ? TOKEN : "Authorization";
        List<String> headers = Collections.list(request.getHeaders(name));
        if (headers.size() > 1) {
            // A proxy and this node might each use a different one.
            return new Caller.Nobody("The request has several " + name + " headers.");
        }
        Optional<String> authorization =
                headers.isEmpty() ? Optional.empty() : Optional.of(bare ? "Bearer " + headers.getFirst() : headers.getFirst());
        List<X509Certificate> certificates =
                request.getAttribute(CERTIFICATES) instanceof X509Certificate[] shown ? List.of(shown) : List.of();
        return security.identify(authorization, certificates, String.valueOf(request.getRemoteAddr()));
    }
}
