package io.canvass.kv.tools.auth;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.service.DurationText;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A command that issues a token's secret. The secret is returned only once, so its file is opened before the request. */
abstract class SecretCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions.WithJson cluster = new ClusterOptions.WithJson();

    @Parameters(paramLabel = "NAME")
    String name = "";

    @Option(names = "--ttl", paramLabel = "TIME", converter = TimeSpan.class, description = "The token expires after this time, such as 90d.")
    Optional<Duration> ttl = Optional.empty();

    @Option(names = {"-o", "--output"}, paramLabel = "FILE", description = "Write the secret to a file that only you can read.")
    private Path output = Output.STANDARD;

    private final ObjectNode token = ApiJson.object();

    /** @param body has the TTL */
    abstract ClusterClient.Answer issue(ClusterClient client, Map<String, Object> body);

    abstract void write(Path file, PrivateFiles.Content content) throws IOException;

    abstract String summary(JsonNode issued);

    @Override
    public final void run() {
        if (output.equals(Output.STANDARD)) {
            String secret = secret();
            cluster.print(Output.of(spec), token, secret);
            if (!cluster.json()) {
                spec.commandLine().getErr().println(summary(token) + " The secret is shown only once.");
            }
            return;
        }
        try {
            write(output, file -> file.write((secret() + "\n").getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            String problem = "Cannot write " + output + ": " + TextFile.reason(e) + ". ";
            throw token.isEmpty()
                    ? new ToolException(ExitStatus.REFUSED, problem + "Nothing was done.")
                    : new ToolException(ExitStatus.UNKNOWN, problem + "The new secret is lost. Get another with 'kvctl token rotate " + name + "'.");
        }
        cluster.print(Output.of(spec), token.without("token"), summary(token) + " The secret is in " + output + ".");
    }

    private String secret() {
        Map<String, Object> body = new HashMap<>();
        ttl.ifPresent(time -> body.put("ttl", DurationText.format(time)));
        try (ClusterClient client = cluster.client()) {
            token.setAll(issue(client, body).object());
        }
        return ApiJson.cell(token, "token");
    }
}
