package io.canvass.kv.http.lease;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.lease.LeaseDeadlines;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code GET /v1/locks} and {@code GET /v1/elections}: lists the queues that have a holder. */
@Component
final class QueueLists implements Endpoints {
    private static final String CURSOR = "cursor";
    private static final List<String> PARAMETERS = List.of(KeySpans.PREFIX, KeySpans.PREFIX_64, "limit", CURSOR, ReadParameters.CONSISTENCY);

    private final GuardedQueries reader;
    private final ReadBarrier reads;
    private final LeaseDeadlines deadlines;

    QueueLists(GuardedQueries reader, ReadBarrier reads, LeaseDeadlines deadlines) {
        this.reader = reader;
        this.reads = reads;
        this.deadlines = deadlines;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Arrays.stream(QueueKind.values())
                .map(kind -> Endpoint.of(path(kind), "GET", Access.to(Right.LOCK), (request, response) -> list(kind, request, response)))
                .toList();
    }

    private static String path(QueueKind kind) {
        return "/v1/" + kind.noun() + "s";
    }

    private void list(QueueKind kind, HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        Bytes prefix = KeySpans.bytes(query, KeySpans.PREFIX, KeyPath.MAX_KEY_BYTES).orElse(Bytes.EMPTY);
        int limit = Pages.limit(query);
        Optional<Bytes> after = query.text(CURSOR).map(PageCursors::key);
        Consistency consistency = ReadParameters.consistency(query);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        Consistency had = reads.awaitFreshness(consistency);
        KvQueries.LockPage page = reader.locks(kind.space(), prefix, after, limit);
        Map<Long, Long> left = deadlines.remainingMillis(
                page.queues().stream().map(lock -> lock.holder().getLease()).distinct().toList(),
                consistency == Consistency.LOCAL ? LeaseDeadlines.Whom.THIS_NODE : LeaseDeadlines.Whom.LEADER);
        Optional<String> next = page.more() ? Optional.of(PageCursors.of(page.queues().getLast().name())) : Optional.empty();

        Replies.stamp(request, response, reads.view());
        response.setHeader("Kv-Consistency", had.word());
        response.setHeader("Kv-Store-Revision", Long.toString(page.revision()));
        response.setHeader("Cache-Control", "no-store");
        next.ifPresent(cursor -> response.setHeader("Link",
                "<" + request.getContextPath() + path(kind) + "?" + query.with(CURSOR, cursor) + ">; rel=\"next\""));
        Replies.sendJson(response, json -> QueueJson.page(json, kind, page, left, next));
    }
}
