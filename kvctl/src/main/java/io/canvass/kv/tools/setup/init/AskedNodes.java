package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Credentials;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.ToolException;
import tools.jackson.databind.JsonNode;

/** Asks each node at its own URL, with the credentials of the admin's context. */
final class AskedNodes implements RunningNodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int UNAUTHENTICATED = 401;

    private final Path context;
    private final Duration patience;

    /** @param patience how long a node may take to load files that were just installed */
    AskedNodes(Path context, Duration patience) {
        this.context = context;
        this.patience = patience;
    }

    @Override
    public void require(List<Node> nodes, Predicate<Bundle> condition, String otherwise) throws IOException {
        long deadline = System.nanoTime() + patience.toNanos();
        Credentials credentials = NodeOptions.ofContext(context).access();
        for (Node node : nodes) {
            try (ClusterClient client = new ClusterClient(URI.create(node.url()), TIMEOUT, credentials)) {
                while (!bundles(node, client).allMatch(condition)) {
                    if (System.nanoTime() - deadline >= 0) {
                        throw refused(node.id() + " " + otherwise + ".");
                    }
                    Thread.sleep(PAUSE);
                }
                requireListed(nodes, client);
            } catch (ToolException e) {
                throw refused(node.id() + " cannot be checked, so the change could cut it off. " + e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("Interrupted. Nothing was changed");
            }
        }
    }

    private Stream<Bundle> bundles(Node node, ClusterClient client) throws IOException {
        ClusterClient.Answer answer = client.getAnyStatus("/v1/certificates");
        if (answer.status() == UNAUTHENTICATED) {
            throw refused(node.id() + " does not accept the token of " + context + ". The first token works only on"
                    + " nodes that have its admin-token.sha256, so name the file of another admin token there.");
        }
        JsonNode loaded = ClusterClient.requireSuccess(answer).object();
        if (!loaded.path("node").asString("").equals(node.id())) {
            throw refused(node.id() + " is not the node at " + node.url() + ". Correct nodes.yaml.");
        }
        return Stream.of("http", "peer").filter(loaded::has).map(loaded::path).map(bundle -> new Bundle(
                bundle.path("certificate").path("issuer").asString(""),
                bundle.path("trusted").valueStream().map(ca -> ca.path("sha256").asString("")).toList()));
    }

    private static void requireListed(List<Node> nodes, ClusterClient client) throws IOException {
        Optional<String> missing = client.get("/v1/cluster").object().path("members").valueStream()
                .map(member -> member.path("id").asString(""))
                .filter(id -> nodes.stream().noneMatch(node -> node.id().equals(id)))
                .findFirst();
        if (missing.isPresent()) {
            throw refused(missing.get() + " is a member, but nodes.yaml lacks it, so the change would cut it off."
                    + " Add its line and its folder, or remove it from the cluster.");
        }
    }

    private static IOException refused(String sentences) {
        return new IOException(sentences + " Nothing was changed");
    }
}
