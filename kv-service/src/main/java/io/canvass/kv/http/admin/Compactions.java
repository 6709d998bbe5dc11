package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.IdempotencyKeys;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.JsonBody;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.Result;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code POST /v1/compact}: permanently deletes the history below a revision. */
@Component
final class Compactions implements Endpoints {
    private static final String REVISION = "revision";

    private final Writes writes;

    Compactions(Writes writes) {
        this.writes = writes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/compact", "POST", Access.to(Right.ADMIN), this::compact));
    }

    private void compact(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters.parse(request.getQueryString(), List.of());
        RequestHeaders.requirePlainBody(request);
        long[] revision = {0};
        JsonBody.read(request, List.of(REVISION), (_, json) -> {
            long number = json.number(Long.MIN_VALUE, Long.MAX_VALUE);
            if (number < 1) {
                throw QueryParameters.invalid("The body's member 'revision' is " + number + ". It must be at least 1.");
            }
            revision[0] = number;
        });
        if (revision[0] == 0) {
            throw QueryParameters.invalid("The body must name a revision, as {\"revision\":1042}.");
        }
        Command command = Command.newBuilder()
                .setCompact(Compact.newBuilder().setRevision(revision[0]))
                .build();
        Result result = writes.write(command, IdempotencyKeys.of(request), Repeat.SAFE);
        switch (result.getOutcomeCase()) {
            case COMPACTED -> {
                Replies.stamp(request, response, writes.view());
                Replies.send(response, MediaType.APPLICATION_JSON_VALUE, KvJson.object(json -> {
                    json.writeNumberProperty("compactRevision", result.getCompacted().getCompactRevision());
                    json.writeNumberProperty("revision", result.getRevision());
                }));
            }
            case REFUSED -> throw WriteRefusals.of(result.getRefused());
            default -> throw new IllegalStateException("Unexpected write result: " + result.getOutcomeCase());
        }
    }
}
