package io.canvass.kv.http.error;

import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Callers;
import io.canvass.kv.http.request.KeptConnection;
import io.canvass.kv.http.request.RequestIds;
import io.canvass.kv.node.config.CapacityReport;
import io.canvass.kv.node.replication.Replication.ClusterView;
import io.canvass.kv.node.security.Security;
import io.canvass.kv.node.service.ReadBarrier;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** Writes every error response as {@code application/problem+json} (RFC 9457). */
@Component
public final class ProblemReplies {
    private static final String MEDIA_TYPE = "application/problem+json";
    /** Long enough for an election. Clients add their own jitter. */
    private static final String RETRY_AFTER_SECONDS = "1";

    private static final String REFUSALS = "kv.limit.refusals";

    private static final String ANSWERED = Problem.class.getName();
    private static final String HIDES_CLUSTER = ProblemReplies.class.getName();

    private final ReadBarrier reads;
    private final Security security;
    private final Optional<MeterRegistry> meters;
    private final Optional<CapacityReport> capacity;

    ProblemReplies(ReadBarrier reads, Security security, ObjectProvider<MeterRegistry> meters, Optional<CapacityReport> capacity) {
        this.capacity = capacity;
        this.reads = reads;
        this.security = security;
        this.meters = Optional.ofNullable(meters.getIfAvailable());
    }

    /** Counts the error in the metrics if it reports an exceeded limit. Call this for errors that this class does not send. */
    public void count(Problem problem) {
        if (!problem.limit().isEmpty()) {
            meters.ifPresent(registry -> registry.counter(REFUSALS, "limit", problem.limit()).increment());
        }
    }

    /** The problem's detail, followed by advice on how to raise the exceeded limit. */
    public String detailOf(Problem problem) {
        return problem.detail() + capacity.map(report -> report.remedy(problem.limit())).orElse("");
    }

    /**
     * Saves a handler's error response in the request, so that Tomcat's error handling can send it. Tomcat takes over the
     * response if the request body is malformed, but only the handler knows which writes were already applied.
     */
    static void remember(HttpServletRequest request, Problem problem) {
        request.setAttribute(ANSWERED, problem);
    }

    /** Errors for this request say as little about the cluster as those for a caller without a token. */
    public static void hideCluster(HttpServletRequest request) {
        request.setAttribute(HIDES_CLUSTER, true);
    }

    /** The problem saved by {@link #remember} or by a failed read of the body, if any. */
    public static Optional<Problem> answered(HttpServletRequest request) {
        return request.getAttribute(ANSWERED) instanceof Problem problem ? Optional.of(problem) : Optional.empty();
    }

    /** Sends the problem. The response must not be committed. */
    void send(HttpServletRequest request, HttpServletResponse response, Problem problem) throws IOException {
        send(request, response, problem, Occurrence.of(request));
    }

    void send(HttpServletRequest request, HttpServletResponse response, Problem problem, Occurrence occurrence)
            throws IOException {
        ClusterView view = describe(request, response, problem);
        Replies.sendJson(response, MEDIA_TYPE, json -> write(json, problem, occurrence, view, request));
    }

    /** Sets the status and all headers, and returns the body as ASCII. */
    public byte[] prepare(HttpServletRequest request, HttpServletResponse response, Problem problem, Occurrence occurrence) {
        ClusterView view = describe(request, response, problem);
        byte[] body = KvJson.object(json -> write(json, problem, occurrence, view, request));
        response.setContentType(MEDIA_TYPE);
        response.setContentLength(body.length);
        return body;
    }

    /** Sets the status and the headers that do not depend on the body. Returns the view that they show. */
    private ClusterView describe(HttpServletRequest request, HttpServletResponse response, Problem problem) {
        count(problem);
        ClusterView view = reads.view();
        response.setStatus(problem.status());
        if (revealsCluster(request, problem)) {
            Replies.stamp(request, response, view);
        } else {
            Replies.stamp(request, response);
        }
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Content-Type-Options", "nosniff");
        if (problem.status() == HttpServletResponse.SC_SERVICE_UNAVAILABLE) {
            response.setHeader("Retry-After", RETRY_AFTER_SECONDS);
        }
        // A new TLS handshake would add to the load. After any other 503, a new connection may reach a better node.
        if (problem.isOverload() && response instanceof KeptConnection connection) {
            connection.keepConnection();
        }
        for (Problem.Header header : problem.headers()) {
            response.setHeader(header.name(), header.value());
        }
        return view;
    }

