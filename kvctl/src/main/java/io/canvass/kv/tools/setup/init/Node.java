package io.canvass.kv.tools.setup.init;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.config.MemberSyntax;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.raft.core.Configuration;
import org.bouncycastle.asn1.x509.GeneralName;

/** A node's ID and addresses. The ID also names its folder. */
record Node(String id, Host host, int port, int peerPort) {
    static final int DEFAULT_PORT = 8443;
    static final int DEFAULT_PEER_PORT = 9080;

    /** A URI, so that no host name in a certificate can count as another node's ID. */
    static final String IDENTITY = "canvass://node/{id}";

    private static final int MAX_PORT = 65_535;
    private static final Pattern VOTER = Pattern.compile("([^@]+)@(.+):(\\d{1,5})=https://\\2:(\\d{1,5})");

    /** @throws IllegalArgumentException with a sentence for the user, as do the factories */
    Node {
        if (!MemberSyntax.isNodeId(id) || id.equalsIgnoreCase(ClusterFolder.ADMIN)) {
            throw new IllegalArgumentException("'" + Printable.text(id) + "' cannot be a node's ID. Write ID=HOST, with an ID other than"
                    + " 'admin' of 1 to 63 letters, digits, '.', '_' or '-' that starts with a letter or digit");
        }
        if (port == peerPort || Math.min(port, peerPort) < 1 || Math.max(port, peerPort) > MAX_PORT) {
            throw new IllegalArgumentException("--port and --peer-port must differ, and be from 1 to " + MAX_PORT);
        }
    }

    /** Reads {@code [ID=]HOST}. Nodes that share a host get the next free ports. */
    static Node of(String argument, List<Node> others, int port, int peerPort) {
        int equals = argument.indexOf('=');
        Host host = Host.parse(argument.substring(equals + 1));
        String id = equals < 0 ? defaultId(host, others) : argument.substring(0, equals);
        List<Integer> taken =
                others.stream().filter(other -> other.host.equals(host)).flatMap(other -> Stream.of(other.port, other.peerPort)).toList();
        if (has(others, id) || (equals < 0 && !host.isLoopback() && !taken.isEmpty())) {
            throw new IllegalArgumentException("There is already a node " + (has(others, id) ? id : "on " + host)
                    + ". If you want another one, write ID=" + host + " with a new ID");
        }
        if (others.stream().anyMatch(other -> other.host.isLoopback() != host.isLoopback())) {
            throw new IllegalArgumentException("Other hosts cannot reach a node on a loopback address. Use that machine's name");
        }
        if (others.size() >= Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException("A cluster has at most " + Configuration.MAX_MEMBERS + " nodes");
        }
        int offset = 0;
        while (taken.contains(port + offset) || taken.contains(peerPort + offset)) {
            offset++;
        }
        return new Node(id, host, port + offset, peerPort + offset);
    }

    /** Reads the text of {@link #voter}. */
    static Node ofVoter(String item) {
        Matcher parts = VOTER.matcher(item);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + Printable.text(item) + "' is not ID@HOST:PORT=https://HOST:PORT");
        }
        return new Node(parts.group(1), Host.parse(parts.group(2)), Integer.parseInt(parts.group(4)), Integer.parseInt(parts.group(3)));
    }

    private static String defaultId(Host host, List<Node> others) {
        return host.isAddress() || host.isLoopback()
                ? Stream.iterate(others.size() + 1, n -> n + 1).map(n -> "kv-" + n).filter(id -> !has(others, id)).findFirst().orElseThrow()
                : host.name().replaceFirst("\\..*", "");
    }

    /** Ignores case, as some file systems do. */
    private static boolean has(List<Node> nodes, String id) {
        return nodes.stream().anyMatch(node -> node.id.equalsIgnoreCase(id));
    }

    String url() {
        return "https://" + host + ":" + port;
    }

    /** The node's item in {@code kv.cluster.voters}. */
    String voter() {
        return id + "@" + host + ":" + peerPort + "=" + url();
    }

    List<GeneralName> names() {
        return Stream.concat(
                        Stream.concat(Stream.of(host), Host.LOOPBACK.stream()).map(Host::inCertificate),
                        Stream.of(identity()))
                .toList();
    }

    GeneralName identity() {
        return new GeneralName(GeneralName.uniformResourceIdentifier, IDENTITY.replace("{id}", id));
    }
}
