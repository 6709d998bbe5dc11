package io.canvass.kv.http.keys;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.RangeQuery;
import io.canvass.kv.store.model.Right;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Deleted;
import io.canvass.proto.kv.v1.KeyValue;
import io.canvass.proto.kv.v1.Operation;
import io.canvass.proto.kv.v1.OperationResult;
import io.canvass.proto.kv.v1.Result;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.proto.kv.v1.TxnDone;
import io.canvass.proto.kv.v1.Written;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code POST /v1/txn}: evaluates comparisons, then runs one of two lists of operations in a single revision. */
@Component
final class TxnRequests implements Endpoints {
    private static final String ON_FAIL = "on-fail";
    private static final List<String> PARAMETERS = List.of(ON_FAIL);
    /** A JSON escape takes six bytes for one byte of data. The other two bytes allow for names, brackets and whitespace. */
    private static final long RAW_PER_BYTE = 8;

    private static final long RAW_OVERHEAD_BYTES = 1 << 20;

    private final Writes writes;
    private final KvProperties settings;

    TxnRequests(Writes writes, KvProperties settings) {
        this.writes = writes;
        this.settings = settings;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/txn", "POST", Access.to(Right.READ, Right.WRITE), this::post));
    }

    private void post(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), PARAMETERS);
        boolean failIs412 = failIs412(query);
        RequestHeaders.requirePlainBody(request);
        if (!(ETagCondition.of(request) instanceof ETagCondition.None)) {
            throw QueryParameters.invalid("If-Match and If-None-Match apply to a single key. Put a transaction's conditions in 'if'.");
        }
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_JSON);
        long maxBytes = settings.request().maxSize().toBytes();
        Txn txn = TxnJson.read(RequestBody.parsed(request, RAW_PER_BYTE * maxBytes + RAW_OVERHEAD_BYTES, maxBytes), settings);
        if (failIs412 && txn.getOtherwiseList().stream().anyMatch(operation -> !operation.hasGet() && !operation.hasRange())) {
            throw QueryParameters.invalid("With on-fail=412, 'else' can only read, because a 412 response means that nothing"
                    + " was changed.");
        }
        Command command = Command.newBuilder().setTxn(txn).build();

        Result result = writes.write(command, IdempotencyKeys.of(request), Repeat.UNSAFE);
        switch (result.getOutcomeCase()) {
            case TXN -> reply(txn, result, failIs412, request, response);
            case REFUSED -> throw WriteRefusals.of(result.getRefused());
            default -> throw new IllegalStateException("Unexpected write result: " + result.getOutcomeCase());
        }
    }

    private static boolean failIs412(QueryParameters query) {
        Optional<String> onFail = query.text(ON_FAIL);
        if (onFail.isPresent() && !onFail.get().equals("412")) {
            throw QueryParameters.invalid("The query parameter '" + ON_FAIL + "' is '" + Excerpt.of(onFail.get())
                    + "'. It must be 412. Without the parameter, the status is 200 even if a comparison fails.");
        }
        return onFail.isPresent();
    }

    private void reply(
            Txn txn, Result result, boolean failIs412, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        TxnDone done = result.getTxn();
        List<Operation> operations = done.getSucceeded() ? txn.getThenList() : txn.getOtherwiseList();
        if (failIs412 && !done.getSucceeded()) {
            throw Problem.of(ProblemType.PRECONDITION_FAILED, "A comparison in 'if' failed. Nothing was changed. Read the"
                    + " keys again, and retry with their current state.")
                    .withMembers(json -> done(json, operations, result))
                    .asException();
        }
        Replies.stamp(request, response, writes.view());
        response.setHeader("Kv-Revision", Long.toString(result.getRevision()));
        Replies.sendJson(response, json -> done(json, operations, result));
    }

    private static void done(JsonGenerator json, List<Operation> operations, Result result) {
        json.writeBooleanProperty("succeeded", result.getTxn().getSucceeded());
        json.writeNumberProperty("revision", result.getRevision());
        json.writeArrayPropertyStart("results");
        for (int i = 0; i < operations.size(); i++) {
            json.writeStartObject();
            result(json, operations.get(i), result.getTxn().getResults(i));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes the result under the operation's name. */
    private static void result(JsonGenerator json, Operation operation, OperationResult result) {
        switch (result.getOutcomeCase()) {
            case WRITTEN -> {
                Written written = result.getWritten();
                json.writeObjectPropertyStart("put");
                KvJson.receipt(json, WriteRefusals.stored(written.getEntry()));
                if (operation.getPut().getReturnPrevious()) {
                    KvJson.previous(json, stored(written.hasPrevious(), written.getPrevious()));
                }
                json.writeEndObject();
            }
            case DELETED -> {
                Deleted deleted = result.getDeleted();
                json.writeObjectPropertyStart("delete");
                json.writeNumberProperty("deleted", deleted.getDeleted());
                if (operation.getDelete().getReturnPrevious()) {
                    KvJson.previous(json, stored(deleted.hasPrevious(), deleted.getPrevious()));
                }
                if (operation.hasTakeRange()) {
                    RangeJson.items(json, "prevItems", deleted.getTakenList(), RangeQuery.Content.ENTRIES);
                }
                json.writeEndObject();
            }
            case GOT -> {
                if (result.getGot().hasEntry()) {
                    json.writeObjectPropertyStart("get");
                    KvJson.entry(json, WriteRefusals.stored(result.getGot().getEntry()));
                    json.writeEndObject();
                } else {
                    json.writeNullProperty("get");
                }
            }
            case RANGED -> {
                json.writeObjectPropertyStart("range");
                RangeJson.write(json, operation.getRange(), result.getRanged());
                json.writeEndObject();
            }
            case TXN, OUTCOME_NOT_SET -> throw new IllegalStateException("The store returned no result for an operation");
        }
    }

    private static Optional<StoredValue> stored(boolean present, KeyValue entry) {
        return present ? Optional.of(WriteRefusals.stored(entry)) : Optional.empty();
    }
}
