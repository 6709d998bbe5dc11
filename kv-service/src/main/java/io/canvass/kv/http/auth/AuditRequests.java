package io.canvass.kv.http.auth;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.security.AuditLog;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/audit?after=…}: lists this node's recent audit entries, oldest first. */
@Component
final class AuditRequests implements Endpoints {
    private final AuditLog audit;
    private final ReadBarrier reads;

    AuditRequests(AuditLog audit, ReadBarrier reads) {
        this.audit = audit;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/audit", "GET", Access.to(Right.ADMIN), this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of("after", "limit"));
        long after = query.number("after", 0).orElse(0);
        int limit = Pages.limit(query);
        AuditLog.Page page = audit.page(after, limit);
        Replies.sendUncached(request, response, reads.view(), json -> {
            json.writeStringProperty("node", reads.view().nodeId());
            json.writeNumberProperty("oldest", page.oldest());
            json.writeNumberProperty("newest", page.newest());
            KvJson.objects(json, "items", page.entries(), AuditRequests::write);
        });
    }

    private static void write(JsonGenerator json, AuditLog.Entry entry) {
        json.writeNumberProperty("sequence", entry.sequence());
        json.writeStringProperty("time", Instant.ofEpochMilli(entry.timeMillis()).toString());
        json.writeStringProperty("event", entry.event().word());
        json.writeStringProperty("principal", entry.principal());
        json.writeStringProperty("remote", entry.remote());
        json.writeStringProperty("method", entry.method());
        json.writeStringProperty("path", entry.path());
        if (entry.status() != 0) {
            json.writeNumberProperty("status", entry.status());
        }
        json.writeStringProperty("requestId", entry.requestId());
        if (entry.written().count() > 0) {
            KvJson.strings(json, "keys", entry.written().names());
            json.writeNumberProperty("keyCount", entry.written().count());
        }
        if (entry.written().revision() > 0) {
            json.writeNumberProperty("revision", entry.written().revision());
        }
        if (!entry.detail().isEmpty()) {
            json.writeStringProperty("detail", entry.detail());
        }
    }
}
