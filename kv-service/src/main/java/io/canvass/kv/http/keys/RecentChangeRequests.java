package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/changes?prefix=}: lists the newest changes in a range, without their values. */
@Component
final class RecentChangeRequests implements Endpoints {
    private static final List<String> PARAMETERS =
            Stream.concat(KeySpans.PARAMETERS.stream(), Stream.of("limit")).toList();

    private final GuardedQueries reader;
    private final ReadBarrier reads;
    private final ReadOptions plain;

    RecentChangeRequests(GuardedQueries reader, ReadBarrier reads, KvProperties settings) {
        this.reader = reader;
        this.reads = reads;
        plain = ReadOptions.plain(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/changes", "GET", Access.to(Right.READ), this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        KeySpan span = KeySpans.of(query);
        int limit = Pages.limit(query);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        Parking.after(request, reads.fresh(plain), freshness -> {
            KvQueries.RecentChanges recent = reader.recentChanges(span, limit, Pages.MAX_BYTES);
            Replies.stamp(request, response, reads.view());
            Replies.label(response, freshness, recent.revision());
            Replies.mustRevalidate(response);
            Replies.sendJson(response, json -> write(json, recent));
        });
    }

    private static void write(JsonGenerator json, KvQueries.RecentChanges recent) {
        json.writeNumberProperty("revision", recent.revision());
        json.writeNumberProperty("compactRevision", recent.compactRevision());
        json.writeArrayPropertyStart("items");
        for (KvQueries.RecentChange change : recent.changes()) {
            json.writeStartObject();
            json.writeStringProperty("type", change.version() == 0 ? "delete" : "put");
            KvJson.key(json, change.key());
            json.writeNumberProperty("revision", change.revision());
            if (change.version() != 0) {
                json.writeNumberProperty("version", change.version());
            }
            KvJson.authorship(json, change.authorship());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanProperty("more", recent.more());
    }
}
