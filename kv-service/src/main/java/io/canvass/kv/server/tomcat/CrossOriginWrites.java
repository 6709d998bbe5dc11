package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;

import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.node.security.HostRule;
import io.canvass.kv.node.security.OriginRule;
import jakarta.servlet.ServletException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/**
 * Refuses writes that a browser sends for a page from another site. It follows Go's
 * <a href="https://pkg.go.dev/net/http#CrossOriginProtection">CrossOriginProtection</a>.
 */
final class CrossOriginWrites extends ValveBase {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final OriginRule rule;
    private final Supplier<HostRule> hosts;
    private final Supplier<ProblemResolver> problems;

    /** @param problems resolved at the first refusal, because Tomcat is configured before the cluster's beans exist */
    CrossOriginWrites(OriginRule rule, Supplier<HostRule> hosts, Supplier<ProblemResolver> problems) {
        super(true);
        this.rule = rule;
        this.hosts = hosts;
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        // Tomcat has already rejected a request that it could not parse.
        if (response.isError() || SAFE_METHODS.contains(request.getMethod()) || isTrusted(request)) {
            getNext().invoke(request, response);
            return;
        }
        problems.get().answer(request, response, Problem.of(ProblemType.CROSS_ORIGIN, "A browser sent this request for a page"
                + " that this node does not trust. Nothing was done. To allow it, add the page's origin to"
                + " kv.security.trusted-origins.").asException());
    }

    /**
     * The console's header needs a CORS preflight, which no node grants. So its page has the origin that it calls,
     * whatever a proxy made of {@code Host}. That is also true after DNS rebinding, so the origin's name must be known.
     */
    private boolean isTrusted(Request request) {
        String site = request.getHeader("Sec-Fetch-Site");
        String origin = request.getHeader("Origin");
        return rule.allows(site, origin, request.getHeader("Host"))
                || (site == null && request.getHeader("Kv-Console") != null && hosts.get().allowsOrigin(origin));
    }
}
