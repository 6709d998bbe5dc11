package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.node.service.ClusterOperations;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.AdminReply;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.stereotype.Component;

/** {@code POST /v1/backups}: the leader makes a backup in the destination of the scheduled ones. */
@Component
final class BackupRequests implements Endpoints {
    private final ClusterOperations calls;
    private final ReadBarrier reads;

    BackupRequests(ClusterOperations calls, ReadBarrier reads) {
        this.calls = calls;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.control("/v1/backups", "POST", Access.to(Right.BACKUP), this::backUp));
    }

    private void backUp(HttpServletRequest request, HttpServletResponse response) throws IOException {
        MemberRequestParser.bare(request, List.of());
        AdminReply reply = AdminProblems.requireAccepted(calls.backUp());
        Replies.stamp(request, response, reads.view());
        Replies.sendJson(response, json -> OverviewJson.storedBackup(json, reply.getBackup()));
    }
}
