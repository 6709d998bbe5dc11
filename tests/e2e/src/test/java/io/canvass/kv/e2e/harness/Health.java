package io.canvass.kv.e2e.harness;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node's health report.
 *
 * @param status UP, DOWN or OUT_OF_SERVICE; empty if the node did not respond
 * @param leader the leader's ID; empty if none is known
 * @param reachable the number of reachable voters, including this node
 * @param hasLeader "ok", or the reason why there is no leader
 */
public record Health(
        String status, String role, long epoch, String leader, int voters, int observers, int reachable, String hasLeader,
        String text) {
    public static final String PATH = "/actuator/health/cluster/raft";

    public static Health of(Http.Reply reply) {
        if (reply.reach() != Http.Reach.ANSWERED) {
            return new Health("", "", 0, "", 0, 0, 0, "", reply.body());
        }
        JsonNode json = reply.json();
        JsonNode details = json.path("details");
        return new Health(
                json.path("status").asString(""),
                details.path("role").asString(""),
                details.path("epoch").asLong(0),
                details.path("leader").path("id").asString(""),
                details.path("quorum").path("voters").asInt(0),
                details.path("quorum").path("observers").asInt(0),
                details.path("quorum").path("reachable").asInt(0),
                details.path("checks").path("hasLeader").asString(""),
                reply.body());
    }

    /** The id of the node's data directory; empty if it did not answer. */
    public String directory() {
        return status.isEmpty() ? "" : JsonMapper.shared().readTree(text).path("details").path("directoryId").asString("");
    }

    public boolean isUp() {
        return "UP".equals(status);
    }

    public boolean leads() {
        return "LEADER".equals(role);
    }

    public boolean follows(String id) {
        return "FOLLOWER".equals(role) && leader.equals(id);
    }
}
