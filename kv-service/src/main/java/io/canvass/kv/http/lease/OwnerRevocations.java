package io.canvass.kv.http.lease;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.node.service.LeaseOperations;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code DELETE /v1/leases?owner=}: revokes the leases of one owner, page by page. */
@Component
final class OwnerRevocations implements Endpoints {
    private final LeaseOperations leases;
    private final ReadBarrier reads;

    OwnerRevocations(LeaseOperations leases, ReadBarrier reads) {
        this.leases = leases;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.of(LeaseRequests.ROOT, "DELETE", Access.to(Right.ADMIN), this::revoke));
    }

    private void revoke(HttpServletRequest request, HttpServletResponse response) throws IOException {
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of("owner", "cursor"));
        String owner = query.text("owner").filter(name -> !name.isEmpty()).orElseThrow(() -> QueryParameters.invalid(
                "The query parameter 'owner' is required. GET /v1/leases shows the owner of each lease."));
        long after = query.text("cursor").map(PageCursors::number).orElse(0L);
        LeaseOperations.Revoked revoked = leases.revokeOf(owner, after);
        Optional<String> next = revoked.next().map(PageCursors::of);
        Replies.stamp(request, response, reads.view());
        Replies.sendJson(response, json -> LeaseJson.end(json, revoked.count(), next));
    }
}
