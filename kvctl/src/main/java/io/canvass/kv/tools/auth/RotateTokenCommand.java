package io.canvass.kv.tools.auth;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import io.canvass.kv.node.service.DurationText;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code kvctl token rotate}. */
@Command(
        name = "rotate",
        description = "Give a token a new secret, and print it. Its roles, leases and locks stay. --output replaces the file in one step.")
final class RotateTokenCommand extends SecretCommand {
    @Option(
            names = "--overlap",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            defaultValue = "1d",
            description = "How long the old secret stays valid. Default: ${DEFAULT-VALUE}.")
    private Duration overlap = Duration.ZERO;

    @Option(names = "--no-expiry", description = "Remove the expiry. A token that expires needs this option or --ttl.")
    private boolean noExpiry;

    @Override
    ClusterClient.Answer issue(ClusterClient client, Map<String, Object> body) {
        String path = AuthApi.existing(client, AuthApi.TOKENS, name);
        if (noExpiry && ttl.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "--ttl and --no-expiry cannot be used together.");
        }
        if (!noExpiry && ttl.isEmpty() && client.get(path).json().hasNonNull("expiresAt")) {
            throw new ToolException(ExitStatus.USAGE, "The token " + name + " has an expiry. Nothing was done. Give a new --ttl, or --no-expiry.");
        }
        body.put("overlap", DurationText.format(overlap));
        return client.change("POST", path + "/rotate", body);
    }

    @Override
    void write(Path file, PrivateFiles.Content content) throws IOException {
        PrivateFiles.replace(file, content);
    }

    @Override
    String summary(JsonNode issued) {
        return "Rotated the token " + name + ". Expires: " + AuthApi.expiry(issued) + ". The old secret works until "
                + AuthApi.time(issued, "previousExpiresAt") + ".";
    }
}
