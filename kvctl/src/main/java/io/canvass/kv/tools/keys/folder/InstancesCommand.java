package io.canvass.kv.tools.keys.folder;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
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

/** {@code kvctl instances}. */
@Command(
        name = "instances",
        description = "List the running Spring applications that import the folder PREFIX and have"
                + " canvass.config.report=true, with the revision and the Git commit that each runs, and the"
                + " properties for which it needs a restart.")
public final class InstancesCommand implements Callable<Integer> {
    private static final int MAX_NAMES = 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "PREFIX", description = "A missing final slash is added.")
    private String prefixArgument = "";

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Override
    public Integer call() {
        String folder = StoredFiles.prefix(prefixArgument);
        try (CanvassClient client = cluster.keyClient()) {
            StoredFiles stored = StoredFiles.read(client, folder, List.of());
            Reports reports = new Reports(client, folder);
            print(stored, reports.instances().stream().map(Reports.Instance::report).toList(),
                    new Pushes(client, folder, _ -> {}).list());
            if (!reports.incomplete().isEmpty()) {
                spec.commandLine().getErr().println(
                        Printable.text(Reports.INCOMPLETE + ": " + Problems.list(reports.incomplete(), MAX_NAMES) + "."));
            }
            return ExitStatus.DONE;
        } catch (CanvassException e) {
            throw ClientFailures.explain(e);
        }
    }

    private void print(StoredFiles stored, List<Report> reports, List<Push> pushes) {
        PrintWriter out = Output.of(spec);
        Table table = new Table("INSTANCE", "PROFILES", "REVISION", "COMMIT", "STATE", "PROBLEM");
        for (Report report : reports) {
            String state = state(report, stored);
            // An instance sees only changes of the files that it reads, so a current one counts as having the later
            // pushes too.
            long reached = state.equals("current") ? Long.MAX_VALUE : report.revision();
            Optional<Push> push = pushes.reversed().stream().filter(one -> one.revision() <= reached).findFirst()
                    .filter(one -> one.commit().isObject());
            boolean edited = push.isPresent() && stored.managed().stream().anyMatch(file -> report.reads(file.key())
                    && file.revision() > push.get().revision() && file.revision() <= reached);
            List<String> restart = Report.texts(report.json().path("restart"));
            if (cluster.json()) {
                ObjectNode line = ApiJson.object().put("instance", report.instance())
                        .put("principal", report.principal()).put("edited", edited)
                        .put("application", report.application()).put("profiles", report.profiles())
                        .put("revision", report.revision()).put("refusedRevision", report.refused())
                        .put("state", state).put("problem", report.problem());
                restart.forEach(line.put("restartCount", report.json().path("restartCount").asLong(0))
                        .putArray("restart")::add);
                push.ifPresent(one -> line.set("commit", one.commit()));
                JsonOutput.print(out, line);
            }
            boolean pending = state.equals("current") && !restart.isEmpty();
            table.row(report.name(), report.profiles(), Long.toString(report.revision()),
                    push.map(Push::shortCommit).orElse("") + (edited ? " (edited since)" : ""),
                    pending ? "needs a restart" : state,
                    ((pending ? Problems.list(restart, MAX_NAMES) : "") + "  " + report.problem()).strip());
        }
        if (reports.isEmpty()) {
            spec.commandLine().getErr().println("No instance reports on " + Printable.key(stored.prefix())
                    + ". Set canvass.config.report=true in the applications that import this folder.");
        } else if (!cluster.json()) {
            table.print(out);
        }
    }

    /** A report without {@code restartCount} does not show that all values are in use, so its state is unknown. */
    private static String state(Report report, StoredFiles stored) {
        Report.State state = report.refused() > 0 ? Report.State.REFUSED : report.state(report.needed(stored));
        return report.isStarting() ? "starting"
                : state == Report.State.CURRENT && !report.json().has("restartCount") ? "unknown"
                : state.name().toLowerCase(Locale.ROOT);
    }
}
