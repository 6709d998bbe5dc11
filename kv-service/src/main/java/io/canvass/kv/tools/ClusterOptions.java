package io.canvass.kv.tools;

import java.net.URI;
import java.time.Duration;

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
            defaultValue = "${env:KVCTL_URL:-http://127.0.0.1:8080}",
            description = "Any node of the cluster. Default: KVCTL_URL, or ${DEFAULT-VALUE}.")
    private URI url = URI.create("");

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
        NodeUrls.require(url);
        if (timeoutSeconds < 1) {
            throw new ToolException(ExitStatus.USAGE, "--timeout must be at least 1, not " + timeoutSeconds + ".");
        }
        return new ClusterClient(url, Duration.ofSeconds(timeoutSeconds), access.access());
    }
}
