package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.GuardedQueries;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.Counters;
import io.canvass.kv.store.KvReader;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Add;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Delete;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/**
 * {@code /v1/counters}. A counter is an ordinary key whose value is a decimal 64-bit number. It can be set with PUT, watched
 * and given a TTL.
 */
@Component
final class CounterRequests implements Endpoints {
    private final GuardedQueries queries;
    private final ReadBarrier reads;
    private final Writes writes;

    CounterRequests(GuardedQueries queries, ReadBarrier reads, Writes writes) {
        this.queries = queries;
        this.reads = reads;
        this.writes = writes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return KeyPath.COUNTERS.templates().stream()
                .map(template -> Endpoint.of(template, "GET", Access.to(Right.READ), this::get)
                        .and("POST", Access.to(Right.WRITE), this::add)
                        .and("DELETE", Access.to(Right.WRITE), this::delete))
                .toList();
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Bytes key = key(request);
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        KvReader.Lookup lookup = queries.get(key);
        Replies.stamp(request, response, reads.view());
        response.setHeader("Kv-Store-Revision", Long.toString(lookup.revision()));
        StoredValue entry = lookup.value()
                .orElseThrow(() -> Problem.of(ProblemType.KEY_NOT_FOUND, "There is no such counter at revision "
                                + lookup.revision() + " of the store. Nothing was read. The first POST creates it, starting from 0.")
                        .asException());
        OptionalLong value = Counters.parse(UnsafeByteOperations.unsafeWrap(entry.value().array()));
        if (value.isEmpty()) {
            throw Problem.of(ProblemType.NOT_A_NUMBER, "The key's value is not a decimal 64-bit number. Nothing was read."
                            + " Read the value under " + String.join(" or ", KeyPath.KEYS.templates()) + ".")
                    .asException();
        }
        Replies.describe(response, entry);
        Replies.mustRevalidate(response);
        send(response, value.getAsLong(), entry.modRevision());
    }

    private void add(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Bytes key = key(request);
        Add.Builder add = CounterUpdate.read(request).setKey(unsafe(key));
        requireNoCondition(request);
        Result result = writes.write(Command.newBuilder().setAdd(add).build(), IdempotencyKeys.of(request), Repeat.UNSAFE);
        switch (result.getOutcomeCase()) {
            case ADDED -> {
                Replies.stamp(request, response, reads.view());
                Replies.describe(response, WriteRefusals.stored(result.getAdded().getEntry()));
                send(response, result.getAdded().getValue(), result.getAdded().getEntry().getModRevision());
            }
            case REFUSED -> throw WriteRefusals.of(result.getRefused());
            default -> throw unexpected(result);
        }
    }

    private void delete(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Bytes key = key(request);
        QueryParameters.parse(request.getQueryString(), List.of());
        requireNoCondition(request);
        Command command = Command.newBuilder().setDelete(Delete.newBuilder().setKey(unsafe(key))).build();
        Result result = writes.write(command, IdempotencyKeys.of(request), Repeat.UNSAFE);
        if (!result.hasDeleted()) {
            throw unexpected(result);
        }
        Replies.stamp(request, response, reads.view());
        response.setHeader("Kv-Revision", Long.toString(result.getRevision()));
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
            json.writeNumberProperty("deleted", result.getDeleted().getDeleted());
            json.writeNumberProperty("revision", result.getRevision());
        }));
    }

    private Bytes key(HttpServletRequest request) {
        return KeyPath.COUNTERS.parse(RawPath.of(request));
    }

    private static void requireNoCondition(HttpServletRequest request) {
        RequestHeaders.requirePlainBody(request);
        if (!(ETagCondition.of(request) instanceof ETagCondition.None)) {
            throw QueryParameters.invalid("Counters do not support If-Match or If-None-Match. Use min and max, or write the"
                    + " key conditionally under " + String.join(" or ", KeyPath.KEYS.templates()) + ".");
        }
    }

    private static void send(HttpServletResponse response, long value, long revision) throws IOException {
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
            json.writeNumberProperty("value", value);
            json.writeNumberProperty("revision", revision);
        }));
    }

    private static IllegalStateException unexpected(Result result) {
        return new IllegalStateException("Unexpected write result: " + result.getOutcomeCase());
    }

    private static ByteString unsafe(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }
}
