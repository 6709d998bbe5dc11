package io.canvass.kv.http.auth;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Callers;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.node.security.Call;
import io.canvass.kv.node.security.DeniedException;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.Admission;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.stereotype.Component;

/** Tells the service layer who sent a request, and which rights its endpoint requires. */
@Component
public final class Gate {
    private final Security security;
    private final Admission admission;

    Gate(Security security, Admission admission) {
        this.security = security;
        this.admission = admission;
    }

    /** See {@link Callers#pending}. */
    public Optional<? extends CompletableFuture<?>> pending(HttpServletRequest request) {
        return Callers.pending(request, security);
    }

    /** Authenticates and authorizes a request. */
    public Call authorize(HttpServletRequest request, Access access) {
        Call call = Callers.of(request, security);
        if (!access.isOpen()) {
            admission.authorize(call, () -> access.needs().apply(request));
        }
        return call;
    }

    /** Like {@link #authorize}, for control endpoints. The state machine does not authorize their changes. */
    public Call authorizeControl(HttpServletRequest request, Access access) {
        if (effect(request, access) != Admission.Effect.ADMINISTER) {
            return authorize(request, access);
        }
        Call call = Callers.of(request, security);
        admission.authorizeWithLeader(call, () -> access.needs().apply(request));
        return call;
    }

    /** The denial for a handler that declares no access rule. */
    DeniedException undeclared(HttpServletRequest request) {
        return security.undeclared(Callers.of(request, security));
    }

    /** Audits an authorized request after its response. */
    public void answered(HttpServletRequest request, Access access, int status) {
        if (status != 401 && status != 403) {
            admission.audit(Callers.of(request, security), effect(request, access), status);
        }
    }

    /** Whether {@link #answered} writes to the log, which can block. */
    public boolean isAudited(HttpServletRequest request, Access access) {
        return admission.isAudited(effect(request, access));
    }

    private static Admission.Effect effect(HttpServletRequest request, Access access) {
        // The console posts a text only to have its syntax checked.
        return RawPath.of(request).equals("/ui/check") ? Admission.Effect.READ : switch (request.getMethod()) {
            case "GET", "HEAD", "OPTIONS" -> Admission.Effect.READ;
            default -> access.isAdministrative() ? Admission.Effect.ADMINISTER : Admission.Effect.WRITE;
        };
    }
}
