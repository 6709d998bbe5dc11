package io.canvass.kv.http.admin;

import java.io.IOException;
import java.util.List;

import io.canvass.kv.admin.ClusterAlarms.Member;
import io.canvass.kv.http.calls.Replies;
import io.canvass.kv.http.json.KvJson;
import io.canvass.kv.http.request.Access;
import io.canvass.kv.http.request.Endpoint;
import io.canvass.kv.http.request.Endpoints;
import io.canvass.kv.http.request.RequestHeaders;
import io.canvass.kv.service.ClusterOperations;
import io.canvass.kv.service.ReadBarrier;
import io.canvass.kv.store.model.Right;
import io.canvass.proto.kv.v1.Alarm;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/alarms}: lists and clears the alarms of all members. */
@Component
final class AlarmRequests implements Endpoints {
    private final ClusterOperations calls;
    private final ReadBarrier reads;

    AlarmRequests(ClusterOperations calls, ReadBarrier reads) {
        this.calls = calls;
        this.reads = reads;
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.control("/v1/alarms", "GET", Access.to(Right.MONITOR), this::list)
                        .and("DELETE", Access.to(Right.ADMIN), this::disarm));
    }

    private void list(HttpServletRequest request, HttpServletResponse response) throws IOException {
        MemberRequestParser.requireNoParameters(request);
        RequestHeaders.requireAccepts(request, MediaType.APPLICATION_JSON_VALUE, "Accept that type or */*.");
        List<Member> members = calls.alarms(false);
        send(request, response, KvJson.object(json -> {
            alarms(json, "alarms", members, Member::alarms);
            silent(json, members);
        }));
    }

    private void disarm(HttpServletRequest request, HttpServletResponse response) throws IOException {
        MemberRequestParser.bare(request, List.of());
        List<Member> members = calls.alarms(true);
        send(request, response, KvJson.object(json -> {
            alarms(json, "disarmed", members, Member::disarmed);
            alarms(json, "alarms", members, Member::alarms);
            silent(json, members);
        }));
    }

    private interface Which {
        List<Alarm> of(Member member);
    }

    private static void alarms(JsonGenerator json, String name, List<Member> members, Which which) {
        json.writeArrayPropertyStart(name);
        for (Member member : members) {
            for (Alarm alarm : which.of(member)) {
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
        json.writeArrayPropertyStart("silent");
        for (Member member : members) {
            if (!member.silent().isEmpty()) {
                json.writeStartObject();
                json.writeStringProperty("node", member.id());
                json.writeStringProperty("detail", ReportFields.sentence(member.silent()));
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    private void send(HttpServletRequest request, HttpServletResponse response, byte[] body) throws IOException {
        Replies.stamp(request, response, reads.view());
        response.setHeader("Cache-Control", "no-store");
        Replies.send(response, MediaType.APPLICATION_JSON_VALUE, body);
    }
}
