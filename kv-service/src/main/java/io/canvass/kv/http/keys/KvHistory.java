package io.canvass.kv.http.keys;

import java.io.IOException;

import io.canvass.kv.http.calls.ClusterCalls;
import io.canvass.kv.http.calls.Freshness;
import io.canvass.kv.http.calls.ReadOptions;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.store.KvQueries;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/kv/{key}?history=true}: lists a key's retained versions, newest first. */
final class KvHistory {
    static final String PARAMETER = "history";
    static final String LIMIT = "limit";
    static final String BEFORE = "before";

    private final KvQueries reader;
    private final ClusterCalls cluster;

    KvHistory(KvQueries reader, ClusterCalls cluster) {
        this.reader = reader;
        this.cluster = cluster;
    }

    void get(
            Bytes key, QueryParameters query, ReadOptions options, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        query.requireAbsent("a history is always JSON", "format");
        query.requireAbsent("use 'before' to choose where the history starts", ReadOptions.REVISION);
        int limit = Pages.limit(query);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");

        Freshness freshness = cluster.awaitFreshness(request, options);
        KvQueries.History history = reader.history(key, query.number(BEFORE, 1), limit, Pages.MAX_BYTES);

        Replies.stamp(request, response, cluster.view());
        Replies.label(response, freshness, history.revision());
        if (history.versions().isEmpty()) {
            throw Problem.of(ProblemType.KEY_NOT_FOUND, "No version of the key is kept"
                            + query.text(BEFORE).map(before -> " from before revision " + before).orElse("")
                            + "; history goes back to revision " + history.compactRevision() + ". Nothing was read.")
                    .asException();
        }
        Replies.mustRevalidate(response);
        Replies.send(
                response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> write(json, key, history)));
    }

    private static void write(JsonGenerator json, Bytes key, KvQueries.History history) {
        KvJson.key(json, key);
        json.writeNumberProperty("revision", history.revision());
        json.writeNumberProperty("compactRevision", history.compactRevision());
        json.writeArrayPropertyStart("items");
        for (KvQueries.Version version : history.versions()) {
            json.writeStartObject();
            version.value().ifPresentOrElse(entry -> KvJson.version(json, entry), () -> {
                json.writeNumberProperty("revision", version.revision());
                json.writeBooleanProperty("deleted", true);
            });
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanProperty("more", history.more());
    }
}
