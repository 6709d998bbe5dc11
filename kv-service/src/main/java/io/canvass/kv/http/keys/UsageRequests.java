package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.RangeCounts;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
import io.canvass.kv.store.Usage;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/usage?prefix=}: lists the folders that take the most disk space. */
@Component
final class UsageRequests implements Endpoints {
    private static final String DEPTH = "depth";
    private static final List<String> PARAMETERS = ReadParameters.streamParametersAnd(
            List.of(KeySpans.PREFIX, KeySpans.PREFIX_64, RangeRequest.SEPARATOR, DEPTH, "limit"));

    private final RangeCounts counts;
    private final ReadBarrier reads;
    private final ReadOptions plain;

    UsageRequests(RangeCounts counts, ReadBarrier reads, KvProperties settings) {
        this.counts = counts;
        this.reads = reads;
        plain = ReadOptions.plain(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/usage", "GET", Access.to(Right.READ), this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        Usage.Query asked = new Usage.Query(
                KeySpans.bytes(query, KeySpans.PREFIX, KeyPath.MAX_KEY_BYTES).orElse(Bytes.EMPTY),
                RangeRequest.separator(query.text(RangeRequest.SEPARATOR).orElse("/"), KeyPath.MAX_KEY_BYTES),
                (int) query.count(DEPTH, 1, Usage.MAX_DEPTH),
                Pages.limit(query));
        ReadOptions options = ReadParameters.of(query, plain);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        long startNanos = System.nanoTime();
        Parking.after(request, reads.fresh(options), freshness -> {
            Usage.Report report = counts.usage(asked, options, startNanos);
            Replies.stamp(request, response, reads.view());
            Replies.label(response, freshness, report.revision());
            Replies.mustRevalidate(response);
            Replies.sendJson(response, json -> write(json, report));
        });
    }

    private static void write(JsonGenerator json, Usage.Report report) {
        json.writeNumberProperty("revision", report.revision());
        writeNumbers(json, report.prefix());
        json.writeArrayPropertyStart("folders");
        for (Usage.Folder folder : report.folders()) {
            json.writeStartObject();
            KvJson.textOrBytes(json, "folder", folder.name());
            writeNumbers(json, folder);
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanProperty("more", report.more());
        json.writeBooleanProperty("partial", report.partial());
    }

    private static void writeNumbers(JsonGenerator json, Usage.Folder folder) {
        json.writeNumberProperty("keys", folder.keys());
        json.writeNumberProperty("bytes", folder.bytes());
    }
}
