package io.canvass.kv.http.keys;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import io.canvass.kv.http.calls.Conflicts;
import io.canvass.kv.http.calls.ReadParameters;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.EntityTags;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.Parking;
import io.canvass.kv.http.request.PendingReply;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.http.watch.LongPoll;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.DurationText;
import io.canvass.kv.node.service.Freshness;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.ReadOptions;
import io.canvass.kv.store.KvQueries;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.RevisionCompactedException;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/**
 * {@code GET} and {@code HEAD} for one key. The body is the raw value. The JSON representation ({@code format=json}) has a
 * different URL, so the two representations may share a strong ETag.
 */
@Component
final class KvReads implements Endpoints {
    private static final String FORMAT = "format";
    private static final List<String> PARAMETERS = ReadParameters.parametersAnd(
            FORMAT, KvHistory.PARAMETER, KvHistory.LIMIT, KvHistory.BEFORE, LongPoll.PARAMETER);

    private final GuardedQueries reader;
    private final ReadBarrier reads;
    private final KvHistory history;
    private final ReadOptions plain;
    private final LongPoll longPoll;

    KvReads(GuardedQueries reader, ReadBarrier reads, KvProperties settings, LongPoll longPoll) {
        this.reader = reader;
        this.reads = reads;
        history = new KvHistory(reader, reads);
        plain = ReadOptions.plain(settings);
        this.longPoll = longPoll;
    }

    @Override
    public List<Endpoint> endpoints() {
        Access access = Access.toKey(Right.READ);
        PendingReply.Handler get = (request, response) -> request.getQueryString() == null && request.getHeader("Prefer") == null
                ? getPlain(request, response)
                : PendingReply.blocking(() -> get(request, response));
        return KeyPath.KEYS.templates().stream()
                .map(template -> Endpoint.of(template, "GET", access, get))
                .toList();
    }

    /** Starts a read without query parameters, which is a linearizable read of the current value. */
    private PendingReply getPlain(HttpServletRequest request, HttpServletResponse response) {
        Bytes key = KeyPath.KEYS.parse(RawPath.of(request));
        RequestHeaders.requireAccepts(request, Format.RAW.mediaType, Format.RAW.advice);
        ETagCondition condition = ETagCondition.of(request);
        CompletableFuture<Void> confirmed =
                request.getAttribute(PendingReply.LOOP) instanceof Executor loop ? reads.beginInGroup(loop) : reads.begin();
        AtomicReference<Optional<KvReader.Lookup>> cached = new AtomicReference<>(Optional.empty());
        BooleanSupplier inMemory = () -> {
            // Skip the cache for a key with a lease, because the lease may have to be read from disk.
            cached.set(reader.getCached(key).filter(found -> found.value().isEmpty() || found.value().get().lease() == 0));
            return cached.get().isPresent();
        };
        return new PendingReply(confirmed, inMemory, () -> {
            reads.await(confirmed);
            KvReader.Lookup lookup = cached.get().orElseGet(() -> reader.get(key));
            Replies.stamp(request, response, reads.view());
            Replies.label(response, new Freshness(Consistency.LINEARIZABLE, Optional.empty()), lookup.revision());
            reply(condition, Format.RAW, lookup, request, response);
        });
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Bytes key = KeyPath.KEYS.parse(RawPath.of(request));
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        ReadOptions options = ReadParameters.of(query, plain);
        if (query.flag(KvHistory.PARAMETER)) {
            history.get(key, query, options, request, response);
            return;
        }
        query.requireAbsent("it requires history=true", KvHistory.LIMIT, KvHistory.BEFORE);
        Format format = Format.of(query);
        RequestHeaders.requireAccepts(request, format.mediaType, format.advice);
        ETagCondition condition = ETagCondition.of(request);
        if (options.revision().isPresent()) {
            query.requireAbsent("a past revision never changes", LongPoll.PARAMETER);
        }
        Optional<LongPoll.Wait> wait = options.revision().isEmpty() ? longPoll.of(request, query) : Optional.empty();
        wait.ifPresent(longPoll::admit);

        Parking.after(request, reads.fresh(options), freshness -> {
            PendingReply.Step read = () -> {
                KvReader.Lookup lookup =
                        options.revision().isEmpty() ? reader.get(key) : readAt(key, options.revision().getAsLong());
                Replies.stamp(request, response, reads.view());
                Replies.label(response, freshness, lookup.revision());
                reply(condition, format, lookup, request, response);
            };
            if (wait.isPresent()) {
                longPoll.await(wait.get(), key, request, response, read);
            } else {
                read.run();
            }
        });
    }

