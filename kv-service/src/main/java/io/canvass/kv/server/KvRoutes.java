package io.canvass.kv.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

import io.canvass.kv.http.auth.Gate;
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
import io.canvass.kv.http.request.PendingReply;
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
 * the time. Exceptions become error responses.
 *
 * <p>HEAD runs the GET handler, and Tomcat drops the body.
 */
@Component
final class KvRoutes implements PendingReply.Handler {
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
        Runnable serve = () -> new Exchange(path, endpoint, request, response).finish();
        if (isData(endpoint, request)) {
            serve.run();
        } else {
            timers.whileActive(request.getMethod(), serve);
        }
    }

    @Override
    public PendingReply begin(HttpServletRequest request, HttpServletResponse response) {
        String path = RawPath.of(request);
        Exchange exchange = new Exchange(path, find(path, request), request, response);
        return new PendingReply(exchange.reply.ready(), exchange::isInMemory, exchange::finish);
    }

    /** One request. Creating it checks the rate limit and the caller's rights, and starts the handler. */
    private final class Exchange {
        private final long startNanos = System.nanoTime();
        private final String template;
        private final HttpServletRequest request;
        private final HttpServletResponse response;
        private PendingReply reply = PendingReply.DONE;
        private @Nullable Admitted admitted;

        /** @param caller makes the caller known to every read and write of the handler */
        private record Admitted(Access access, ScopedValue.Carrier caller) {}

        Exchange(String path, Optional<Endpoint> endpoint, HttpServletRequest request, HttpServletResponse response) {
            this.template = uriTag(endpoint, request);
            this.request = request;
            this.response = response;
            try {
                if (isData(endpoint, request)) {
                    rates.admit(request);
                    KeyPath.requireNoParameters(path);
                }
                start(endpoint.orElseThrow(KvRoutes::notFound));
            } catch (IOException | RuntimeException | Error e) {
                reply = PendingReply.after(reply.ready(), () -> {
                    throw e;
                });
            }
        }

        private void start(Endpoint endpoint) throws IOException {
            String method = handlerMethod(request);
            Endpoint.@Nullable Handler handler = endpoint.handlers().get(method);
            if (handler == null) {
                answerOtherMethod(endpoint, request, response);
                return;
            }
            Access access = Objects.requireNonNull(endpoint.access().get(method));
            Call call = endpoint.isControl() ? gate.admitControl(request, access) : gate.admit(request, access);
            ScopedValue.Carrier caller = ScopedValue.where(Call.CURRENT, call);
            admitted = new Admitted(access, caller);
            if (endpoint.isControl() || Routing.takes(request, response, cluster)) {
                reply = handler instanceof PendingReply.Handler staged
                        ? caller.call(() -> staged.begin(request, response))
                        : PendingReply.blocking(() -> handler.handle(request, response));
            }
        }

        boolean isInMemory() {
            return admitted == null
                    || (!gate.isAudited(request, admitted.access()) && admitted.caller().call(reply.inMemory()::getAsBoolean));
        }

        void finish() {
            try {
                if (admitted == null) {
                    reply.finish().run();
                } else {
                    admitted.caller().call(() -> {
                        reply.finish().run();
                        return true;
                    });
                }
            } catch (IOException | ProblemException e) {
                problems.answer(request, response, e);
            } catch (RuntimeException | Error e) {
                boolean begun = response.isCommitted();
                problems.answer(request, response, e instanceof RuntimeException failure ? failure : new IllegalStateException(e));
                if (begun) {
                    // Tomcat then closes the connection, so that the client cannot mistake the response for a complete one.
                    throw e;
                }
            } finally {
                if (admitted != null) {
                    gate.answered(request, admitted.access(), response.getStatus());
                }
                timers.record(request.getMethod(), template, response.getStatus(), System.nanoTime() - startNanos);
            }
        }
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
        return Problem.of(ProblemType.NOT_FOUND, "Nothing is served under this path. Nothing was done. Keys are under "
                + KeyPath.TEXT_ROOT + "{key}. Do not percent-encode the fixed parts of a path.").asException();
    }

    private Optional<Endpoint> find(String path, HttpServletRequest request) {
        // The root exists only for health checks, so methods other than OPTIONS get 404 instead of 405.
        return path.equals("/") && !request.getMethod().equals("OPTIONS") ? Optional.empty() : table.find(path);
    }

    /** Whether the request is for a data endpoint, or for an unknown path under the prefix of a data endpoint. */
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
        // For compatibility with earlier releases, control endpoints format these headers as Spring MVC does.
        response.setHeader("Allow", String.join(endpoint.isControl() ? "," : ", ", allowed(endpoint)));
        if (endpoint.isControl()) {
            response.setHeader("Accept-Patch", "");
        }
    }
}
