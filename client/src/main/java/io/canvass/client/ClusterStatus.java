package io.canvass.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of the cluster.
 *
 * @param source the node that described it: the leader, unless the leader did not answer
 * @param failureTolerance how many more voters may fail; negative if the cluster has no majority
 */
public record ClusterStatus(
        Optional<String> clusterId, String source, Optional<String> leader, long epoch, long commitIndex, int failureTolerance, List<Member> members) {

    /**
     * A member of the cluster.
     *
     * @param voter false for an observer
     * @param autoPromote whether an observer becomes a voter when it has caught up
     * @param address the host and port for its peers
     * @param url the URL of its API
     * @param lag how many log entries it lacks; only the leader knows this
     * @param detail what is wrong with the member; usually empty
     */
    public record Member(
            String id,
            boolean voter,
            boolean autoPromote,
            String address,
            Optional<String> url,
            Optional<String> directoryId,
            boolean connected,
            Optional<Duration> lastContact,
            Optional<Long> lag,
            String detail) {
        static Member of(JsonObject json) {
            return new Member(
                    json.text("id"),
                    json.isTrue("voter"),
                    json.text("promote").equals("auto"),
                    json.text("address"),
                    json.string("url"),
                    json.string("directoryId"),
                    json.isTrue("connected"),
                    json.optionalNumber("lastContactMs").map(Duration::ofMillis),
                    json.optionalNumber("lag"),
                    json.text("detail"));
        }
    }

    /** Whether the other voters would keep a majority without a member, and why. */
    public record StopCheck(boolean safe, String reason) {}

    static ClusterStatus of(JsonObject json) {
        return new ClusterStatus(
                json.string("clusterId"),
                json.object("source").orElse(JsonObject.EMPTY).text("id"),
                leader(json),
                json.number("epoch"),
                json.number("commitIndex"),
                (int) json.number("failureTolerance"),
                json.objects("members").stream().map(Member::of).toList());
    }

    static Optional<String> leader(JsonObject json) {
        return json.object("leader").flatMap(leader -> leader.string("id"));
    }

    public Optional<Member> member(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }
}
