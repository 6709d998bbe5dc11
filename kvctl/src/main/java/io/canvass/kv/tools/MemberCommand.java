package io.canvass.kv.tools;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "member",
        description = "Manage the cluster's members.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = RejoinCommand.class)
final class MemberCommand {
    private static final String MEMBERS = "/v1/cluster/members";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(name = "list", description = "List the members.")
    int list(@Mixin ClusterOptions.WithJson cluster) {
        try (ClusterClient client = cluster.client()) {
            ClusterClient.Answer answer = client.get(MEMBERS);
            PrintWriter out = Output.of(spec);
            if (cluster.json()) {
                out.print(answer.text());
                out.flush();
            } else {
                MemberTable.print(out, answer.json().path("members"));
            }
            return ExitStatus.DONE;
        }
    }

    @Command(name = "add", description = "Add a node as an observer. The leader promotes it to voter when it has caught up.")
    int add(
            @Mixin ClusterOptions.WithJson cluster,
            @Mixin ChangeOptions change,
            @Parameters(index = "0", paramLabel = "ID", description = "The new node's ID.") String id,
            @Parameters(index = "1", paramLabel = "HOST:PORT", description = "The node's peer address.") String address,
            @Option(names = "--http-url", paramLabel = "URL", defaultValue = "", description = "The base URL of the"
                    + " node's HTTP API.")
                    String url,
            @Option(names = "--directory-id", paramLabel = "UUID", defaultValue = "",
                            description = "The directory ID that the node must have. Default: the directory ID of the"
                                    + " first node to connect with this node ID.")
                    String directory,
            @Option(names = "--manual", description = "Keep the node an observer until it is promoted manually.") boolean manual) {
        Map<String, String> body = members("id", id, "address", address, "url", url, "directoryId", directory);
        if (manual) {
            body.put("promote", "manual");
        }
        return done(cluster, change, "POST", MEMBERS, body, id + " is an observer");
    }

    @Command(name = "update", description = "Change a member's addresses or promotion mode.")
    int update(
            @Mixin ClusterOptions.WithJson cluster,
            @Mixin ChangeOptions change,
            @Parameters(paramLabel = "ID", description = "The member's node ID.") String id,
            @Option(names = "--address", paramLabel = "HOST:PORT", defaultValue = "", description = "The node's peer address.")
                    String address,
            @Option(names = "--http-url", paramLabel = "URL", defaultValue = "", description = "The base URL of the"
                    + " node's HTTP API.")
                    String url,
            @Option(names = "--promote", paramLabel = "auto|manual", defaultValue = "", description = "Whether promotion"
                    + " to voter is automatic or manual.")
                    String promote) {
        Map<String, String> body = members("address", address, "url", url, "promote", promote);
        if (body.isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "Nothing to change: give --address, --http-url or --promote.");
        }
        return done(cluster, change, "PATCH", path(id, ""), body, id + " was updated");
    }

    @Command(name = "promote", description = "Promote an observer to voter.")
    int promote(
            @Mixin ClusterOptions.WithJson cluster,
            @Mixin ChangeOptions change,
            @Parameters(paramLabel = "ID", description = "The member's node ID.") String id) {
        return done(cluster, change, "POST", path(id, "/promote"), Map.of(), id + " is a voter");
    }

    @Command(name = "demote", description = "Demote a voter to observer until it is promoted again.")
    int demote(
            @Mixin ClusterOptions.WithJson cluster,
            @Mixin ChangeOptions change,
            @Parameters(paramLabel = "ID", description = "The member's node ID.") String id) {
        return done(cluster, change, "POST", path(id, "/demote"), Map.of(), id + " is an observer");
    }

    @Command(name = "remove", description = "Remove a member permanently. If the member is the leader, it transfers"
            + " leadership first.")
    int remove(
            @Mixin ClusterOptions.WithJson cluster,
            @Mixin ChangeOptions change,
            @Parameters(paramLabel = "ID", description = "The member's node ID.") String id) {
        return done(cluster, change, "DELETE", path(id, ""), Map.of(), id + " was removed");
    }

    @Command(
            name = "replace",
            description = "Replace a member's lost data directory with a new one. The node is an observer until it"
                    + " has caught up.")
    int replace(
            @Mixin ClusterOptions.WithJson cluster,
            @Mixin ChangeOptions change,
            @Parameters(paramLabel = "ID", description = "The member's node ID.") String id,
            @Option(names = "--directory-id", paramLabel = "UUID", defaultValue = "",
                            description = "The new directory ID. Default: the one that the node connected with.")
                    String directory,
            @Option(names = "--address", paramLabel = "HOST:PORT", defaultValue = "", description = "The new peer"
                    + " address, if the node moved.")
                    String address,
            @Option(names = "--http-url", paramLabel = "URL", defaultValue = "", description = "The new HTTP URL, if"
                    + " the node moved.")
                    String url,
            @Option(names = "--wait", paramLabel = "TIME", converter = TimeSpan.class, description = "Wait up to this"
                    + " long, such as 10m, for the node to connect with its new directory and to become a voter again.")
                    @Nullable Duration wait) throws InterruptedException {
        Map<String, String> body = members("directoryId", directory, "address", address, "url", url);
        Runnable replace =
                () -> done(cluster, change, "POST", path(id, "/replace"), body, id + " is an observer with its new directory");
        if (wait == null) {
            replace.run();
            return ExitStatus.DONE;
        }
        if (change.dryRun() || cluster.json()) {
            throw new ToolException(ExitStatus.USAGE, "--wait cannot be combined with --dry-run or --json.");
        }
        try (ClusterClient client = cluster.client()) {
            Output.of(spec).println(new ReplacementWait(client, id, wait).run(replace));
            return ExitStatus.DONE;
        }
    }

    private int done(
            ClusterOptions.WithJson cluster, ChangeOptions change, String method, String path, Map<String, String> body, String done) {
        try (ClusterClient client = cluster.client()) {
            ClusterClient.Answer answer = client.change(method, path + change.query(), body);
            PrintWriter out = Output.of(spec);
            if (cluster.json()) {
                out.print(answer.text());
                out.flush();
            } else if (change.dryRun()) {
                out.println("The dry run succeeded. Nothing was changed.");
            } else {
                out.println(done + " (log index " + MemberTable.text(answer.json(), "index") + ").");
            }
            return ExitStatus.DONE;
        }
    }

    private static String path(String id, String verb) {
        return MEMBERS + "/" + ClusterClient.segment(id) + verb;
    }

    /** Takes alternating names and values, and omits empty values. */
    private static Map<String, String> members(String... namesAndTexts) {
        Map<String, String> members = new LinkedHashMap<>();
        for (int i = 0; i < namesAndTexts.length; i += 2) {
            if (!namesAndTexts[i + 1].isEmpty()) {
                members.put(namesAndTexts[i], namesAndTexts[i + 1]);
            }
        }
        return members;
    }

    /** Options shared by all membership changes. */
    static final class ChangeOptions {
        @Option(names = "--dry-run", description = "Check whether the change is possible, without making it.")
        private boolean dryRun;

        @Option(
                names = "--force",
                description = "Proceed even if too few reachable voters would remain. The cluster may become unavailable.")
        private boolean force;

        boolean dryRun() {
            return dryRun;
        }

        String query() {
            String query = (dryRun ? "&dry-run=true" : "") + (force ? "&force=true" : "");
            return query.isEmpty() ? "" : "?" + query.substring(1);
        }
    }
}
