package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.OptionalLong;

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.service.Freshness;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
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

    private final GuardedQueries reader;
    private final ReadBarrier reads;

    KvHistory(GuardedQueries reader, ReadBarrier reads) {
        this.reader = reader;
        this.reads = reads;
    }

    void get(
            Bytes key, QueryParameters query, ReadOptions options, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        query.requireAbsent("a history is always JSON", "format");
        query.requireAbsent("use 'before' to choose where the history starts", ReadParameters.REVISION);
        int limit = Pages.limit(query);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");

        OptionalLong before = query.number(BEFORE, 1);
        Parking.after(request, reads.fresh(options), freshness -> send(key, before, limit, freshness, request, response));
    }

    private void send(
            Bytes key, OptionalLong before, int limit, Freshness freshness, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        KvQueries.History history = reader.history(key, before, limit, Pages.MAX_BYTES);

        Replies.stamp(request, response, reads.view());
        Replies.label(response, freshness, history.revision());
        if (history.versions().isEmpty()) {
            throw Problem.of(ProblemType.KEY_NOT_FOUND, "No version of the key is kept"
                            + (before.isPresent() ? " from before revision " + before.getAsLong() : "")
                            + "; history goes back to revision " + history.compactRevision() + ". Nothing was read.")
                    .asException();
        }
        Replies.mustRevalidate(response);
        Replies.sendJson(response, json -> write(json, key, history));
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
            KvJson.authorship(json, version.authorship());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanProperty("more", history.more());
    }
}
