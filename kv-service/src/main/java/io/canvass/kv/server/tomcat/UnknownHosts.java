package io.canvass.kv.server.tomcat;

import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.node.config.WebSettings;
import io.canvass.kv.node.security.HostRule;
import jakarta.servlet.ServletException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

/** Applies the {@link HostRule} to every request but the probes, for which a load balancer may send any name. */
final class UnknownHosts extends ValveBase {
    private final Supplier<HostRule> rule;
    private final Supplier<ProblemResolver> problems;
    /** Methods and paths in their exact spelling. */
    private final Set<String> probes;

    /** The suppliers are first called for a request, because Tomcat is configured before the cluster's beans exist. */
    UnknownHosts(Supplier<HostRule> rule, Supplier<ProblemResolver> problems, WebSettings web) {
        super(true);
        this.rule = rule;
        this.problems = problems;
        String root = web.contextPath();
        String liveness = web.liveness();
        Stream<String> reads = Stream
                .of(root + "/livez", root + "/readyz", liveness, liveness.replaceFirst("liveness$", "readiness"))
                .flatMap(path -> Stream.of("GET " + path, "HEAD " + path));
        probes = Stream.concat(reads, Stream.of("OPTIONS " + root + "/"))
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        // The server name and isSecure follow the forwarded headers. A waiting request has passed already.
        String host = request.getHeader("Host");
        if (!rule.get().allows(host) && !request.getServletConnection().isSecure() && !request.isAsync()) {
            ProblemReplies.hideCluster(request);
            // Tomcat has already rejected a request that it could not parse.
            if (!response.isError() && !probes.contains(request.getMethod() + " " + request.getRequestURI())) {
                Problem refusal = Problem.of(ProblemType.UNKNOWN_HOST, HostRule.refusal(Excerpt.ofMessage(host)));
                problems.get().answer(request, response, refusal.asException());
                return;
            }
        }
        getNext().invoke(request, response);
    }
}
