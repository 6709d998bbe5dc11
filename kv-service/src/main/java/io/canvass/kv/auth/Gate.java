package io.canvass.kv.auth;

import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Callers;
import io.canvass.kv.security.AuditLog;
import io.canvass.kv.security.Call;
import io.canvass.kv.security.DeniedException;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.Need;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.stereotype.Component;

/** Authorizes each request before its handler runs, and audits it afterwards. */
@Component
public final class Gate {
    private final Security security;
    private final AuditLog audit;

    Gate(Security security, AuditLog audit) {
        this.security = security;
        this.audit = audit;
    }

    /**
     * Authenticates and authorizes a request.
     *
     * @throws DeniedException if the request is not allowed
     */
    public Call admit(HttpServletRequest request, Access access) {
        Call call = Callers.of(request, security);
        if (!access.isOpen()) {
            // Authenticate first, so that unknown callers learn nothing from validation errors.
            security.requireKnown(call);
            if (security.isOn()) {
                for (Need need : access.needs().apply(request)) {
                    security.require(call, need);
                }
            }
        }
        return call;
    }

    /** The denial for a handler that declares no access rule. */
    public DeniedException undeclared(HttpServletRequest request) {
        return security.undeclared(Callers.of(request, security));
    }

    /** Audits an admitted request after its response. */
    public void answered(HttpServletRequest request, Access access, int status) {
        boolean changed = switch (request.getMethod()) {
            case "GET", "HEAD", "OPTIONS" -> false;
            default -> true;
        };
        if (changed && (access.isOfCluster() || audit.tellsWrites()) && status != 401 && status != 403) {
            audit.changed(Callers.of(request, security), status);
        }
    }
}
