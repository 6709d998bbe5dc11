package io.canvass.kv.http.keys;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.http.calls.Conflicts;
import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.lease.LeaseIds;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.PendingReply;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Pending;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.PreconditionFailed;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Written;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/**
 * {@code PUT} and {@code DELETE} for one key. The URL and headers are validated before the body is read, so a client that
 * waits for {@code 100 Continue} does not upload a value in vain.
 *
 * <p>A 201 response has no {@code Location}, because the key's URL is the request's URL (RFC 9110, section 15.3.2).
 */
@Component
final class KvWrites implements Endpoints {
    private static final String PREV = "prev";
    private static final String TTL = "ttl";
    private static final String LEASE = "lease";
    private static final List<String> PUT_PARAMETERS = List.of(PREV, TTL, LEASE);
    private static final List<String> DELETE_PARAMETERS = List.of(PREV);

    private final Writes writes;
    private final KvProperties settings;

    KvWrites(Writes writes, KvProperties settings) {
        this.writes = writes;
        this.settings = settings;
    }

    @Override
    public List<Endpoint> endpoints() {
        Access access = Access.toKey(Right.WRITE);
        PendingReply.Handler put = this::put;
        PendingReply.Handler delete = this::delete;
        return KeyPath.KEYS.templates().stream()
                .map(template -> Endpoint.of(template, "PUT", access, put).and("DELETE", access, delete))
                .toList();
    }

    private PendingReply put(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PUT_PARAMETERS);
        Ask ask = ask(request, query);
        Put.Builder put = Put.newBuilder().setKey(unsafe(ask.key)).setReturnPrevious(ask.wantsPrevious);
        if (!(ask.condition instanceof ETagCondition.None)) {
            put.setPrecondition(ask.condition.toPrecondition());
        }
        live(put, query);
        if (request.getHeader("Expect") != null) {
            writes.requireUnprotected(Command.newBuilder().setPut(put).build());
        }
        put.setValue(unsafe(RequestBody.value(request, settings.value().maxBytes())));

        Pending<Result> write = writes.begin(Command.newBuilder().setPut(put).build(), IdempotencyKeys.of(request), ask.condition.repeat());
        return PendingReply.after(write.done(), () -> {
            Result result = write.get();
            switch (result.getOutcomeCase()) {
                case WRITTEN -> written(ask, result.getWritten(), request, response);
                case REFUSED -> throw WriteRefusals.of(result.getRefused());
                case PRECONDITION_FAILED -> throw conflict(ask, result.getPreconditionFailed(), request);
                default -> throw unexpected(result);
            }
        });
    }

    private PendingReply delete(HttpServletRequest request, HttpServletResponse response) {
        Ask ask = ask(request, QueryParameters.parse(request.getQueryString(), DELETE_PARAMETERS));
        Delete.Builder delete = Delete.newBuilder().setKey(unsafe(ask.key)).setReturnPrevious(ask.wantsPrevious);
        if (!(ask.condition instanceof ETagCondition.None)) {
            delete.setPrecondition(ask.condition.toPrecondition());
        }

        Pending<Result> write = writes.begin(Command.newBuilder().setDelete(delete).build(), IdempotencyKeys.of(request), ask.condition.repeat());
        return PendingReply.after(write.done(), () -> {
            Result result = write.get();
            switch (result.getOutcomeCase()) {
                case REFUSED -> throw WriteRefusals.of(result.getRefused());
                case DELETED -> deleted(ask, result.getRevision(), result.getDeleted(), request, response);
                case PRECONDITION_FAILED -> throw conflict(ask, result.getPreconditionFailed(), request);
                default -> throw unexpected(result);
            }
        });
    }

    /** Sets the key's TTL or lease. */
    private static void live(Put.Builder put, QueryParameters query) {
        Optional<String> ttl = query.text(TTL);
        Optional<String> lease = query.text(LEASE);
        if (ttl.isPresent() && lease.isPresent()) {
            throw QueryParameters.invalid("The query has both 'ttl' and 'lease'. Use only one, because 'ttl' creates a new"
                    + " lease for the key.");
        }
        ttl.ifPresent(text -> put.setTtlMillis(Durations.parse(
                        "The query parameter 'ttl'", text, Duration.ofMillis(1),
                        Duration.ofMillis(ApplyLimits.MAX_TTL_MILLIS))
                .toMillis()));
        lease.ifPresent(text -> put.setLease(LeaseIds.parse(text)
                .orElseThrow(() -> QueryParameters.invalid("The query parameter 'lease' is '" + Excerpt.of(text)
                        + "'. It must be " + LeaseIds.FORM + "."))));
    }

    private Ask ask(HttpServletRequest request, QueryParameters query) {
        Bytes key = KeyPath.KEYS.parse(RawPath.of(request));
        RequestHeaders.requirePlainBody(request);
        boolean wantsPrevious = query.flag(PREV);
        // prev=true needs a response body, so it overrides return=minimal. RFC 7240 lets a server ignore a preference.
        boolean minimal = !wantsPrevious && RequestHeaders.prefersMinimal(request);
        ETagCondition condition = ETagCondition.of(request);
        return new Ask(key, condition, wantsPrevious, minimal);
    }

    private void written(Ask ask, Written written, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        StoredValue entry = stored(written.getEntry());
        Replies.stamp(request, response, writes.view());
        Replies.describe(response, entry);
        if (ask.minimal) {
            noContent(response);
            return;
        }
        response.setStatus(entry.version() == 1 ? HttpServletResponse.SC_CREATED : HttpServletResponse.SC_OK);
        Replies.sendJson(response, json -> {
            KvJson.receipt(json, entry);
            if (ask.wantsPrevious) {
                KvJson.previous(json, stored(written.hasPrevious(), written.getPrevious()));
            }
        });
    }

    private void deleted(
            Ask ask, long revision, Deleted deleted, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        Replies.stamp(request, response, writes.view());
        response.setHeader("Kv-Revision", Long.toString(revision));
        if (ask.minimal) {
            noContent(response);
            return;
        }
        Replies.sendJson(response, json -> {
            json.writeNumberProperty("deleted", deleted.getDeleted());
            json.writeNumberProperty("revision", revision);
            if (ask.wantsPrevious) {
                KvJson.previous(json, stored(deleted.hasPrevious(), deleted.getPrevious()));
            }
        });
    }

    private static void noContent(HttpServletResponse response) {
        response.setHeader("Preference-Applied", "return=minimal");
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }

    private static ProblemException conflict(Ask ask, PreconditionFailed failed, HttpServletRequest request) {
        Conflicts.Show show = ask.wantsPrevious ? Conflicts.Show.VALUE : Conflicts.Show.REVISION;
        Problem unmet = Conflicts.unmet(stored(failed.hasCurrent(), failed.getCurrent()), show);
        return Conflicts.explained(unmet, request).asException();
    }

    private static IllegalStateException unexpected(Result result) {
        return new IllegalStateException("Unexpected write result: " + result.getOutcomeCase());
    }

    /** Combines protobuf's {@code has} and {@code get} into an Optional. */
    private static Optional<StoredValue> stored(boolean present, KeyValue entry) {
        return present ? Optional.of(stored(entry)) : Optional.empty();
    }

    private static StoredValue stored(KeyValue entry) {
        return WriteRefusals.stored(entry);
    }

    /** Avoids a copy. The array inside {@link Bytes} is never modified. */
    private static ByteString unsafe(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    /** @param minimal whether to respond with 204 */
    private record Ask(Bytes key, ETagCondition condition, boolean wantsPrevious, boolean minimal) {}
}
