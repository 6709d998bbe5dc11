package io.canvass.kv.tools.keys;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.RangeOptions;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl list}. */
@Command(name = "list", description = "List the keys that begin with PREFIX, in order and at one revision. The table shortens long values.")
public final class ListCommand implements Runnable {
    private static final String FOLDER = "folder";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Mixin
    private RangeOptions range = new RangeOptions();

    @Mixin
    private Limit limit = new Limit();

    @Option(names = "--keys-only", description = "Print one key on each line, without its value.")
    private boolean keysOnly;

    @Option(names = "--separator", paramLabel = "TEXT", description = "Show keys that have this text after PREFIX as folders. Usually '/'.")
    private Optional<String> separator = Optional.empty();

    @Option(names = "--count", description = "Print only the number of keys.")
    private boolean count;

    @Override
    public void run() {
        if (count && (keysOnly || separator.isPresent() || spec.commandLine().getParseResult().hasMatchedOption("--limit"))) {
            throw new ToolException(ExitStatus.USAGE, "--count cannot be used with --keys-only, --separator or --limit.");
        }
        String query = limit.parameter() + (keysOnly ? "&keys-only=true" : "")
                + separator.map(text -> "&separator=" + ClusterClient.segment(text)).orElse("");
        PrintWriter out = Output.of(spec);
        try (Session session = cluster.session()) {
            if (count) {
                JsonNode counted = session.get(range.path() + "&count-only=true");
                cluster.print(out, counted, ApiJson.cell(counted, "count"));
                return;
            }
            Listing listing = keysOnly
                    ? new Listing(out, cluster, row -> List.of(Printable.key(name(row))))
                    : new Listing(out, cluster, ListCommand::cells, "KEY", "REVISION", "VERSION", "LEASE", "VALUE");
            limit.print(session.pages(range.path() + query), ListCommand::rows, listing, spec.commandLine().getErr());
        }
    }

    /** A page lists its keys and its folders separately. */
    private static List<JsonNode> rows(JsonNode page) {
        List<JsonNode> rows = new ArrayList<>(page.path("items").values());
        page.path("folders").forEach(folder -> rows.add(ApiJson.object().set(FOLDER, folder)));
        page.path("folders64").forEach(folder -> rows.add(ApiJson.object().set(FOLDER + "64", folder)));
        rows.sort(Comparator.comparing(ListCommand::name, Arrays::compareUnsigned));
        return rows;
    }

    private static byte[] name(JsonNode row) {
        return ApiJson.bytes(row, ApiJson.has(row, FOLDER) ? FOLDER : "key");
    }

    private static List<String> cells(JsonNode row) {
        return List.of(
                Printable.key(name(row)),
                ApiJson.cell(row, "revision"),
                ApiJson.cell(row, "version"),
                ApiJson.cell(row, "lease"),
                ApiJson.has(row, FOLDER) ? "(folder)" : Printable.preview(ApiJson.bytes(row, "value")));
    }
}
