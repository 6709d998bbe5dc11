package io.canvass.kv.tools;

import java.net.URI;
import java.time.Duration;
import java.util.List;

import io.canvass.client.CanvassClient;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options shared by the commands that read or write keys. */
final class StoreOptions {
    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Option(
            names = "--url",
            paramLabel = "URL",
            split = ",",
            defaultValue = "${env:KVCTL_URL:-http://127.0.0.1:8080}",
            description = "One or more nodes, separated by commas. If one fails, another one is asked. Default: KVCTL_URL, or"
                    + " ${DEFAULT-VALUE}.")
    private List<URI> urls = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "Longest time to wait for a result. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds;

    @Mixin
    private AccessOptions access = new AccessOptions();

    /** @throws ToolException if the options are not valid */
    CanvassClient client() {
        if (timeoutSeconds < 1) {
            throw new ToolException(ExitStatus.USAGE, "--timeout must be at least 1, not " + timeoutSeconds + ".");
        }
        NodeUrls.require(urls);
        Credentials shown = access.access();
        CanvassClient.Builder builder = CanvassClient.builder()
                .nodes(urls.stream().map(url -> NodeUrls.forClient(url).toString()).toArray(String[]::new))
                .token(shown.token().orElse(""))
                .timeout(Duration.ofSeconds(timeoutSeconds));
        shown.tls().ifPresent(builder::sslContext);
        return builder.build();
    }
}
