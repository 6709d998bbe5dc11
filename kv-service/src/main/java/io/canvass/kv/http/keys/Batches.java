package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.json.NdjsonLines;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Series;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code POST /v1/batch}: runs one operation per line. The batch is not atomic. */
@Component
final class Batches implements Endpoints {
    private final GuardedQueries queries;
    private final ReadBarrier reads;
    private final Writes writes;
    private final KvProperties settings;
    private final ProblemReplies replies;

    Batches(
            GuardedQueries queries,
            ReadBarrier reads,
            Writes writes,
            KvProperties settings,
            ProblemReplies replies) {
        this.queries = queries;
        this.reads = reads;
        this.writes = writes;
        this.settings = settings;
        this.replies = replies;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/batch", "POST", Access.to(Right.READ, Right.WRITE), this::post));
    }

    private void post(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requirePlainBody(request);
        if (!(ETagCondition.of(request) instanceof ETagCondition.None)) {
            throw QueryParameters.invalid("If-Match and If-None-Match apply to a single key. In a batch, use ifRevision or"
                    + " ifExists on each line.");
        }
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_NDJSON);
        try (Series series = writes.series(IdempotencyKeys.ofSeries(request))) {
            NdjsonLines lines = new NdjsonLines(request, settings);
            Replies.stamp(request, response, reads.view());
            response.setContentType(NdjsonLines.MEDIA_TYPE);
            response.setHeader("X-Content-Type-Options", "nosniff");
            BatchOperations operations = new BatchOperations(settings);
            long maxBytes = settings.request().maxSize().toBytes();
            new BatchRun(reads, series, queries, operations, maxBytes, lines, replies, response.getOutputStream()).run();
        }
    }
}
