package io.canvass.kv.http.auth;

import java.util.Optional;
import java.util.Set;

import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.node.config.WebSettings;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.webmvc.error.ErrorController;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.util.ServletRequestPathUtils;

/**
 * Applies the {@link Gate} to the handlers that Spring provides: the actuator on either port and the
 * error page. It checks the matched handler, so a different spelling of the path cannot bypass it. Any other handler is
 * denied.
 */
final class SpringGate implements HandlerInterceptor {
    private static final String ACCESS = SpringGate.class.getName();
    private static final String ACTUATOR = "org.springframework.boot.webmvc.actuate.";
    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");

    private final Gate gate;
    private final String health;
    private final String heapDump;

    SpringGate(Gate gate, WebSettings web) {
        this.gate = gate;
        health = web.endpoint("health");
        heapDump = web.endpoint("heapdump");
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        if (request.getDispatcherType() == DispatcherType.ERROR) {
            return true;
        }
        Optional<Access> access = access(request, handler);
        if (access.isEmpty()) {
            throw gate.undeclared(request);
        }
        gate.authorizeControl(request, access.get());
        requireValidQuery(request);
        request.setAttribute(ACCESS, access.get());
        return true;
    }

    /** The actuator lets the web server parse the query string, and its failure there would count as the node's fault. */
    private static void requireValidQuery(HttpServletRequest request) {
        try {
            request.getParameterMap();
        } catch (IllegalStateException _) {
            throw Problem.of(ProblemType.INVALID_REQUEST, "The query string is malformed, or is not percent-encoded UTF-8. Nothing was done.")
                    .asException();
        }
    }

    @Override
    public void afterCompletion(
            HttpServletRequest request, HttpServletResponse response, Object handler, @Nullable Exception failure) {
        if (request.getAttribute(ACCESS) instanceof Access access) {
            gate.answered(request, access, response.getStatus());
        }
    }

    /** Returns empty for an unknown kind of handler. */
    private Optional<Access> access(HttpServletRequest request, Object handler) {
        if (handler instanceof HandlerMethod method) {
            if (ErrorController.class.isAssignableFrom(method.getBeanType())) {
                return Optional.of(Access.OPEN);
            }
            String type = method.getBeanType().getName();
            if (type.startsWith(ACTUATOR)) {
                return Optional.of(toActuator(request));
            }
            if (request.getMethod().equals("OPTIONS")) {
                // Spring's built-in handler, which lists the methods of a path.
                return Optional.of(Access.KNOWN);
            }
        }
        return Optional.empty();
    }

    /** Uses the matched pattern, which the client cannot forge. */
    private Access toActuator(HttpServletRequest request) {
        String pattern = String.valueOf(request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE));
        // A heap dump holds the tokens of other callers.
        if (!READS.contains(request.getMethod()) || pattern.equals(heapDump)) {
            return Access.to(Right.ADMIN);
        }
        boolean probe = pattern.equals("/livez") || pattern.equals("/readyz")
                || (pattern.equals(health + "/**") && namesProbeGroup(request));
        return probe ? Access.OPEN : Access.to(Right.MONITOR);
    }

    /** All health groups share one pattern, so only the exact spelling of these two counts. */
    private boolean namesProbeGroup(HttpServletRequest request) {
        String path = ServletRequestPathUtils.getParsedRequestPath(request).pathWithinApplication().value();
        return path.equals(health + "/liveness") || path.equals(health + "/readiness");
    }
}
