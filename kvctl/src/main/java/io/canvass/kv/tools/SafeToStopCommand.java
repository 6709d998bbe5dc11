package io.canvass.kv.tools;

import java.util.concurrent.Callable;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "safe-to-stop",
        description = "Check whether the cluster stays available without a node, and print the reason. Exit status 0"
                + " for yes, 1 for no.")
final class SafeToStopCommand implements Callable<Integer> {
    private static final String NO = "/problems/not-safe-to-stop";

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Parameters(paramLabel = "ID", description = "The node to stop.")
    private String id = "";

    @Override
    public Integer call() {
        try (ClusterClient client = cluster.client()) {
            ClusterClient.Answer answer = client.getAnyStatus("/v1/cluster/members/" + ClusterClient.segment(id) + "/safe-to-stop");
            boolean no = answer.json().path("type").asString("").equals(NO);
            if (!no && answer.status() != 200) {
                throw ClusterClient.failure(answer);
            }
            String sentence = no ? "No. " + answer.json().path("detail").asString("") : "Yes. " + answer.json().path("reason").asString("");
            if (cluster.json()) {
                Output.of(spec).print(answer.text());
                Output.of(spec).flush();
            } else {
                Output.of(spec).println(sentence);
            }
            return no ? ExitStatus.REFUSED : ExitStatus.DONE;
        }
    }
}
