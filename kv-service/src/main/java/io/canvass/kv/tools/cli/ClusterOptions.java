package io.canvass.kv.tools.cli;

import io.canvass.client.CanvassClient;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that send a few short requests. */
public sealed class ClusterOptions {
    /** Declared here because picocli's standard help mixin would add {@code --version} to every command. */
    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "Maximum time to wait for a response. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    /** For commands that print one response. */
    public static final class WithJson extends ClusterOptions {
        @Option(names = "--json", description = "Print the node's raw JSON response.")
        private boolean json;

        public boolean json() {
            return json;
        }
    }

    /** @throws ToolException if an option is invalid */
    public ClusterClient client() {
        return nodes.client(NodeOptions.timeout(timeoutSeconds));
    }

    /** The Java client, which the commands for keys need for its retries, watches and locks. */
    public CanvassClient keyClient() {
        CanvassClient.Builder builder = CanvassClient.builder()
                .timeout(NodeOptions.timeout(timeoutSeconds))
                .nodes(nodes.urls().stream().map(url -> NodeUrls.forClient(url).toString()).toArray(String[]::new));
        Credentials access = nodes.access();
        access.tls().ifPresent(builder::sslContext);
        return builder.token(access.token().orElse("")).build();
    }
}
