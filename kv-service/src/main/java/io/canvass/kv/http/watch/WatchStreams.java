package io.canvass.kv.http.watch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.service.GuardedQueries;
import io.canvass.kv.service.ReadBarrier;
import io.canvass.kv.service.ReadOptions;
import io.canvass.kv.service.streams.StreamEvents;
import io.canvass.kv.service.streams.Watches;
import io.canvass.kv.service.streams.Watches.KeyWatch;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.watch.Watcher;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code GET /v1/watch}: streams this node's applied changes. */
@Component
final class WatchStreams implements Endpoints {
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    private static final long MAX_REVISION = 999_999_999_999_999_999L;
    private static final Pattern REVISION = Pattern.compile("0|[1-9][0-9]{0,17}");
    private static final List<String> PARAMETERS = List.of(
            "prefix", "prefix64", "key", "key64", "start", "start64", "end", "end64", "from-revision", "initial", "prev",
            "events");
    private static final List<String> KNOWN =
            ReadParameters.streamParametersAnd(Stream.concat(PARAMETERS.stream(), EventStreams.PARAMETERS.stream()).toList());

    private final Watches watches;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final EventStreams streams;
    private final ReadOptions plain;

    WatchStreams(Watches watches, ReadBarrier reads, GuardedQueries queries, EventStreams streams, KvProperties settings) {
        this.watches = watches;
        this.reads = reads;
        this.queries = queries;
        this.streams = streams;
        this.plain = ReadOptions.local(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/watch", "GET", Access.to(Right.READ), this::watch));
    }

    private void watch(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), KNOWN);
        KeyWatch wanted = parse(request, query);
        ReadOptions options = ReadParameters.of(query, plain);
        KeyEvents out = new KeyEvents(request, response, wanted.previous());
        watches.requireAllowed(wanted);
        watches.requireInService();

        Parking.after(request, reads.fresh(options), freshness -> {
            Replies.stamp(request, response, reads.view());
            Replies.label(response, freshness, queries.revision());
            Watches.Opened<StreamEvents.OfKeys> opened = watches.open(wanted);
            OptionalLong id = wanted.initial() ? OptionalLong.empty() : OptionalLong.of(opened.from() - 1);
            streams.send(opened, out, id, request);
        });
    }

    private KeyWatch parse(HttpServletRequest request, QueryParameters query) {
        KeySpan span = span(query);
        OptionalLong resumed = lastEventId(request);
        long from = query.count("from-revision", 0, MAX_REVISION);
        boolean initial = query.flag("initial");
        if (initial && from > 0) {
            throw QueryParameters.invalid("Both initial=true and from-revision are given. A stream starts with either the"
                    + " current keys or the history.");
        }
        // A reconnecting EventSource sends its original URL, so Last-Event-ID takes precedence.
        OptionalLong first = resumed.isPresent()
                ? OptionalLong.of(resumed.getAsLong() + 1)
                : from > 0 ? OptionalLong.of(from) : OptionalLong.empty();
        Previous previous = query.flag("prev") ? Previous.WITH : Previous.WITHOUT;
        return new KeyWatch(span, first, initial && resumed.isEmpty(), previous, kinds(query), streams.options(query));
    }

    private static OptionalLong lastEventId(HttpServletRequest request) {
        String text = request.getHeader(LAST_EVENT_ID);
        if (text == null || text.isBlank()) {
            return OptionalLong.empty();
        }
        if (!REVISION.matcher(text.strip()).matches()) {
            throw QueryParameters.invalid("The header " + LAST_EVENT_ID + " is '" + Excerpt.of(text)
                    + "'. It must be the ID of a watch event, which is a revision.");
        }
        return OptionalLong.of(Long.parseLong(text.strip()));
    }

    private static Set<Watcher.Kind> kinds(QueryParameters query) {
        String text = query.text("events").orElse("put,delete");
        Set<Watcher.Kind> kinds = EnumSet.noneOf(Watcher.Kind.class);
        for (String word : text.split(",", -1)) {
            Watcher.Kind kind = switch (word) {
                case "put" -> Watcher.Kind.PUT;
                case "delete" -> Watcher.Kind.DELETE;
                default -> throw QueryParameters.invalid("The query parameter 'events' is '" + Excerpt.of(text)
                        + "'. It must be 'put', 'delete' or 'put,delete' (the default).");
            };
            kinds.add(kind);
        }
        return kinds;
    }

    /** Parses the watched keys: a key, a prefix, or a start and an end. */
    private static KeySpan span(QueryParameters query) {
        Optional<Bytes> key = KeySpans.bytes(query, "key", KeyPath.MAX_KEY_BYTES);
        Optional<Bytes> prefix = KeySpans.bytes(query, KeySpans.PREFIX, KeyPath.MAX_KEY_BYTES);
        // Allow one extra byte, so that a bound can lie just after the longest key.
        Optional<Bytes> start = KeySpans.bytes(query, KeySpans.START, KeyPath.MAX_KEY_BYTES + 1);
        Optional<Bytes> end = KeySpans.bytes(query, KeySpans.END, KeyPath.MAX_KEY_BYTES + 1);
        List<String> ways = new ArrayList<>();
        key.ifPresent(_ -> ways.add("key"));
        prefix.ifPresent(_ -> ways.add("prefix"));
        start.or(() -> end).ifPresent(_ -> ways.add("start and end"));
        if (ways.size() != 1) {
            throw QueryParameters.invalid("The keys to watch are "
                    + (ways.isEmpty() ? "not specified" : "specified in several ways: " + String.join(", ", ways))
                    + ". Use key, prefix (empty for all keys), or start and end. Append 64 to a parameter's name for base64url.");
        }
        if (key.isPresent()) {
            if (key.get().size() == 0) {
                throw QueryParameters.invalid("The key is empty; it must be at least one byte long.");
            }
            return KeySpan.only(key.get());
        }
        return prefix.map(KeySpan::prefix).orElseGet(() -> span(start, end));
    }

    private static KeySpan span(Optional<Bytes> start, Optional<Bytes> end) {
        Bytes first = start.orElse(Bytes.EMPTY);
        KeySpan span = end.map(last -> KeySpan.between(first, last)).orElseGet(() -> KeySpan.from(first));
        if (span.isEmpty()) {
            throw QueryParameters.invalid("The range's end is not after its start, so the range is empty.");
        }
        return span;
    }
}