    /**
     * A compaction keeps one older version of a key, which the history lists. Only its own revision is answered,
     * because writes that a restore has lost may have used the later ones.
     */
    private KvReader.Lookup readAt(Bytes key, long revision) {
        try {
            return reader.get(key, revision);
        } catch (RevisionCompactedException e) {
            KvQueries.Version kept = reader.history(key, OptionalLong.of(revision + 1), 1, 0).versions().getFirst();
            if (kept.revision() != revision) {
                throw e;
            }
            return new KvReader.Lookup(revision, kept.value());
        }
    }

    private void reply(
            ETagCondition condition,
            Format format,
            KvReader.Lookup lookup,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        if (lookup.value().isEmpty()) {
            throw notFound(lookup.revision());
        }
        StoredValue entry = lookup.value().get();
        Replies.describe(response, entry);
        if (entry.lease() != 0) {
            describeLease(entry.lease(), response);
        }
        Replies.mustRevalidate(response);
        if (!condition.holds(OptionalLong.of(entry.modRevision()))) {
            switch (condition) {
                case ETagCondition.MustNotExist unmet -> response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
                case ETagCondition.NoneOf unmet -> response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
                case ETagCondition.None unmet -> throw new IllegalStateException("A precondition failed, although the request"
                        + " has none");
                case ETagCondition.MustExist unmet -> throw conflict(entry, request);
                case ETagCondition.AnyOf unmet -> throw conflict(entry, request);
            }
            return;
        }
        switch (format) {
            case RAW -> {
                // Browsers must not run stored HTML in this service's origin (CVE-2020-25864).
                response.setHeader("Content-Security-Policy", "sandbox");
                Replies.send(response, format.mediaType, entry.value().array());
            }
            case JSON -> Replies.sendJson(response, json -> KvJson.entry(json, entry));
        }
    }

    /** Reports the full TTL, because only the leader knows the remaining time. The lease may have expired since the read. */
    private void describeLease(long lease, HttpServletResponse response) {
        reader.lease(lease).ifPresent(info -> response.setHeader(
                "Kv-Ttl", DurationText.format(Duration.ofMillis(info.getTtlMillis()))));
    }

    private static ProblemException notFound(long revision) {
        return Problem.of(ProblemType.KEY_NOT_FOUND, "There is no such key at revision " + revision
                + " of the store. Nothing was read. Create the key with PUT, or list the keys with GET /v1/kv?prefix=.")
                // A long poll can use this tag to wait for the key to be created.
                .withHeader("ETag", EntityTags.format(0))
                .asException();
    }

    private static ProblemException conflict(StoredValue entry, HttpServletRequest request) {
        return Conflicts.explained(Conflicts.unmet(Optional.of(entry), Conflicts.Show.REVISION), request).asException();
    }

    private enum Format {
        RAW(MediaType.APPLICATION_OCTET_STREAM_VALUE, "Accept that type or */*, or add format=json for application/json."),
        JSON(MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*, or omit format=json to get the raw value.");

        private final String mediaType;
        private final String advice;

        Format(String mediaType, String advice) {
            this.mediaType = mediaType;
            this.advice = advice;
        }

        static Format of(QueryParameters query) {
            Optional<String> word = query.text(FORMAT);
            if (word.isEmpty()) {
                return RAW;
            }
            if (word.get().equals("json")) {
                return JSON;
            }
            throw QueryParameters.invalid("The query parameter 'format' is '" + Excerpt.of(word.get())
                    + "'. Use format=json, or omit it to get the raw value.");
        }
    }
}
