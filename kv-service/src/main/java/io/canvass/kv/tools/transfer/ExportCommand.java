package io.canvass.kv.tools.transfer;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;

import io.canvass.kv.files.PrivateFiles;
import io.canvass.kv.files.TextFile;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.kv.tools.cli.RangeOptions;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code kvctl export}. It writes the format of {@code GET /v1/export} from pages, which outlast a slow reader and a failed node. */
@Command(name = "export", description = "Print the keys that begin with PREFIX, at one revision, as lines of JSON for 'kvctl import'.")
public final class ExportCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Mixin
    private RangeOptions range = new RangeOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = "Write a file that only you can read. It is created or replaced once the export is complete.")
    private Path output = Output.STANDARD;

    private long revision = -1;
    private long count;
    /** Negative until the progress is first shown. */
    private long total = -1;

    private interface Sink {
        void write(String lines) throws IOException;
    }

    @Override
    public void run() {
        PrintWriter out = Output.of(spec);
        try (Session session = cluster.session()) {
            if (output.equals(Output.STANDARD)) {
                export(session, lines -> {
                    out.print(lines);
                    Output.require(out);
                });
            } else {
                PrivateFiles.replace(output, file -> export(session, lines -> file.write(lines.getBytes(StandardCharsets.UTF_8))));
                cluster.print(out, ApiJson.object().put("exported", count).put("revision", revision),
                        "Exported " + ImportCommand.keys(count) + " at revision " + revision + " to " + output + ".");
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "Cannot write " + output + ": " + TextFile.reason(e) + ".");
        }
    }

    private void export(Session session, Sink sink) throws IOException {
        try (ProgressLine progress = ProgressLine.of(spec, 1)) {
            for (JsonNode page : session.pages(range.path() + "&limit=" + Session.PAGE_ITEMS)) {
                if (revision < 0) {
                    revision = page.path("revision").asLong();
                    ObjectNode first = ApiJson.object().put("export", 1).put("revision", revision);
                    sink.write(line(ApiJson.put(first, "prefix", range.prefix())));
                }
                sink.write(page.path("items").valueStream().map(ExportCommand::line).collect(Collectors.joining()));
                count += page.path("items").size();
                if (page.path("more").asBoolean(false) && progress.isDue() && !printsToTerminal()) {
                    total = total < 0 ? countKeys(session) : total;
                    progress.report("Exporting", count, total);
                }
            }
        }
        sink.write(line(ApiJson.object().put("end", true).put("count", count)));
    }

    private boolean printsToTerminal() {
        return output.equals(Output.STANDARD) && Output.isTerminal(Output.of(spec));
    }

    /** Returns 0 if the count fails, as it may in a large store of an earlier release. */
    private long countKeys(Session session) {
        try {
            return session.call(node -> node.getAnyStatus(range.path() + "&count-only=true")).path("count").asLong(0);
        } catch (ToolException _) {
            return 0;
        }
    }

    private static String line(JsonNode json) {
        return JsonOutput.text(json) + "\n";
    }
}
