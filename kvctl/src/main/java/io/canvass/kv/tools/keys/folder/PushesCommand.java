package io.canvass.kv.tools.keys.folder;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

import io.canvass.client.AuthoredVersion;
import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.ReadOption;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** {@code kvctl pushes}. */
@Command(name = "pushes", description = "List the last ten pushes to the folder PREFIX, with their Git commits.")
public final class PushesCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PREFIX", description = "A missing final slash is added.")
    private String prefixArgument = "";

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Override
    public Integer call() {
        String folder = StoredFiles.prefix(prefixArgument);
        PrintWriter out = Output.of(spec);
        Consumer<String> notes = text -> spec.commandLine().getErr().println(Printable.text(text));
        try (CanvassClient client = cluster.keyClient()) {
            List<Push> pushes = new Pushes(client, folder, notes).withOldCopies(false).list().reversed();
            Table table = new Table("PUSH", "TIME", "BY", "COMMIT", "AUTHOR", "SUBJECT");
            for (Push push : pushes) {
                // The time and the author come from the node's history, so a push cannot forge them.
                Optional<AuthoredVersion> written = push.isPartial() ? Optional.empty()
                        : client.authoredHistory(push.entry().key(), ReadOption.limit(1)).stream().findFirst();
                String time = written.flatMap(AuthoredVersion::time).map(Instant::toString).orElse("");
                String by = written.flatMap(AuthoredVersion::author).orElse("");
                long undoes = push.json().path("undoes").asLong(0);
                if (cluster.json()) {
                    ObjectNode line = ApiJson.object().put("push", push.revision()).put("time", time).put("by", by)
                            .put("undoes", undoes);
                    JsonOutput.print(out, push.commit().isObject() ? line.set("commit", push.commit()) : line);
                }
                table.row(Long.toString(push.revision()), time, by, push.shortCommit(),
                        push.commit().path("author").asString(""),
                        ((undoes == 0 ? "" : "(undo of " + undoes + ") ") + push.commit().path("subject").asString(""))
                                .strip());
            }
            if (pushes.isEmpty()) {
                notes.accept("No push to " + Printable.key(folder) + " is recorded.");
            } else if (!cluster.json()) {
                table.print(out);
            }
            return ExitStatus.DONE;
        } catch (CanvassException e) {
            throw ClientFailures.explain(e);
        }
    }
}
