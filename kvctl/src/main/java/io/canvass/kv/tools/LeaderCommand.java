package io.canvass.kv.tools;

import java.util.Map;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "leader", description = "Leadership.", synopsisSubcommandLabel = "COMMAND")
final class LeaderCommand {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(name = "transfer", description = "Transfer leadership to a voter, without waiting for an election timeout.")
    int transfer(
            @Mixin ClusterOptions.WithJson cluster,
            @Option(names = "--dry-run", description = "Check whether the transfer is possible, without starting it.") boolean dryRun,
            @Parameters(arity = "0..1", paramLabel = "ID", defaultValue = "",
                            description = "The new leader. Default: the best successor.")
                    String id) {
        try (ClusterClient client = cluster.client()) {
            Map<String, String> body = id.isEmpty() ? Map.of() : Map.of("to", id);
            ClusterClient.Answer answer = client.change("POST", "/v1/cluster/leader" + (dryRun ? "?dry-run=true" : ""), body);
            if (cluster.json()) {
                Output.of(spec).print(answer.text());
                Output.of(spec).flush();
            } else if (dryRun) {
                Output.of(spec).println("The dry run succeeded. Nothing was changed.");
            } else {
                Output.of(spec).println(MemberTable.text(answer.json().path("leader"), "id") + " leads epoch "
                        + MemberTable.text(answer.json(), "epoch") + ".");
            }
            return ExitStatus.DONE;
        }
    }
}
