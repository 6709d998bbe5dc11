package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.Pages;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.service.LargestHolders;
import io.canvass.kv.node.service.ReadBarrier;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/holders}: lists the principals that hold the most of each budget. It needs no leader. */
@Component
final class HolderRequests implements Endpoints {
    private final LargestHolders holders;
    private final ReadBarrier reads;

    HolderRequests(LargestHolders holders, ReadBarrier reads) {
        this.holders = holders;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of("/v1/holders", "GET", Access.KNOWN, this::get));
    }

    private void get(HttpServletRequest request, HttpServletResponse response) throws IOException {
        int limit = Pages.limit(QueryParameters.parse(request.getQueryString(), List.of("limit")));
        List<LargestHolders.Use> uses = holders.report(limit);
        Replies.stamp(request, response, reads.view());
        response.setHeader("Cache-Control", "no-store");
        Replies.sendJson(response, json -> {
            json.writeStringProperty("node", reads.view().nodeId());
            json.writeObjectPropertyStart("budgets");
            uses.forEach(use -> write(json, use));
            json.writeEndObject();
        });
    }

    private static void write(JsonGenerator json, LargestHolders.Use use) {
        json.writeObjectPropertyStart(use.budget());
        json.writeNumberProperty("used", use.used());
        json.writeNumberProperty("limit", use.limit());
        KvJson.objects(json, "holders", use.holders(), (_, holder) -> {
            json.writeStringProperty("name", holder.name());
            json.writeNumberProperty("count", holder.count());
        });
        json.writeEndObject();
    }
}