    /** Returns the last line of a failed NDJSON stream: the problem, wrapped in {@code {"error":{…}}}. */
    public byte[] errorLine(HttpServletRequest request, Problem problem) {
        return KvJson.object(json -> writeError(json, request, problem));
    }

    /** Writes the problem as the member {@code error}. */
    public void writeError(JsonGenerator json, HttpServletRequest request, Problem problem) {
        count(problem);
        json.writeObjectPropertyStart("error");
        write(json, problem, Occurrence.of(request), reads.view(), request);
        json.writeEndObject();
    }

    /** Returns the body for a request that was not parsed. Its caller counts as not authenticated. Does not block. */
    public byte[] ofUnreadRequest(Problem problem, String requestId) {
        return KvJson.object(json ->
                write(json, problem, new Occurrence("", ""), reads.view(), !security.isOn(), requestId, ""));
    }

    private void write(
            JsonGenerator json, Problem problem, Occurrence occurrence, ClusterView view, HttpServletRequest request) {
        write(json, problem, occurrence, view, revealsCluster(request, problem), RequestIds.of(request),
                Occurrence.text(request.getQueryString()));
    }

    private void write(
            JsonGenerator json, Problem problem, Occurrence occurrence, ClusterView view, boolean revealsCluster,
            String requestId, String query) {
        // An unknown caller must not learn which names exist.
        UnaryOperator<String> mask = security.secrets()
                .mask(occurrence.path() + "?" + query, name -> revealsCluster && security.isName(name));
        json.writeStringProperty("type", problem.reference());
        json.writeStringProperty("title", problem.title());
        json.writeNumberProperty("status", problem.status());
        json.writeStringProperty("detail", mask.apply(detailOf(problem)));
        if (!occurrence.path().isEmpty()) {
            json.writeStringProperty("instance", mask.apply(occurrence.path()));
        }
        if ((occurrence.mayWrite() || problem.isOverload()) && problem.outcome() != ProblemType.Outcome.NONE) {
            json.writeStringProperty("outcome", problem.outcome().word());
        }
        json.writeBooleanProperty("retryable", problem.retryable());
        if (revealsCluster) {
            leader(json, view);
            json.writeNumberProperty("epoch", view.epoch());
            json.writeStringProperty("node", view.nodeId());
        }
        json.writeStringProperty("requestId", requestId);
        problem.members().write(json);
    }

    /** Only authenticated callers learn about the cluster. Some errors, such as an unknown path, occur before authentication. */
    private boolean revealsCluster(HttpServletRequest request, Problem problem) {
        return problem.status() != HttpServletResponse.SC_UNAUTHORIZED
                && request.getAttribute(HIDES_CLUSTER) == null
                && !Callers.isUnauthenticated(request, security);
    }

    private static void leader(JsonGenerator json, ClusterView view) {
        if (view.leaderId().isEmpty()) {
            json.writeNullProperty("leader");
            return;
        }
        json.writeObjectPropertyStart("leader");
        json.writeStringProperty("id", view.leaderId());
        if (view.leaderUrl().isEmpty()) {
            json.writeNullProperty("url");
        } else {
            json.writeStringProperty("url", view.leaderUrl());
        }
        json.writeEndObject();
    }

    /**
     * The request that caused a problem.
     *
     * @param method the HTTP method; empty if it could not be parsed
     * @param path the raw path; empty if it could not be parsed
     */
    public record Occurrence(String method, String path) {
        public static Occurrence of(HttpServletRequest request) {
            return new Occurrence(text(request.getMethod()), text(request.getRequestURI()));
        }

        /** A request that could not be parsed may have been a write. */
        boolean mayWrite() {
            return switch (method) {
                case "GET", "HEAD", "OPTIONS", "TRACE" -> false;
                default -> true;
            };
        }

        public static String text(Object value) {
            return value instanceof String text ? text : "";
        }
    }
}
