package io.canvass.kv.tools.keys;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Listing;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl history}. */
@Command(name = "history", description = "List the retained versions of a key, newest first. Exit status 1 if there is none.")
public final class HistoryCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Mixin
    private Limit limit = new Limit();

    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Override
    public void run() {
        if (key.isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "KEY is empty.");
        }
        String path = "/v1/kv64/" + ApiJson.base64url(key.getBytes(StandardCharsets.UTF_8)) + "?history=true" + limit.parameter();
        try (Session session = cluster.session()) {
            limit.print(
                    session.pages(path, page -> "before=" + ApiJson.ofLast(page, "revision")),
                    page -> List.copyOf(page.path("items").values()),
                    new Listing(Output.of(spec), cluster, HistoryCommand::cells,
                            "REVISION", "VERSION", "LEASE", "AUTHOR", "TIME", "VALUE"),
                    spec.commandLine().getErr());
        }
    }

    private static List<String> cells(JsonNode version) {
        return List.of(
                ApiJson.cell(version, "revision"),
                ApiJson.cell(version, "version"),
                ApiJson.cell(version, "lease"),
                Printable.text(ApiJson.cell(version, "author")),
                Printable.text(ApiJson.cell(version, "time")),
                version.has("deleted") ? "(deleted)" : Printable.preview(ApiJson.bytes(version, "value")));
    }
}
