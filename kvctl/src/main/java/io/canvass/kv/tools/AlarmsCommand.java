package io.canvass.kv.tools;

import java.io.PrintWriter;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(
        name = "alarms",
        description = "Show the alarms of all members. Exit status 0 if all members respond and have no alarms, otherwise 1.")
final class AlarmsCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Option(names = "--disarm", description = "Clear alarms about past events. Alarms about ongoing conditions remain.")
    private boolean disarm;

    @Option(
            names = "--confirm-empty",
            description = "Confirm that the cluster is meant to start empty, although earlier backups have data. This"
                    + " ends the alarm STARTED_EMPTY permanently, and the nodes serve clients. Lists no alarms.")
    private boolean confirmEmpty;

    @Override
    public Integer call() {
        if (confirmEmpty && disarm) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "Give either --disarm or --confirm-empty.");
        }
        PrintWriter out = Output.of(spec);
        try (ClusterClient client = cluster.client()) {
            if (confirmEmpty) {
                ClusterClient.Answer done = client.change("POST", "/v1/alarms/confirm-empty", Map.of());
                out.println(cluster.json() ? done.text().strip() : "Confirmed that the empty cluster is intended.");
                return ExitStatus.DONE;
            }
            ClusterClient.Answer answer =
                    disarm ? client.change("DELETE", "/v1/alarms", Map.of()) : client.get("/v1/alarms");
            if (cluster.json()) {
                out.print(answer.text());
                out.flush();
            } else {
                print(out, answer.json());
            }
            boolean calm = answer.json().path("alarms").isEmpty() && answer.json().path("silent").isEmpty();
            return calm ? ExitStatus.DONE : ExitStatus.REFUSED;
        }
    }

    private static void print(PrintWriter out, JsonNode json) {
        for (JsonNode alarm : json.path("disarmed")) {
            out.println("Forgotten: " + line(alarm));
        }
        for (JsonNode alarm : json.path("alarms")) {
            out.println(line(alarm));
        }
        for (JsonNode member : json.path("silent")) {
            out.println(MemberTable.text(member, "node") + " did not respond: " + MemberTable.text(member, "detail"));
        }
        if (json.path("alarms").isEmpty() && json.path("silent").isEmpty()) {
            out.println("No alarms.");
        }
    }

    static String line(JsonNode alarm) {
        return MemberTable.text(alarm, "node") + " " + MemberTable.text(alarm, "code") + ": " + MemberTable.text(alarm, "detail");
    }
}
