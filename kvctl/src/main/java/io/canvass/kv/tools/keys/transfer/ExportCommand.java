package io.canvass.kv.tools.keys.transfer;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.store.model.FolderKeys;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.kv.tools.cli.RangeOptions;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.raft.core.Bytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * {@code kvctl export}. It writes the format of {@code GET /v1/export}. The first page fixes the revision, and an
 * {@link ExportStream} brings the rest. If that breaks, pages follow, which outlast a slow reader and a failed node.
 */
@Command(name = "export", description = "Print the keys that begin with PREFIX, at one revision, as lines of JSON for 'kvctl import'.")
public final class ExportCommand implements Runnable {
    private static final int MAX_KEY_BYTES_IN_URL = 1024;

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

    private long revision;
    private long count;
    /** Negative until the progress is first shown. */
    private long total = -1;
    /** What was written last. */
    private byte[] newestLines = new byte[0];

    private interface Sink {
        void write(byte[] lines) throws IOException;
    }

    @Override
    public void run() {
        PrintWriter out = Output.of(spec);
        try (Session session = cluster.session()) {
            if (output.equals(Output.STANDARD)) {
                export(session, lines -> {
                    if (out instanceof Output bytes) {
                        bytes.writeBytes(lines);
                    } else {
                        out.print(new String(lines, UTF_8));
                    }
                    Output.require(out);
                });
            } else {
                PrivateFiles.replace(output, file -> export(session, file::write));
                cluster.print(out, ApiJson.object().put("exported", count).put("revision", revision),
                        "Exported " + ImportCommand.keys(count) + " at revision " + revision + " to " + output + ".");
            }
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "Cannot write " + output + ": " + TextFile.reason(e) + ".");
        }
    }

    private void export(Session session, Sink sink) throws IOException {
        try (ProgressLine progress = ProgressLine.of(spec, 1)) {
            ExportStream.Receiver receiver = (lines, keys) -> {
                sink.write(lines);
                newestLines = lines;
                count += keys;
                if (count > keys && progress.isDue() && !printsToTerminal()) {
                    total = total < 0 ? countKeys(session) : total;
                    progress.report("Exporting", count, total);
                }
            };
            JsonNode first = session.get(range.path() + "&limit=" + Session.PAGE_ITEMS);
            revision = first.path("revision").asLong();
            ObjectNode header = ApiJson.object().put("export", 1).put("revision", revision);
            sink.write(line(ApiJson.put(header, "prefix", range.prefix())).getBytes(UTF_8));
            write(first, 0, receiver);
            if (first.path("more").asBoolean(false)
                    && !new ExportStream(session.node(), count, receiver).copy(range.query(), revision)) {
                writeRest(session, receiver);
            }
        }
        sink.write(line(ApiJson.object().put("end", true).put("count", count)).getBytes(UTF_8));
    }

    /** A long key does not fit into a URL, so the pages then start over. */
    private void writeRest(Session session, ExportStream.Receiver receiver) throws IOException {
        String path = "/v1/kv" + range.query() + "&revision=" + revision;
        String lastLine = new String(newestLines, UTF_8).lines().reduce((_, later) -> later).orElse("{}");
        byte[] last = ApiJson.bytes(ClusterClient.Answer.of(200, lastLine.getBytes(UTF_8)).json(), "key");
        String after = "&after64=" + ApiJson.base64url(last);
        boolean continues = last.length > 0 && last.length <= MAX_KEY_BYTES_IN_URL;
        long repeated = continues ? 0 : count;
        for (JsonNode page : session.pages(path + (continues ? after : "") + "&limit=" + Session.PAGE_ITEMS)) {
            repeated = Math.max(0, repeated - write(page, repeated, receiver));
        }
    }

    /** Returns the number of the page's keys that belong in an export. */
    private static int write(JsonNode page, long skipped, ExportStream.Receiver receiver) throws IOException {
        List<JsonNode> items = page.path("items").valueStream()
                .filter(item -> FolderKeys.kindOf(Bytes.wrap(ApiJson.bytes(item, "key"))).isEmpty()).toList();
        List<String> lines = items.stream().skip(skipped).map(ExportCommand::line).toList();
        if (!lines.isEmpty()) {
            receiver.accept(String.join("", lines).getBytes(UTF_8), lines.size());
        }
        return items.size();
    }

    private boolean printsToTerminal() {
        return output.equals(Output.STANDARD) && Output.isTerminal(Output.of(spec));
    }

    /** Returns 0 if the count fails, because the export works without it. */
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
