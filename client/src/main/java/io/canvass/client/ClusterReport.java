package io.canvass.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the members report about themselves.
 *
 * @param noLeader why there is no leader; empty if there is one
 * @param failureTolerance how many more voters may fail; negative if the cluster has no majority
 */
public record ClusterReport(Optional<String> leader, String noLeader, long epoch, int failureTolerance, List<Member> members, List<Alarm> alarms) {
    /**
     * @param lag how many log entries it lacks
     * @param report empty if the member is unreachable
     * @param detail why there is no report; empty if there is one
     */
    public record Member(String id, boolean voter, boolean reachable, Optional<Long> lag, Optional<Report> report, String detail) {}

    /**
     * @param role such as {@code LEADER} or {@code PROSPECTIVE}
     * @param requests the number of client requests since the member started
     * @param failedRequests how many of them failed through no fault of the client
     */
    public record Report(String role, long epoch, String version, Optional<Disk> disk, List<Link> links, long requests, long failedRequests) {}

    /** @param usedBytes the size of the member's own data */
    public record Disk(long freeBytes, long totalBytes, long usedBytes, boolean low) {}

    /**
     * @param state {@code up}, {@code silent} or {@code down}
     * @param since the time since the connection opened or closed
     */
    public record Link(String to, String state, Duration since, String detail) {}

    /** @param code such as {@code DISK_LOW} */
    public record Alarm(String node, String code, String detail, String remedy) {}

    static ClusterReport of(JsonObject json) {
        return new ClusterReport(
                json.string("leader"),
                json.text("noLeader"),
                json.number("epoch"),
                (int) json.number("failureTolerance"),
                json.objects("members").stream().map(ClusterReport::member).toList(),
                json.objects("alarms").stream()
                        .map(alarm -> new Alarm(alarm.text("node"), alarm.text("code"), alarm.text("detail"), alarm.text("remedy")))
                        .toList());
    }

    private static Member member(JsonObject json) {
        return new Member(json.text("id"), json.isTrue("voter"), !json.text("state").equals("unreachable"), json.optionalNumber("lag"),
                json.object("requests").map(requests -> report(json, requests)), json.text("detail"));
    }

    private static Report report(JsonObject json, JsonObject requests) {
        return new Report(
                json.text("role"),
                json.number("epoch"),
                json.text("version"),
                json.object("disk").map(disk -> new Disk(disk.number("freeBytes"), disk.number("totalBytes"), disk.number("usedBytes"), disk.isTrue("low"))),
                json.objects("links").stream()
                        .map(link -> new Link(link.text("to"), link.text("state"), Duration.ofMillis(link.number("sinceMs")), link.text("detail")))
                        .toList(),
                requests.number("total"),
                requests.number("failed"));
    }
}
