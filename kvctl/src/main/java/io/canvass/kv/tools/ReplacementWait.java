package io.canvass.kv.tools;

import java.time.Duration;
import java.util.Optional;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import tools.jackson.databind.JsonNode;

/** The steps of {@code kvctl member replace --wait}: await the new directory, replace the member, await its promotion. */
final class ReplacementWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final ClusterClient client;
    private final String id;
    private final Duration limit;

    ReplacementWait(ClusterClient client, String id, Duration limit) {
        this.client = client;
        this.id = id;
        this.limit = limit;
    }

    /**
     * Succeeds without calling {@code replace} if the leader, or an earlier run, has replaced the member already.
     *
     * @return a sentence that describes the member
     * @throws ToolException if the time is up, or a request is refused
     */
    String run(Runnable replace) throws InterruptedException {
        long begunNanos = System.nanoTime();
        String replacedBy = "";
        while (true) {
            JsonNode member = memberAsTheLeaderSeesIt().orElse(null);
            if (member != null && member.has("seenDirectoryId")) {
                // The leader remembers a directory until the next one connects, so the first may be lost as well.
                String seen = MemberTable.text(member, "seenDirectoryId");
                if (!seen.equals(replacedBy)) {
                    replace.run();
                    replacedBy = seen;
                }
            } else if (member != null && isInService(member)) {
                return id + " is connected as " + (member.path("voter").asBoolean(false) ? "a voter" : "an observer")
                        + ", with the directory " + MemberTable.text(member, "directoryId") + ".";
            }
            if (Duration.ofNanos(System.nanoTime() - begunNanos).compareTo(limit) >= 0) {
                throw replacedBy.isEmpty() ? notReplaced() : notPromoted();
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static boolean isInService(JsonNode member) {
        return member.path("connected").asBoolean(false)
                && (member.path("voter").asBoolean(false) || member.path("promote").asString("").equals("manual"));
    }

    /** Empty during an election or a membership change. */
    private Optional<JsonNode> memberAsTheLeaderSeesIt() {
        JsonNode cluster = client.get("/v1/cluster").json();
        if (!cluster.path("source").path("leads").asBoolean(false) || !cluster.path("configuration").path("committed").asBoolean(false)) {
            return Optional.empty();
        }
        for (JsonNode member : cluster.path("members")) {
            if (MemberTable.text(member, "id").equals(id)) {
                return Optional.of(member);
            }
        }
        throw new ToolException(ExitStatus.REFUSED, id + " is not a member. 'kvctl member list' shows the members.");
    }

    private ToolException notReplaced() {
        return new ToolException(ExitStatus.REFUSED, "No leader reported " + id + " in service or with a new directory within "
                + limit.toSeconds() + " s. Nothing was changed. Check the node's log and 'kvctl status', and run this again.");
    }

    private ToolException notPromoted() {
        return new ToolException(ExitStatus.UNKNOWN, id + " was replaced, but has not caught up within " + limit.toSeconds()
                + " s. Run this again to keep waiting.");
    }
}
