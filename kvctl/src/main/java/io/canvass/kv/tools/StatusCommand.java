package io.canvass.kv.tools;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;

import io.canvass.kv.store.model.Commands;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(
        name = "status",
        description = "Show the leader, the members, their alarms, how many failures the cluster tolerates, and whether"
                + " an upgrade is final. Exit status 3 if no leader is known.")
final class StatusCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "${env:KVCTL_MEMBERS:-0}",
            description = "Exit status 1 unless there are at least N members and every voter is reachable. Default:"
                    + " KVCTL_MEMBERS, or 0 for no check.")
    private int members;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            defaultValue = "${env:KVCTL_STATUS_WAIT:-0s}",
            description = "Wait up to this time, such as 2m, until there is a leader and every voter is ready. Fail otherwise."
                    + " Default: KVCTL_STATUS_WAIT, or no wait.")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() {
        long startNanos = System.nanoTime();
        String reported = "";
        while (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(wait) < 0) {
            String reason;
            try (ClusterClient client = cluster.client()) {
                ClusterClient.Answer answer = client.get("/v1/cluster");
                if (!answer.json().path("leader").isNull() && isComplete(answer.json())) {
                    return report(client, answer);
                }
                reason = "The cluster has no leader, or members are not ready.";
            } catch (ToolException e) {
                if (e.exitStatus() != ExitStatus.UNAVAILABLE) {
                    throw e;
                }
                reason = String.valueOf(e.getMessage());
            }
            if (!reason.equals(reported)) {
                Objects.requireNonNull(spec).commandLine().getErr().println("Waiting: " + reason);
                reported = reason;
            }
            Retries.sleep(Duration.ofMillis(500));
        }
        try (ClusterClient client = cluster.client()) {
            return report(client, client.get("/v1/cluster"));
        }
    }

    private int report(ClusterClient client, ClusterClient.Answer answer) {
        PrintWriter out = Output.of(spec);
        if (cluster.json()) {
            out.print(answer.text());
            out.flush();
        } else {
            print(out, answer.json());
            if (!answer.json().path("members").isEmpty()) {
                printUpgrade(out, answer.json().path("members"));
                printAlarms(out, client);
                printDetours(out, client);
            }
        }
        if (answer.json().path("leader").isNull()) {
            return ExitStatus.UNAVAILABLE;
        }
        if (members > 0 || wait.isPositive()) {
            requireComplete(answer.json());
        }
        return ExitStatus.DONE;
    }

    /** The cluster refuses a node below the lowest protocol version of its members. */
    private static void printUpgrade(PrintWriter out, JsonNode members) {
        NavigableMap<Integer, List<String>> ids = new TreeMap<>();
        for (JsonNode member : members) {
            ids.computeIfAbsent(member.path("peerProtocol").path("max").asInt(0), _ -> new ArrayList<>())
                    .add(MemberTable.text(member, "id"));
        }
        if (ids.firstKey() == 0) {
            return;
        }
        int agreed = ids.firstKey();
        int newest = Math.max(ids.lastKey(), Commands.NEWEST_VERSION);
        out.println(agreed == newest
                ? "Protocol " + agreed + " is final: only releases that support it can run in this cluster."
                : "The upgrade to protocol " + newest + " is not final: an earlier release or kv.raft.protocol-version"
                        + " keeps " + String.join(", ", ids.firstEntry().getValue()) + " at " + agreed + ".");
    }

    private static void printDetours(PrintWriter out, ClusterClient client) {
        try {
            for (JsonNode member : client.get("/v1/cluster/status").json().path("members")) {
                member.path("links").valueStream().filter(link -> link.has("relay")).forEach(link -> out.println(
                        "Detour: " + MemberTable.text(member, "id") + " reaches " + MemberTable.text(link, "to")
                                + " only through " + MemberTable.text(link, "relay") + "."));
            }
        } catch (ToolException _) {
            // The request for the alarms reports the failure.
        }
    }

    /** Alarms do not change the exit status, on which scripts rely. */
    private static void printAlarms(PrintWriter out, ClusterClient client) {
        try {
            for (JsonNode alarm : client.get("/v1/alarms").json().path("alarms")) {
                out.println("Alarm: " + AlarmsCommand.line(alarm));
            }
        } catch (ToolException e) {
            out.println("The alarms are unknown. " + e.getMessage());
        }
    }

    private boolean isComplete(JsonNode json) {
        JsonNode quorum = json.path("quorum");
        // A node that is still starting is reachable, but has a fault.
        if (wait.isPositive() && json.path("members").valueStream().anyMatch(member -> member.has("fault"))) {
            return false;
        }
        return json.path("members").size() >= members && quorum.path("reachable").asInt(0) >= quorum.path("voters").asInt(0);
    }

    private void requireComplete(JsonNode json) {
        int found = json.path("members").size();
        int voters = json.path("quorum").path("voters").asInt(0);
        int reachable = json.path("quorum").path("reachable").asInt(0);
        if (!isComplete(json)) {
            throw new ToolException(ExitStatus.REFUSED, "The cluster is not complete: it has " + found + " of " + Math.max(found, members)
                    + " members, and " + reachable + " of " + voters + " voters are reachable. Read the logs of the nodes that are missing or not ready.");
        }
    }

    private static void print(PrintWriter out, JsonNode json) {
        JsonNode quorum = json.path("quorum");
        String leader = json.path("leader").isNull() ? "none known" : MemberTable.text(json.path("leader"), "id");
        Table table = new Table("CLUSTER", "LEADER", "EPOCH", "COMMIT", "VOTERS", "NEEDED", "REACHABLE", "OBSERVERS", "MAY FAIL");
        table.row(
                MemberTable.text(json, "clusterId"),
                leader,
                MemberTable.text(json, "epoch"),
                MemberTable.text(json, "commitIndex"),
                MemberTable.text(quorum, "voters"),
                MemberTable.text(quorum, "needed"),
                MemberTable.text(quorum, "reachable"),
                MemberTable.text(quorum, "observers"),
                Integer.toString(Math.max(0, json.path("failureTolerance").asInt(0))));
        table.print(out);
        out.println();
        MemberTable.print(out, json.path("members"));
        json.path("members").valueStream()
                .filter(member -> member.has("fault"))
                .forEach(member -> out.println("Not counted in MAY FAIL: " + MemberTable.text(member, "fault")));
        if (!json.path("configuration").path("committed").asBoolean(true)) {
            out.println("A membership change is in progress: the configuration at index "
                    + MemberTable.text(json.path("configuration"), "index") + " is not committed yet.");
        }
        if (!json.path("source").path("leads").asBoolean(false)) {
            out.println("This is the view of " + MemberTable.text(json.path("source"), "id") + ", which is not the"
                    + " leader and does not know the other members' progress.");
        }
    }
}
