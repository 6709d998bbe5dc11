package io.canvass.kv.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

import io.canvass.kv.auth.Gate;
import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.error.ProblemResolver;
import io.canvass.kv.http.problem.ContainerProblems;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.security.Call;
import io.canvass.kv.tracing.Spans;
import io.micrometer.tracing.Tracer;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * Dispatches every API request. It finds the endpoint, applies the rate limit, checks rights, runs the handler and records
 * the time. Exceptions become problems.
 *
 * <p>HEAD runs the GET handler, and Tomcat drops the body.
 */
@Component
final class KvRoutes {
    private static final String UNKNOWN_TEMPLATE = "UNKNOWN";
    private static final String NOT_FOUND_TEMPLATE = "NOT_FOUND";

    private final RouteTable table;
    private final ProblemResolver problems;
    private final RequestTimers timers;
    private final ClusterCalls cluster;
    private final RateLimits rates;
    private final Gate gate;
    private final Spans spans;

    KvRoutes(
            List<Endpoints> components,
            ProblemResolver problems,
            RequestTimers timers,
            ClusterCalls cluster,
            RateLimits rates,
            Gate gate,
            ObjectProvider<Spans> spans) {
        this.table = new RouteTable(
                components.stream().flatMap(component -> component.endpoints().stream()).toList());
        this.problems = problems;
        this.timers = timers;
        this.cluster = cluster;
        this.rates = rates;
        this.gate = gate;
        this.spans = spans.getIfAvailable(() -> Spans.OFF);
    }

    List<Endpoint> endpoints() {
        return table.endpoints();
    }

    void route(HttpServletRequest request, HttpServletResponse response) {
        String path = RawPath.of(request);
        Optional<Endpoint> endpoint = find(path, request);
        if (spans.areOn()) {
            traced(path, endpoint, request, response);
        } else {
            timed(path, endpoint, request, response);
        }
    }

    /** Names the span as Spring would. */
    private void traced(
            String path, Optional<Endpoint> endpoint, HttpServletRequest request, HttpServletResponse response) {
        String template = uriTag(endpoint, request);
        Spans.Work work = spans.serve("http " + request.getMethod().toLowerCase(Locale.ROOT) + " " + template, request::getHeader);
        try (Tracer.SpanInScope _ = work.enter()) {
            timed(path, endpoint, request, response);
        } finally {
            work.tag("status", Integer.toString(response.getStatus())).end();
        }
    }

    private void timed(
            String path, Optional<Endpoint> endpoint, HttpServletRequest request, HttpServletResponse response) {
        long startNanos = System.nanoTime();
        Access admitted = null;
        try {
            if (isData(endpoint, request)) {
                rates.admit(request);
                KeyPath.requireNoParameters(path);
            }
            Endpoint found = endpoint.orElseThrow(KvRoutes::notFound);
            String method = handlerMethod(request);
            Endpoint.@Nullable Handler handler = found.handlers().get(method);
            if (handler == null) {
                answerOtherMethod(found, request, response);
                return;
            }
            Access access = Objects.requireNonNull(found.access().get(method));
            Call call = found.isControl() ? gate.admitControl(request, access) : gate.admit(request, access);
            admitted = access;
            if (found.isControl() || Routing.takes(request, response, cluster)) {
                handle(handler, call, request, response);
            }
        } catch (IOException | ProblemException e) {
            problems.answer(request, response, e);
        } catch (RuntimeException e) {
            boolean begun = response.isCommitted();
            problems.answer(request, response, e);
            if (begun) {
                // Rethrowing makes Tomcat close the connection, so the client sees that the response is incomplete.
                throw e;
            }
        } finally {
            if (admitted != null) {
                gate.answered(request, admitted, response.getStatus());
            }
            String template = uriTag(endpoint, request);
            timers.record(request.getMethod(), template, response.getStatus(), System.nanoTime() - startNanos);
        }
    }

    /** Binds the caller to this thread, so that the handler's reads and writes are checked against its rights. */
    private static void handle(
            Endpoint.Handler handler, Call call, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        ScopedValue.where(Call.CURRENT, call).<@Nullable Void, IOException>call(() -> {
            handler.handle(request, response);
            return null;
        });
    }

    private static List<String> allowed(Endpoint endpoint) {
        List<String> allowed = new ArrayList<>();
        for (String method : endpoint.handlers().keySet()) {
            allowed.add(method);
            if (method.equals("GET")) {
                allowed.add("HEAD");
            }
        }
        allowed.add("OPTIONS");
        return allowed;
    }

    private static ProblemException notFound() {
        return Problem.of(ProblemType.NOT_FOUND, "Nothing is served under this path. Only keys and names may be"
                + " percent-encoded. Nothing was done. Keys are under " + KeyPath.TEXT_ROOT
                + "{key}.").asException();
    }

    private Optional<Endpoint> find(String path, HttpServletRequest request) {
        // The root exists only for health checks, so its other methods get 404 instead of 405.
        return path.equals("/") && !request.getMethod().equals("OPTIONS") ? Optional.empty() : table.find(path);
    }

    /** Whether the request is for a data endpoint, or for an unknown path under the prefix of one. */
    private boolean isData(Optional<Endpoint> endpoint, HttpServletRequest request) {
        return endpoint.isPresent()
                ? !endpoint.get().isControl()
                : table.isUnderDataRoot(request.getServletPath() + Objects.requireNonNullElse(request.getPathInfo(), ""));
    }

    /** The route's name in metrics and spans. Outside the data API, unmatched requests get the same names as in Spring. */
    private String uriTag(Optional<Endpoint> endpoint, HttpServletRequest request) {
        if (endpoint.isEmpty()) {
            return isData(endpoint, request) ? UNKNOWN_TEMPLATE : NOT_FOUND_TEMPLATE;
        }
        Endpoint found = endpoint.get();
        return found.isControl() && !found.handlers().containsKey(handlerMethod(request)) ? UNKNOWN_TEMPLATE : found.template();
    }

    private static String handlerMethod(HttpServletRequest request) {
        return request.getMethod().equals("HEAD") ? "GET" : request.getMethod();
    }

    /** Answers OPTIONS, and rejects any other method that has no handler. */
    private void answerOtherMethod(Endpoint endpoint, HttpServletRequest request, HttpServletResponse response) {
        boolean options = request.getMethod().equals("OPTIONS");
        if (options || !endpoint.isControl()) {
            gate.admit(request, Access.KNOWN);
        }
        if (!options) {
            throw ContainerProblems.methodNotAllowed(request.getMethod(), List.copyOf(endpoint.handlers().keySet())).asException();
        }
        response.setHeader("Allow", String.join(", ", allowed(endpoint)));
    }
}
