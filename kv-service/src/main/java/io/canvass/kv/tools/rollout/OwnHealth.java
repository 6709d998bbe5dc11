package io.canvass.kv.tools.rollout;

import java.util.List;
import java.util.Map;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Puts what a node says of itself in {@code /v1/cluster/status} into the form of the actuator's Raft report. */
final class OwnHealth {
    private OwnHealth() {}

    /** The result has no directory ID. A node that has lost its directory is not ready. */
    static JsonNode of(JsonNode status) {
        String id = status.path("node").asString("");
        String problem = status.path("members").valueStream()
                .filter(member -> member.path("id").asString("").equals(id))
                .map(self -> self.path("notReady").asString(self.path("noLeader").asString("")))
                .findFirst()
                .orElse("it is not a member");
        List<String> alarms = status.path("alarms").valueStream()
                .filter(alarm -> alarm.path("node").asString("").equals(id))
                .map(alarm -> alarm.path("code").asString("") + ": " + alarm.path("detail").asString(""))
                .toList();
        return JsonMapper.shared().valueToTree(Map.of(
                "status", problem.isEmpty() ? "UP" : "OUT_OF_SERVICE",
                "details", Map.of("nodeId", id, "alarms", alarms, "checks", Map.of("inService", problem))));
    }
}
