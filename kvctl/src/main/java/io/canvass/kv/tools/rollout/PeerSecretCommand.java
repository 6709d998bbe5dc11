package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.setup.init.SharedCertificate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "peer-secret",
        description = "Create the Kubernetes Secret NAME-peers with a certificate for TLS between nodes, unless it"
                + " exists. The Helm chart runs this command.")
public final class PeerSecretCommand implements Callable<Integer> {
    /** The chart's largest number of replicas, so that scaling up needs no new certificate. */
    private static final int MAX_PODS = 63;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the StatefulSet.")
    private String pods = "";

    @Parameters(index = "1", paramLabel = "FOLDER", description = "The chart's folder with access to Kubernetes.")
    private Path folder = Path.of("");

    @Override
    public Integer call() throws GeneralSecurityException, InterruptedException {
        String name = pods + "-peers";
        List<String> nodeIds = IntStream.range(0, MAX_PODS).mapToObj(number -> pods + "-" + number).toList();
        try (KubernetesApi kubernetes = new KubernetesApi(folder)) {
            boolean created = kubernetes.create(KubernetesApi.Kind.SECRET, Map.of(
                    "metadata", Map.of("name", name),
                    "type", "kubernetes.io/tls",
                    "stringData", SharedCertificate.create(nodeIds, Instant.now())));
            Output.of(spec).println((created ? "Created the Secret " : "Kept the existing Secret ") + name + ".");
            return ExitStatus.DONE;
        } catch (IOException e) {
            throw new ToolException(ExitStatus.REFUSED, "The Secret " + name + " was not created: " + e.getMessage()
                    + ". Let this Job reach Kubernetes, or give the chart your own certificate in tls.existingSecret.");
        }
    }
}
