package io.canvass.kv.tools.cli;

import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.List;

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

    /** For commands that print a result. */
    public static final class WithJson extends ClusterOptions {
        public static final String DESCRIPTION = "Print JSON, one object on each line.";

        @Option(names = "--json", description = DESCRIPTION)
        private boolean json;

        public boolean json() {
            return json;
        }

        /** Prints the result for scripts, or one line for people. */
        public void print(PrintWriter out, Object result, String line) {
            out.println(json ? JsonOutput.text(result) : Printable.text(line));
        }
    }

    /** @throws ToolException if an option is invalid */
    public ClusterClient client() {
        return nodes.client(NodeOptions.timeout(timeoutSeconds));
    }

    /** The URLs of all nodes that the options or the context name. */
    public List<URI> urls() {
        return nodes.urls();
    }

    /** For commands that read pages or write parts. */
    public Session session() {
        List<URI> urls = nodes.urls();
        Credentials access = nodes.access();
        Duration timeout = NodeOptions.timeout(timeoutSeconds);
        Retries retries = new Retries(urls.size(), timeout, _ -> {});
        URI first = NodeUrls.choose(urls, access, timeout);
        return new Session(urls, first, new ClusterClient(first, urls.size() == 1 ? timeout : retries.attemptTimeout(), access), retries);
    }

    /** The Java client, which the commands for keys need for its retries, watches and locks. */
    public CanvassClient keyClient() {
        try {
            return buildKeyClient();
        } catch (IllegalArgumentException e) {
            throw new ToolException(ExitStatus.USAGE, ClientFailures.inOptions(String.valueOf(e.getMessage())));
        }
    }

    /** Whether the last {@link #keyClient} had a login, or a file with a JWT. */
    public boolean expectsNewTokens() {
        return nodes.expectsNewTokens();
    }

    private CanvassClient buildKeyClient() {
        CanvassClient.Builder builder = CanvassClient.builder()
                .timeout(NodeOptions.timeout(timeoutSeconds))
                .nodes(nodes.urls().stream().map(url -> NodeUrls.forClient(url).toString()).toArray(String[]::new));
        return nodes.authenticated(builder).build();
    }
}
