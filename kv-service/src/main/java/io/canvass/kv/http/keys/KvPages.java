package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.json.NdjsonFormats;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyMarks;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Freshness;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.RangeCounts;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/kv?prefix=}: returns a consistent page of a range, its key count, or the whole range as NDJSON. */
@Component
final class KvPages implements Endpoints {
    static final String PATH = "/v1/kv";

    private static final String LIMIT = "limit";
    private static final String MAX_BYTES = "max-bytes";
    private static final String AFTER = "after";
    private static final String AFTER_64 = "after64";
    private static final List<String> PARAMETERS = parameters();

    private final GuardedQueries reader;
    private final ReadBarrier reads;
    private final RangeStreams streams;
    private final RangeCounts counts;
    private final ReadOptions plain;

    KvPages(GuardedQueries reader, ReadBarrier reads, KvProperties settings, RangeStreams streams, RangeCounts counts) {
        this.reader = reader;
        this.reads = reads;
        this.streams = streams;
        this.counts = counts;
        plain = ReadOptions.plain(settings);
    }

    private static List<String> parameters() {
        List<String> names = new ArrayList<>(RangeRequest.PARAMETERS);
        names.addAll(List.of(LIMIT, MAX_BYTES, AFTER, AFTER_64, PageCursor.PARAMETER));
        names.addAll(ReadParameters.PARAMETERS);
        return List.copyOf(names);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of(PATH, "GET", Access.to(Right.READ), this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        RangeRequest range = RangeRequest.of(query);
        ReadOptions options = ReadParameters.of(query, plain);
        response.setHeader("Vary", "Accept");
        if (RequestHeaders.prefers(request, NdjsonFormats.MEDIA_TYPE, MediaType.APPLICATION_JSON_VALUE)) {
            stream(query, range, options, request, response);
            return;
        }
        RequestHeaders.requireAccepts(
                request, MediaType.APPLICATION_JSON_VALUE, "Accept that type, " + NdjsonFormats.MEDIA_TYPE + " or */*.");
        if (range.content() == RangeQuery.Content.COUNT) {
            count(query, range, options, request, response);
        } else {
            page(query, range, options, request, response);
        }
    }

    private void page(
            QueryParameters query,
            RangeRequest range,
            ReadOptions options,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        int limit = Pages.limit(query);
        long maxBytes = query.count(MAX_BYTES, Pages.MAX_BYTES, Pages.MAX_BYTES);
        Optional<PageCursor> cursor =
                query.text(PageCursor.PARAMETER).map(text -> PageCursor.parse(text, range));
        cursor.ifPresent(given -> requireSame(options.revision(), given));
        Optional<Bytes> after = KeySpans.bytes(query, AFTER, KeyPath.MAX_KEY_BYTES);
        RangeQuery first = range.query(limit, maxBytes, options.revision());
        // If this node is behind the one that issued the cursor, it catches up first.
        Parking.after(request, reads.fresh(cursor.map(given -> options.atLeast(given.revision())).orElse(options)), freshness -> {
            KvQueries.RangePage page = reader.range(cursor
                    .map(given -> range.query(limit, maxBytes, OptionalLong.of(given.revision())).after(lastOf(given, range)))
                    .orElseGet(() -> after.map(first::after).orElse(first)));

            Optional<String> next = page.more()
                    ? page.last().map(last -> new PageCursor(page.revision(), KeyMarks.of(last)).encode(range))
                    : Optional.empty();
            next.ifPresent(following -> response.setHeader("Link", "<" + request.getContextPath() + PATH
                    + "?" + query.with(PageCursor.PARAMETER, following) + ">; rel=\"next\""));
            label(freshness, page.revision(), request, response);
            Replies.sendJson(response, json -> write(json, range, page, next));
        });
    }

    private Bytes lastOf(PageCursor cursor, RangeRequest range) {
        return KeyMarks.keyOf(cursor.last(), position -> {
            KvQueries.RangePage page = reader.range(range.query(Pages.DEFAULT_ITEMS, Pages.MAX_BYTES, OptionalLong.of(cursor.revision()))
                    .ordered(RangeQuery.Order.ASCENDING)
                    .only(RangeQuery.Content.KEYS)
                    .after(position));
            return Stream.concat(page.items().stream().map(StoredValue::key), page.folders().stream())
                    .sorted(Comparator.comparing(Bytes::array, Arrays::compareUnsigned))
                    .toList();
        });
    }

    private static void requireSame(OptionalLong revision, PageCursor cursor) {
        if (revision.isPresent() && revision.getAsLong() != cursor.revision()) {
            throw QueryParameters.invalid("The cursor is for revision " + cursor.revision() + ", but the parameter '"
                    + ReadParameters.REVISION + "' is " + revision.getAsLong() + ". All pages must use the same revision.");
        }
    }

    private static void write(
            JsonGenerator json, RangeRequest range, KvQueries.RangePage page, Optional<String> next) {
        json.writeNumberProperty("revision", page.revision());
        json.writeArrayPropertyStart("items");
        for (int i = 0; i < page.items().size(); i++) {
            json.writeStartObject();
            KvJson.item(json, page.items().get(i), range.content());
            if (range.content() == RangeQuery.Content.SIZES) {
                json.writeNumberProperty("size", page.valueBytes().get(i));
            }
            json.writeEndObject();
        }
        json.writeEndArray();
        if (range.separator().isPresent()) {
            KvJson.folders(json, page.folders());
        }
        json.writeNumberProperty("count", page.count());
        json.writeBooleanProperty("more", page.more());
        next.ifPresent(cursor -> json.writeStringProperty("next", cursor));
    }

    private void count(
            QueryParameters query,
            RangeRequest range,
            ReadOptions options,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        query.requireAbsent("count-only counts the whole range", LIMIT, MAX_BYTES, AFTER, AFTER_64, PageCursor.PARAMETER);
        long startNanos = System.nanoTime();
        Parking.after(request, reads.fresh(options), freshness -> {
            RangeCounts.Count count = counts.count(range.span(), range.order(), range.separator(), options, startNanos);
            label(freshness, count.revision(), request, response);
            Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
                json.writeNumberProperty("revision", count.revision());
                json.writeNumberProperty("count", count.count());
            }));
        });
    }

    private void stream(
            QueryParameters query,
            RangeRequest range,
            ReadOptions options,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        query.requireAbsent("a stream returns the whole range", LIMIT, MAX_BYTES, PageCursor.PARAMETER);
        query.requireAbsent("it applies only to pages", RangeRequest.COUNT_ONLY, RangeRequest.SEPARATOR, RangeRequest.SIZES, AFTER, AFTER_64);
        Parking.after(request, reads.fresh(options), freshness -> {
            streams.send(
                    range.query(Pages.MAX_ITEMS, Pages.MAX_BYTES, options.revision()),
                    new NdjsonFormats.Range(range.content()),
                    revision -> label(freshness, revision, request, response),
                    request,
                    response);
        });
    }

    private void label(
            Freshness freshness,
            long revision,
            HttpServletRequest request,
            HttpServletResponse response) {
        Replies.stamp(request, response, reads.view());
        Replies.label(response, freshness, revision);
        Replies.mustRevalidate(response);
    }
}
