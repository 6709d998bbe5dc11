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

import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.error.ProblemReplies;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.Refusals;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.KeySpans;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.PendingReply;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
import io.canvass.kv.node.service.streams.StreamMonitor;
import io.canvass.kv.node.service.streams.Watches;
import io.canvass.kv.node.service.streams.Watches.KeyWatch;
import io.canvass.kv.node.service.streams.Watches.StreamOptions;
import io.canvass.kv.node.watch.Watcher;
import io.canvass.kv.store.KvQueries.Previous;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.Right;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code GET /v1/watch}: streams this node's applied changes, for one watch or for several. */
@Component
final class WatchStreams implements Endpoints {
    private static final String PATH = "/v1/watch";
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    private static final long MAX_REVISION = 999_999_999_999_999_999L;
    private static final Pattern REVISION = Pattern.compile("0|[1-9][0-9]{0,17}");
    private static final List<String> PARAMETERS = List.of(
            "prefix", "prefix64", "key", "key64", "start", "start64", "end", "end64", "from-revision", "initial", "prev",
            "events");
    private static final String WATCHES = "watches";
    private static final int MAX_WATCHES = 64;
    private static final Pattern TARGET =
            Pattern.compile("/v1/watch(\\?[!-~]*)?|/v1/(locks|elections|turns/)[!-~&&[^?]]+/watch");
    /** The statuses that concern one watch. Any other refuses the whole stream, because another node may serve it. */
    private static final Set<Integer> OWN_FAULTS = Set.of(400, 403, 404, 410);
    private static final List<String> KNOWN = ReadParameters.streamParametersAnd(
            Stream.of(PARAMETERS, List.of(WATCHES), EventStreams.PARAMETERS).flatMap(List::stream).toList());

    private final Watches watches;
    private final ReadBarrier reads;
    private final GuardedQueries queries;
    private final EventStreams streams;
    private final EventStreams.OfQueues queues;
    private final EventStreams.OfTurns turns;
    private final ProblemReplies problems;
    private final ReadOptions plain;

    WatchStreams(
            Watches watches, ReadBarrier reads, GuardedQueries queries, EventStreams streams,
            EventStreams.OfQueues queues, EventStreams.OfTurns turns, ProblemReplies problems, KvProperties settings) {
        this.watches = watches;
        this.reads = reads;
        this.queries = queries;
        this.streams = streams;
        this.queues = queues;
        this.turns = turns;
        this.problems = problems;
        this.plain = ReadOptions.local(settings);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of(PATH, "GET", Access.to(Right.READ, Right.LOCK), this::watch));
    }

    private void watch(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), KNOWN);
        StreamOptions options = streams.options(query);
        PendingReply.Step send;
        if (query.text(WATCHES).isPresent()) {
            List<String> targets = targets(query, request);
            KeyEvents out = new KeyEvents(request, response, Previous.WITHOUT);
            send = () -> sendAll(targets, options, out, request, response);
        } else {
            KeyWatch wanted = parse(query, lastEventId(request));
            KeyEvents out = new KeyEvents(request, response, wanted.previous());
            watches.requireAllowed(wanted.span());
            send = () -> streams.send(open(wanted, watches.stream(options), out), request);
        }
        ReadOptions read = ReadParameters.of(query, plain);
        watches.requireInService();
        Parking.after(request, reads.fresh(read), freshness -> {
            Replies.stamp(request, response, reads.view());
            Replies.label(response, freshness, queries.revision());
            send.run();
        });
    }

    private EventStreams.Watch open(KeyWatch wanted, StreamMonitor stream, KeyEvents out) {
        long from = watches.open(wanted, stream, out);
        return new EventStreams.Watch(stream, out, wanted.initial() ? OptionalLong.empty() : OptionalLong.of(from - 1));
    }

    private static List<String> targets(QueryParameters query, HttpServletRequest request) {
        query.requireAbsent("each of the 'watches' has its own", PARAMETERS.toArray(String[]::new));
        if (lastEventId(request).isPresent()) {
            throw QueryParameters.invalid(LAST_EVENT_ID + " cannot resume several watches. Give each a from-revision.");
        }
        List<String> targets = List.of(query.text(WATCHES).orElseThrow().split(" ", -1));
        if (targets.size() > MAX_WATCHES) {
            throw QueryParameters.invalid("The request has " + targets.size() + " watches, but a stream takes at most "
                    + MAX_WATCHES + ". Open another stream.");
        }
        targets.stream().filter(TARGET.asMatchPredicate().negate()).findFirst().ifPresent(wrong -> {
            throw QueryParameters.invalid("The query parameter 'watches' has '" + Excerpt.of(wrong) + "'. It must have"
                    + " percent-encoded targets such as /v1/watch?prefix=a/ or /v1/locks/a/watch,"
                    + " with one space between them.");
        });
        return targets;
    }

    /** Opens all watches before it sends anything, so that a node that is full can still refuse the request. */
    private void sendAll(
            List<String> targets, StreamOptions options, KeyEvents out, HttpServletRequest request,
            HttpServletResponse response) throws IOException {
        StreamMonitor stream = watches.stream(options);
        stream.reportCatchUp();
        List<PendingReply.Step> starts = new ArrayList<>();
        for (String target : targets) {
            int number = starts.size();
            boolean isTurns = target.startsWith(EventStreams.OfTurns.ROOT);
            try {
                EventStreams.Watch watch;
                if (target.startsWith(PATH)) {
                    String query = target.substring(Math.min(target.length(), PATH.length() + 1));
                    KeyWatch wanted = parse(QueryParameters.parse(query, PARAMETERS), OptionalLong.empty());
                    watch = open(wanted, stream, new KeyEvents(request, response, wanted.previous()));
                } else if (isTurns) {
                    watch = turns.open(target, stream, request, response);
                } else {
                    watch = queues.open(target, stream, request, response);
                }
                watch.out().number(number);
                starts.add(() -> watch.out().connected(reads.view(), watch.id()));
            } catch (RuntimeException e) {
                // Almost any error refuses only the watch of turns, because the client's heartbeat shows its turns too.
                Problem problem = Refusals.problemOf(e)
                        .filter(own -> OWN_FAULTS.contains(own.status()) || (isTurns && own.status() != 401))
                        .orElseThrow(() -> e);
                starts.add(() -> {
                    out.number(number);
                    out.event("refused", OptionalLong.empty(), json -> problems.writeError(json, request, problem));
                });
            }
        }
        if (streams.begin(out, request)) {
            for (PendingReply.Step start : starts) {
                start.run();
            }
            out.flush();
            Parking.drive(request, stream, () -> {});
        }
    }

    private static KeyWatch parse(QueryParameters query, OptionalLong resumed) {
        KeySpan span = span(query);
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
        return new KeyWatch(span, first, initial && resumed.isEmpty(), previous, kinds(query));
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
