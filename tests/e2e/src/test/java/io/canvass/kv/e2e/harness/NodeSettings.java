package io.canvass.kv.e2e.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * A node's command-line settings.
 *
 * @param voters the voter list, which may be invalid on purpose
 * @param clusterId null if unset
 * @param more extra arguments
 */
public record NodeSettings(
        String id, int httpPort, Path dataDir, List<Voter> voters, @Nullable UUID clusterId, List<String> more) {
    static final String HTTPS_BUNDLE = "--server.ssl.bundle=";

    private static final String PEER_PORT = "--kv.peer.port=";

    public NodeSettings {
        voters = List.copyOf(voters);
        more = List.copyOf(more);
    }

    public NodeSettings(String id, int httpPort, Path dataDir, List<Voter> voters, @Nullable UUID clusterId) {
        this(id, httpPort, dataDir, voters, clusterId, List.of());
    }

    public NodeSettings withId(String other) {
        return new NodeSettings(other, httpPort, dataDir, voters, clusterId, more);
    }

    public NodeSettings withHttpPort(int other) {
        return new NodeSettings(id, other, dataDir, voters, clusterId, more);
    }

    public NodeSettings withDataDir(Path other) {
        return new NodeSettings(id, httpPort, other, voters, clusterId, more);
    }

    public NodeSettings withVoters(Voter... others) {
        return new NodeSettings(id, httpPort, dataDir, List.of(others), clusterId, more);
    }

    public NodeSettings withClusterId(UUID other) {
        return new NodeSettings(id, httpPort, dataDir, voters, other, more);
    }

    NodeSettings withoutPreVote() {
        return with(Stream.concat(more.stream(), Stream.of("--kv.raft.pre-vote=false")).toList());
    }

    public NodeSettings with(List<String> arguments) {
        return new NodeSettings(id, httpPort, dataDir, voters, clusterId, arguments);
    }

    String url() {
        return url(httpPort);
    }

    /** The tests' certificates name the host, not its address. */
    private String url(int port) {
        boolean https = more.stream().anyMatch(argument -> argument.startsWith(HTTPS_BUNDLE));
        return (https ? "https://localhost:" : "http://127.0.0.1:") + port;
    }

    public String peerAddress() {
        String port = more.stream()
                .filter(argument -> argument.startsWith(PEER_PORT))
                .map(argument -> argument.substring(PEER_PORT.length()))
                .findFirst()
                .orElseGet(() -> voters.stream()
                        .filter(voter -> voter.id().equals(id))
                        .map(voter -> Integer.toString(voter.peerPort()))
                        .findFirst()
                        .orElseThrow());
        return "127.0.0.1:" + port;
    }

    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        arguments.add("--server.address=127.0.0.1");
        arguments.add("--server.port=" + httpPort);
        arguments.add("--kv.node.id=" + id);
        arguments.add("--kv.data-dir=" + dataDir);
        arguments.add("--kv.cluster.voters=" + voters.stream()
                .map(voter -> voter.text(url(voter.httpPort())))
                .collect(Collectors.joining(",")));
        if (clusterId != null) {
            arguments.add("--kv.cluster.id=" + clusterId);
        }
        arguments.addAll(more);
        return arguments;
    }

    public record Voter(String id, int httpPort, int peerPort) {
        public String text() {
            return text("http://127.0.0.1:" + httpPort);
        }

        private String text(String url) {
            return id + "@127.0.0.1:" + peerPort + "=" + url;
        }
    }
}
