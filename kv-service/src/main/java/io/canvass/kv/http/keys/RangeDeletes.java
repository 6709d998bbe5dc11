package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.DeleteRange;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyRange;
import io.canvass.proto.kv.v1.Result;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/**
 * {@code DELETE /v1/kv}: deletes a range in one revision. With {@code partial}, it deletes as many keys as one log entry
 * allows.
 */
@Component
final class RangeDeletes implements Endpoints {
    private static final String DRY_RUN = "dry-run";
    private static final String PARTIAL = "partial";
    private static final List<String> PARAMETERS =
            Stream.concat(KeyRanges.PARAMETERS.stream(), Stream.of(DRY_RUN, PARTIAL)).toList();

    private final GuardedQueries queries;
    private final ReadBarrier reads;
    private final Writes writes;

    RangeDeletes(GuardedQueries queries, ReadBarrier reads, Writes writes) {
        this.queries = queries;
        this.reads = reads;
        this.writes = writes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/kv", "DELETE", Access.to(Right.WRITE), this::delete));
    }

    private void delete(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        KeyRange range = KeyRanges.of(query);
        RequestHeaders.requirePlainBody(request);
        boolean dryRun = query.flag(DRY_RUN);
        boolean partial = query.flag(PARTIAL);
        if (!(ETagCondition.of(request) instanceof ETagCondition.None)) {
            throw QueryParameters.invalid("If-Match and If-None-Match apply to a single key. To delete a range conditionally,"
                    + " use a transaction (POST /v1/txn).");
        }
        if (dryRun) {
            count(range, request, response);
            return;
        }
        Command command = Command.newBuilder()
                .setDeleteRange(DeleteRange.newBuilder().setRange(range).setPartial(partial))
                .build();
        Result result = writes.write(command, IdempotencyKeys.of(request), Repeat.UNSAFE);
        switch (result.getOutcomeCase()) {
            case DELETED -> deleted(result, partial, request, response);
            case REFUSED -> throw WriteRefusals.of(result.getRefused());
            default -> throw new IllegalStateException("Unexpected write result: " + result.getOutcomeCase());
        }
    }

    private void deleted(Result result, boolean partial, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        Deleted deleted = result.getDeleted();
        Replies.stamp(request, response, reads.view());
        response.setHeader("Kv-Revision", Long.toString(result.getRevision()));
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
            json.writeNumberProperty("deleted", deleted.getDeleted());
            json.writeNumberProperty("revision", result.getRevision());
            if (partial) {
                json.writeBooleanProperty("more", deleted.getMore());
            }
        }));
    }

    /** Counts up to the limit for one delete, and reports whether there are more keys. */
    private void count(KeyRange range, HttpServletRequest request, HttpServletResponse response) throws IOException {
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        KvQueries.RangePage page = queries.range(RangeQuery.of(KeyRanges.span(range), ApplyLimits.MAX_DELETED_KEYS, 0)
                .only(RangeQuery.Content.COUNT));
        Replies.stamp(request, response, reads.view());
        response.setHeader("Kv-Store-Revision", Long.toString(page.revision()));
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
            json.writeNumberProperty("deleted", 0);
            json.writeNumberProperty("wouldDelete", page.count());
            json.writeBooleanProperty("more", page.more());
            json.writeNumberProperty("revision", page.revision());
        }));
    }
}
