package io.canvass.kv.server;

import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import jakarta.servlet.ServletException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes that a browser sends for a page from another site. It follows Go's
 * <a href="https://pkg.go.dev/net/http#CrossOriginProtection">CrossOriginProtection</a>, and adds a check against DNS rebinding.
 */
final class CrossOriginWrites extends ValveBase {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private final Rule rule;
    private final Supplier<ProblemResolver> problems;

    /**
     * Decides from the headers that a page cannot forge.
     *
     * @param trusted origins in lower case
     * @param loopbackIsTheOnlyGuard whether the node relies on being unreachable from other machines
     */
    record Rule(Set<String> trusted, boolean loopbackIsTheOnlyGuard) {
        /** Hosts that no DNS server can point elsewhere: localhost and IP addresses. */
        private static final Pattern FIXED_HOST = Pattern.compile("(([^:]+\\.)?localhost\\.?|[0-9.]+|\\[[0-9a-f:.]+])(:[0-9]+)?");

        static Rule of(KvProperties.Security security) {
            return new Rule(
                    security.trustedOrigins().stream().map(Rule::lowerCase).collect(Collectors.toUnmodifiableSet()),
                    !security.authentication() && !security.insecure());
        }

        boolean allows(@Nullable String site, @Nullable String originHeader, @Nullable String hostHeader) {
            String origin = lowerCase(originHeader);
            if (trusted.contains(origin)) {
                return true;
            }
            if (site != null && !site.isEmpty()) {
                return site.equals("same-origin") || site.equals("none");
            }
            if (origin.isEmpty()) {
                return true;
            }
            // Browsers omit Sec-Fetch-Site for plain HTTP to a name. The name's owner can point it at 127.0.0.1.
            String host = lowerCase(hostHeader);
            return origin.equals("https://" + host)
                    || (origin.equals("http://" + host) && (!loopbackIsTheOnlyGuard || FIXED_HOST.matcher(host).matches()));
        }

        private static String lowerCase(@Nullable String text) {
            return text == null ? "" : text.toLowerCase(Locale.ROOT);
        }
    }

    /** @param problems resolved at the first refusal, because Tomcat is configured before the cluster's beans exist */
    CrossOriginWrites(Rule rule, Supplier<ProblemResolver> problems) {
        super(true);
        this.rule = rule;
        this.problems = problems;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        // Tomcat has already rejected a request that it could not parse.
        if (response.isError()
                || SAFE_METHODS.contains(request.getMethod())
                || rule.allows(request.getHeader("Sec-Fetch-Site"), request.getHeader("Origin"), host(request))) {
            getNext().invoke(request, response);
            return;
        }
        problems.get().answer(request, response, Problem.of(ProblemType.CROSS_ORIGIN, "A browser sent this request for a page"
                + " that this node does not trust. Nothing was done. To allow it, add the page's origin to"
                + " kv.security.trusted-origins.").asException());
    }

    /** HTTP/2 has no Host header. */
    private static String host(Request request) {
        String header = request.getHeader("Host");
        if (header != null) {
            return header;
        }
        int port = request.getServerPort();
        return port == (request.isSecure() ? 443 : 80) ? request.getServerName() : request.getServerName() + ":" + port;
    }
}
