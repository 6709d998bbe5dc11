package io.canvass.kv.http.auth;

import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Consistency;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Callers;
import io.canvass.kv.security.AuditLog;
import io.canvass.kv.security.Call;
import io.canvass.kv.security.Caller;
import io.canvass.kv.security.DeniedException;
import io.canvass.kv.security.Security;
import io.canvass.kv.store.RequiredPermission;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.stereotype.Component;

/** Authorizes each request before its handler runs, and audits it afterwards. */
@Component
public final class Gate {
    private final Security security;
    private final AuditLog audit;
    private final ClusterCalls cluster;

    Gate(Security security, AuditLog audit, ClusterCalls cluster) {
        this.security = security;
        this.audit = audit;
        this.cluster = cluster;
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
                for (RequiredPermission need : access.needs().apply(request)) {
                    security.require(call, need);
                }
            }
        }
        return call;
    }

    /**
     * Like {@link #admit}, for control endpoints. The state machine does not authorize their changes. This method therefore
     * catches up with the leader and checks again, so that a revoked token cannot change the cluster through a stale node.
     */
    public Call admitControl(HttpServletRequest request, Access access) {
        Call call = admit(request, access);
        if (access.isAdministrative() && isChange(request) && call.caller() instanceof Caller.Known) {
            cluster.awaitFreshness(Consistency.LINEARIZABLE);
            admit(request, access);
        }
        return call;
    }

    /** The denial for a handler that declares no access rule. */
    DeniedException undeclared(HttpServletRequest request) {
        return security.undeclared(Callers.of(request, security));
    }

    /** Audits an admitted request after its response. */
    public void answered(HttpServletRequest request, Access access, int status) {
        if (isAudited(request, access) && status != 401 && status != 403) {
            audit.changed(Callers.of(request, security), status);
        }
    }

    /** Whether {@link #answered} writes to the log, which can block. */
    public boolean isAudited(HttpServletRequest request, Access access) {
        return isChange(request) && (access.isAdministrative() || audit.tellsWrites());
    }

    private static boolean isChange(HttpServletRequest request) {
        return switch (request.getMethod()) {
            case "GET", "HEAD", "OPTIONS" -> false;
            default -> true;
        };
    }
}
