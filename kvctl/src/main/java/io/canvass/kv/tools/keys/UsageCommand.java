package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

import io.canvass.kv.store.Usage;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl usage}. */
@Command(
        name = "usage",
        description = "List the folders below PREFIX that take the most disk space, with their keys. The sizes are one"
                + " node's estimates, and include history.")
public final class UsageCommand implements Runnable {
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    private String prefix = "";

    @Option(names = "--depth", paramLabel = "N", description = "The levels of folders to list, up to 10. Default: 1.")
    private int depth = 1;

    @Option(names = "--limit", paramLabel = "N", description = "List the N largest, up to 1000. Default: 100.")
    private int limit = 100;

    @Option(names = "--separator", paramLabel = "TEXT", description = "The text that ends a folder. Default: '/'.")
    private String separator = "/";

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            description = "'local' reads the node's own copy, which needs no leader but may be stale."
                    + " Default: linearizable.")
    private String consistency = "linearizable";

    @Option(
            names = "--holders",
            description = "Instead of folders, list the principals that hold the most leases, watches, waiters and"
                    + " streams, on each node of --url. Without the monitor right, you see only yourself.")
    private boolean holders;

    @Override
    public void run() {
        requireWithin("--depth", depth, Usage.MAX_DEPTH);
        requireWithin("--limit", limit, Session.PAGE_ITEMS);
        if (holders) {
            if (!prefix.isEmpty()) {
                throw new ToolException(ExitStatus.USAGE, "--holders takes no PREFIX.");
            }
            HolderList.print(cluster, limit, Output.of(spec));
            return;
        }
        String path = "/v1/usage?depth=" + depth + "&limit=" + limit
                + "&separator=" + ClusterClient.segment(separator)
                + "&consistency=" + ClusterClient.segment(consistency)
                + (prefix.isEmpty() ? "" : "&prefix64=" + ApiJson.base64url(prefix.getBytes(StandardCharsets.UTF_8)));
        try (Session session = cluster.session()) {
            JsonNode usage = session.get(path);
            if (cluster.json()) {
                JsonOutput.print(Output.of(spec), usage);
            } else {
                print(usage, Output.of(spec));
            }
            reportCuts(usage, spec.commandLine().getErr());
        }
    }

    private static void requireWithin(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new ToolException(ExitStatus.USAGE, option + " must be from 1 to " + max + ", not " + value + ".");
        }
    }

    private static void print(JsonNode usage, PrintWriter out) {
        if (!usage.path("folders").isEmpty()) {
            Table table = new Table("SIZE", "KEYS", "FOLDER");
            usage.path("folders").forEach(folder -> table.row(
                    size(folder), ApiJson.cell(folder, "keys"), Printable.key(ApiJson.bytes(folder, "folder"))));
            table.print(out);
        }
        long keys = usage.path("keys").asLong(0);
        out.println("Total: " + keys + (keys == 1 ? " key" : " keys")
                + " in about " + size(usage) + ", history included.");
    }

    private static String size(JsonNode folder) {
        long bytes = folder.path("bytes").asLong(0);
        int power = Math.min(UNITS.size(), (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
        return power < 1
                ? bytes + " B"
                : String.format(Locale.ROOT, "%.1f %s", Math.scalb((double) bytes, -10 * power), UNITS.get(power - 1));
    }

    private void reportCuts(JsonNode usage, PrintWriter err) {
        if (usage.path("more").asBoolean(false)) {
            err.println("There are more folders than --limit " + limit + ". The smaller ones are left out.");
        }
        if (usage.path("partial").asBoolean(false)) {
            err.println("There are too many keys or folders to search them all, so folders with less than a"
                    + " hundredth of the total may be missing. Name a longer PREFIX, or a lower --depth.");
        }
    }
}
