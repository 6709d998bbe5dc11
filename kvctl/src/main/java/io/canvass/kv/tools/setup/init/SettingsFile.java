package io.canvass.kv.tools.setup.init;

import java.util.List;
import java.util.stream.Collectors;

/** A node's application.yaml. It is a template, because people edit it and need its comments. IDs and hosts contain no quotes. */
final class SettingsFile {
    private static final String CONFIRM_NEW = """
                # Delete this setting after the first start. Otherwise a lost disk would silently start an empty cluster.
                confirm-new: true
            """;

    private SettingsFile() {}

    static boolean confirmsNew(Node node, List<Node> voters) {
        return voters.equals(List.of(node)) && !node.host().isLoopback();
    }

    /** @param voters the initial voters, or the members that the node joins */
    static String text(Node node, List<Node> voters) {
        return """
                # Relative paths start in this folder. After a change, run 'canvass check FOLDER', and restart the node.
                server:
                  address: "%s"
                  port: %s
                  ssl:
                    bundle: http
                kv:
                  node:
                    id: "%s"
                  # 'canvass install' replaces the default with /var/lib/canvass/data.
                  data-dir: ./data
                  cluster:
                    voters:
                %s%s  peer:
                %s    tls:
                      bundle: peers
                      identity: "uri:%s"
                  security:
                    authentication: true
                    admin-token-file: admin-token.sha256
                spring:
                  ssl:
                    bundle:
                      pem:
                %s%s""".formatted(
                node.host().isLoopback() ? node.host().name() : "0.0.0.0",
                node.port(),
                node.id(),
                voters.stream().map(voter -> "      - \"" + voter.voter() + "\"\n").collect(Collectors.joining()),
                confirmsNew(node, voters) ? CONFIRM_NEW : "",
                voters.contains(node) ? "" : "    advertise: \"" + node.host() + ":" + node.peerPort() + "\"\n",
                Node.IDENTITY,
                bundle("http"),
                bundle("peers"));
    }

    private static String bundle(String name) {
        return """
                %s:
                  reload-on-update: true
                  keystore:
                    certificate: file:tls/node.crt
                    private-key: file:tls/node.key
                  truststore:
                    certificate: file:tls/ca.crt
                """.formatted(name).indent(8);
    }
}
