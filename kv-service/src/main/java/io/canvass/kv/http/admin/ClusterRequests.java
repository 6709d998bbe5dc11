package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.config.PeerExposure;
import io.canvass.kv.node.service.ClusterOperations;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.ClusterDescription;
import io.canvass.proto.kv.v1.DemoteMember;
import io.canvass.proto.kv.v1.MemberDescription;
import io.canvass.proto.kv.v1.PromoteMember;
import io.canvass.proto.kv.v1.RemoveMember;
import io.canvass.proto.kv.v1.SafeToStop;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;

/** {@code /v1/cluster}: shows and changes the membership, and transfers leadership. */
@Component
final class ClusterRequests implements Endpoints {
    private static final String ON_FAIL = "on-fail";
    private static final String ACCEPT_ADVICE = "Accept that type or */*.";
    private final ClusterOperations calls;
    private final ReadBarrier reads;
    private final PeerExposure peers;

    ClusterRequests(ClusterOperations calls, ReadBarrier reads, PeerExposure peers) {
        this.calls = calls;
        this.reads = reads;
        this.peers = peers;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.control("/v1/cluster", "GET", Access.to(Right.MONITOR), this::cluster),
                Endpoint.control("/v1/cluster/members", "GET", Access.to(Right.MONITOR), this::members)
                        .and("POST", Access.to(Right.ADMIN), this::add),
                Endpoint.control("/v1/cluster/members/{id}", "GET", Access.to(Right.MONITOR), this::member)
                        .and("PATCH", Access.to(Right.ADMIN), this::update)
                        .and("DELETE", Access.to(Right.ADMIN), this::remove),
                Endpoint.control("/v1/cluster/members/{id}/promote", "POST", Access.to(Right.ADMIN), this::promote),
                Endpoint.control("/v1/cluster/members/{id}/demote", "POST", Access.to(Right.ADMIN), this::demote),
                Endpoint.control("/v1/cluster/members/{id}/replace", "POST", Access.to(Right.ADMIN), this::replace),
                Endpoint.control("/v1/cluster/members/{id}/safe-to-stop", "GET", Access.to(Right.MONITOR), this::safeToStop),
                Endpoint.control("/v1/cluster/leader", "POST", Access.to(Right.ADMIN), this::transfer));
    }

    private void cluster(HttpServletRequest request, HttpServletResponse response) throws IOException {
        requireRead(request);
        ClusterDescription cluster = calls.describe();
        Replies.sendUncached(request, response, reads.view(), json -> ClusterJson.cluster(json, cluster));
    }

    private void members(HttpServletRequest request, HttpServletResponse response) throws IOException {
        requireRead(request);
        ClusterDescription cluster = calls.describe();
        Replies.sendUncached(request, response, reads.view(), json -> {
            ClusterJson.source(json, cluster);
            ClusterJson.members(json, cluster);
        });
    }

    private void member(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        requireRead(request);
        ClusterDescription cluster = calls.describe();
        MemberDescription found = find(cluster, id).orElseThrow(() -> Problem.of(ProblemType.MEMBER_NOT_FOUND, id + " is not"
                + " a member as far as " + cluster.getNodeId() + " knows. GET /v1/cluster/members lists the members.")
                .asException());
        Replies.sendUncached(request, response, reads.view(), json -> ClusterJson.member(json, cluster, found));
    }

    private void add(HttpServletRequest request, HttpServletResponse response) throws IOException {
        AdminRequest asked = MemberRequestParser.add(request);
        peers.whyNoNewMember().ifPresent(why -> {
            throw Problem.of(ProblemType.PEERS_NEED_TLS, why + " Nothing was changed.").asException();
        });
        AdminReply reply = ask(asked);
        if (!asked.getDryRun()) {
            response.setStatus(HttpServletResponse.SC_CREATED);
            response.setHeader("Location", request.getContextPath() + "/v1/cluster/members/" + asked.getAdd().getId());
        }
        changed(request, response, "add", asked, reply, asked.getAdd().getId());
    }

    private void update(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        AdminRequest asked = MemberRequestParser.update(request, id);
        changed(request, response, "update", asked, ask(asked), id);
    }

    private void remove(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        AdminRequest asked =
                MemberRequestParser.bare(request).setRemove(RemoveMember.newBuilder().setId(id)).build();
        changed(request, response, "remove", asked, ask(asked), id);
    }

    private void promote(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        AdminRequest asked =
                MemberRequestParser.bare(request).setPromote(PromoteMember.newBuilder().setId(id)).build();
        changed(request, response, "promote", asked, ask(asked), id);
    }

    private void demote(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        AdminRequest asked =
                MemberRequestParser.bare(request).setDemote(DemoteMember.newBuilder().setId(id)).build();
        changed(request, response, "demote", asked, ask(asked), id);
    }

    private void replace(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        AdminRequest asked = MemberRequestParser.replace(request, id);
        changed(request, response, "replace", asked, ask(asked), id);
    }

    private void safeToStop(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String id = MemberRequestParser.memberId(request);
        Optional<String> onFail = QueryParameters.parse(request.getQueryString(), List.of(ON_FAIL)).text(ON_FAIL);
        if (onFail.isPresent() && !onFail.get().equals("200")) {
            throw QueryParameters.invalid("The query parameter '" + ON_FAIL + "' is '" + Excerpt.of(onFail.get())
                    + "'. It must be 200. Without it, a member that is not safe to stop gets 409.");
        }
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, ACCEPT_ADVICE);
        AdminReply reply = calls.ask(AdminRequest.newBuilder()
                .setSafeToStop(SafeToStop.newBuilder().setId(id))
                .build());
        boolean safe = reply.getRefusal() != AdminReply.Refusal.NOT_SAFE;
        if (safe || onFail.isEmpty()) {
            AdminProblems.requireAccepted(reply);
        }
        Replies.sendUncached(request, response, reads.view(), json -> {
            json.writeStringProperty("id", id);
            json.writeBooleanProperty("safe", safe);
            json.writeStringProperty("reason", reply.getDetail() + ".");
        });
    }

    private void transfer(HttpServletRequest request, HttpServletResponse response) throws IOException {
        AdminRequest asked = MemberRequestParser.transfer(request);
        AdminReply reply = ask(asked);
        Replies.sendUncached(request, response, reads.view(), json -> {
            json.writeBooleanProperty("dryRun", asked.getDryRun());
            ClusterJson.leader(json, reply.getCluster());
            json.writeNumberProperty("epoch", reply.getCluster().getEpoch());
        });
    }

    /** Sends the result of a change. A dry run has no index and shows the unchanged member. */
    private void changed(
            HttpServletRequest request,
            HttpServletResponse response,
            String change,
            AdminRequest asked,
            AdminReply reply,
            String id)
            throws IOException {
        Optional<MemberDescription> member = find(reply.getCluster(), id);
        Replies.sendUncached(request, response, reads.view(), json -> {
            json.writeStringProperty("change", change);
            json.writeBooleanProperty("dryRun", asked.getDryRun());
            if (!asked.getDryRun()) {
                json.writeNumberProperty("index", reply.getIndex());
            }
            json.writeNumberProperty("epoch", reply.getCluster().getEpoch());
            if (member.isEmpty()) {
                json.writeNullProperty("member");
            } else {
                json.writeObjectPropertyStart("member");
                ClusterJson.member(json, reply.getCluster(), member.get());
                json.writeEndObject();
            }
        });
    }

    private static Optional<MemberDescription> find(ClusterDescription cluster, String id) {
        return cluster.getMembersList().stream().filter(member -> member.getId().equals(id)).findFirst();
    }

    private static void requireRead(HttpServletRequest request) {
        MemberRequestParser.requireNoParameters(request);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, ACCEPT_ADVICE);
    }

    private AdminReply ask(AdminRequest request) {
        return AdminProblems.requireAccepted(calls.ask(request));
    }
}
