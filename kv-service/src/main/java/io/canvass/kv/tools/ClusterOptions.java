package io.canvass.kv.tools;

import java.net.URI;
import java.time.Duration;
import java.util.List;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options shared by all commands that connect to a running cluster. */
final class ClusterOptions {
    /** Declared here because picocli's standard help mixin would add {@code --version} to every command. */
    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Option(
            names = "--url",
            paramLabel = "URL",
            split = ",",
            defaultValue = "${env:KVCTL_URL:-http://127.0.0.1:8080}",
            description = "One or more nodes, separated by commas. The first ready one is asked. Default: KVCTL_URL, or"
                    + " ${DEFAULT-VALUE}.")
    private List<URI> urls = List.of();

    @Option(names = "--json", description = "Print the node's raw JSON response.")
    private boolean json;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "Maximum time to wait for a response. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds;

    @Mixin
    private AccessOptions access = new AccessOptions();

    boolean json() {
        return json;
    }

    /** @throws ToolException if an option is invalid */
    ClusterClient client() {
        NodeUrls.require(urls);
        if (timeoutSeconds < 1) {
            throw new ToolException(ExitStatus.USAGE, "--timeout must be at least 1, not " + timeoutSeconds + ".");
        }
        Credentials credentials = access.access();
        return new ClusterClient(NodeUrls.choose(urls, credentials), Duration.ofSeconds(timeoutSeconds), credentials);
    }
}
