package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;

import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.calls.WriteRefusals;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.node.cluster.control.ClusterAlarms.Member;
import io.canvass.kv.node.service.ClusterOperations;
import io.canvass.kv.node.service.Consistency;
import io.canvass.kv.node.service.ReadBarrier;
import io.canvass.kv.node.service.Repeat;
import io.canvass.kv.node.service.Writes;
import io.canvass.kv.store.model.Commands;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.Result;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/alarms}: lists and clears the alarms of all members, and confirms an empty start. */
@Component
final class AlarmRequests implements Endpoints {
    private final ClusterOperations calls;
    private final ReadBarrier reads;
    private final Writes writes;

    AlarmRequests(ClusterOperations calls, ReadBarrier reads, Writes writes) {
        this.calls = calls;
        this.reads = reads;
        this.writes = writes;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.control("/v1/alarms", "GET", Access.to(Right.MONITOR), this::list)
                        .and("DELETE", Access.to(Right.ADMIN), this::disarm),
                Endpoint.control("/v1/alarms/confirm-empty", "POST", Access.to(Right.ADMIN), this::confirmEmpty));
    }

    private void list(HttpServletRequest request, HttpServletResponse response) throws IOException {
        MemberRequestParser.requireNoParameters(request);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        List<Member> members = calls.alarms(false);
        Replies.sendUncached(request, response, reads.view(), json -> {
            alarms(json, "alarms", members, Member::alarms);
            silent(json, members);
        });
    }

    private void disarm(HttpServletRequest request, HttpServletResponse response) throws IOException {
        MemberRequestParser.bare(request, List.of());
        List<Member> members = calls.alarms(true);
        Replies.sendUncached(request, response, reads.view(), json -> {
            alarms(json, "disarmed", members, Member::disarmed);
            alarms(json, "alarms", members, Member::alarms);
            silent(json, members);
        });
    }

    private void confirmEmpty(HttpServletRequest request, HttpServletResponse response) throws IOException {
        MemberRequestParser.bare(request, List.of());
        Result result = writes.write(Commands.emptyStart(EmptyStartState.CONFIRMED), Repeat.SAFE);
        if (result.hasRefused()) {
            throw WriteRefusals.of(result.getRefused());
        }
        // The caller's next request to this node must be served.
        reads.awaitFreshness(Consistency.LINEARIZABLE);
        Replies.sendUncached(request, response, reads.view(), json -> json.writeBooleanProperty("confirmed", true));
    }

    private static void alarms(JsonGenerator json, String name, List<Member> members, Function<Member, List<Alarm>> which) {
        json.writeArrayPropertyStart(name);
        for (Member member : members) {
            for (Alarm alarm : which.apply(member)) {
                json.writeStartObject();
                json.writeStringProperty("node", member.id());
                json.writeStringProperty("code", alarm.getCode());
                json.writeStringProperty("detail", ReportFields.sentence(alarm.getDetail()));
                json.writeBooleanProperty("remembered", alarm.getRemembered());
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    /** Lists the members that did not respond, whose alarms are unknown. */
    private static void silent(JsonGenerator json, List<Member> members) {
        KvJson.objects(json, "silent", members.stream().filter(member -> !member.silent().isEmpty()).toList(), (_, member) -> {
            json.writeStringProperty("node", member.id());
            json.writeStringProperty("detail", ReportFields.sentence(member.silent()));
        });
    }
}
