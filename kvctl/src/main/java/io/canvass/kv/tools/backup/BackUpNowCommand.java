package io.canvass.kv.tools.backup;

import java.util.Map;
import java.util.concurrent.Callable;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(
        name = "now",
        mixinStandardHelpOptions = true,
        description = "Back up to kv.backup.destination now, and wait until the leader has verified the backup.")
public final class BackUpNowCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "3600",
            description = "Maximum time to wait. The backup continues after it. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds;

    @Option(names = "--json", description = ClusterOptions.WithJson.DESCRIPTION)
    private boolean json;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public Integer call() {
        try (ClusterClient node = nodes.client(NodeOptions.timeout(timeoutSeconds))) {
            JsonNode backup = node.change("POST", "/v1/backups", Map.of()).object();
            Output.of(spec).println(json
                    ? JsonOutput.text(backup)
                    : Printable.text("Saved and verified " + backup.path("name").asString("") + ": revision "
                            + backup.path("revision").asLong(0) + ", " + backup.path("bytes").asLong(0) + " bytes"));
        }
        return ExitStatus.DONE;
    }
}
