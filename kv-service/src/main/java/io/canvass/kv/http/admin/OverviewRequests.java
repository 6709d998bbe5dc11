package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.cluster.reports.Overview;
import io.canvass.kv.node.cluster.reports.Timeline;
import io.canvass.kv.node.service.ClusterOperations;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/cluster/status} and {@code /v1/cluster/elections}: what all members report about themselves. */
@Component
final class OverviewRequests implements Endpoints {
    private static final String LIMIT = "limit";
    private static final int DEFAULT_ELECTIONS = 50;
    private static final int MAX_ELECTIONS = 200;

    private final ClusterOperations calls;
    private final ReadBarrier reads;

    OverviewRequests(ClusterOperations calls, ReadBarrier reads) {
        this.calls = calls;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.control("/v1/cluster/status", "GET", Access.to(Right.MONITOR), this::status),
                Endpoint.control("/v1/cluster/elections", "GET", Access.to(Right.MONITOR), this::elections));
    }

    private void status(HttpServletRequest request, HttpServletResponse response) throws IOException {
        parse(request, List.of());
        Overview overview = calls.overview();
        send(request, response, json -> OverviewJson.write(json, overview));
    }

    private void elections(HttpServletRequest request, HttpServletResponse response) throws IOException {
        int limit = (int) parse(request, List.of(LIMIT)).count(LIMIT, DEFAULT_ELECTIONS, MAX_ELECTIONS);
        Timeline timeline = calls.timeline();
        send(request, response, json -> TimelineJson.write(json, timeline, limit));
    }

    private static QueryParameters parse(HttpServletRequest request, List<String> known) {
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        return QueryParameters.parse(request.getQueryString(), known);
    }

    private void send(HttpServletRequest request, HttpServletResponse response, Consumer<JsonGenerator> members) throws IOException {
        Replies.stamp(request, response, reads.view());
        response.setHeader("Cache-Control", "no-store");
        Replies.sendJson(response, members);
    }
}
