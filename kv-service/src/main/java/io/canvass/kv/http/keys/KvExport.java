package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.NdjsonFormats;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code GET /v1/export?prefix=}: streams keys and values at one revision, in the format that {@code POST /v1/import} reads. */
@Component
final class KvExport implements Endpoints {
    static final String PATH = "/v1/export";

    private static final List<String> PARAMETERS = ReadParameters.parametersAnd(KeySpans.PREFIX, KeySpans.PREFIX_64);

    private final ReadBarrier reads;
    private final RangeStreams streams;
    private final ReadOptions plain;

    KvExport(ReadBarrier reads, KvProperties settings, RangeStreams streams) {
        this.reads = reads;
        this.streams = streams;
        plain = ReadOptions.plain(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of(PATH, "GET", Access.to(Right.READ), this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        KeySpan span = KeySpans.of(query);
        ReadOptions options = ReadParameters.of(query, plain);
        RequestHeaders.requireAccepts(request, NdjsonFormats.MEDIA_TYPE, "Accept that type or */*.");
        Parking.after(request, reads.fresh(options), freshness -> {
            RangeQuery first = RangeQuery.of(span, Pages.MAX_ITEMS, Pages.MAX_BYTES);
            OptionalLong revision = options.revision();
            streams.send(
                    revision.isPresent() ? first.at(revision.getAsLong()) : first,
                    // An export's range always starts at its prefix.
                    new NdjsonFormats.Export(span.start()),
                    read -> {
                        Replies.stamp(request, response, reads.view());
                        Replies.label(response, freshness, read);
                        response.setHeader("Content-Disposition", "attachment; filename=\"canvass-r" + read + ".ndjson\"");
                        response.setHeader("Cache-Control", "no-store");
                    },
                    request,
                    response);
        });
    }
}
