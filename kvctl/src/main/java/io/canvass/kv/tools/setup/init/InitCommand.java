package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.Context;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates, extends or renews a {@link ClusterFolder}, and prints the next steps. */
@Command(
        name = "init",
        description = "Write the certificates, settings and first token of a secured cluster: one folder for each node, and one for"
                + " the admin. Only --new-ca contacts the nodes. Only it and --new-key replace a key.")
public final class InitCommand implements Callable<Integer> {
    private static final int MAX_NAMES = 32;
    private static final String INSTALL = "Copy each folder to its host, and run there: sudo /opt/canvass/bin/canvass"
            + " install FOLDER"
            + "\nWithout systemd, replace the files in the node's folder tls.";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Parameters(
            paramLabel = "[ID=]HOST",
            description = "Each node's host name or IP address, for up to 64 nodes. The ID defaults to the name's first part, or to kv-N"
                    + " for an address or localhost.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--dir", paramLabel = "FOLDER", description = "Where the folders are. Default: cluster.")
    private Path dir = Path.of("cluster");

    @Option(names = "--add", description = "Write folders for nodes that join the running cluster.")
    private boolean add;

    @Option(names = "--renew", description = "Renew the certificates of the named nodes, or of all. Keys and settings stay.")
    private boolean renew;

    @Option(names = "--new-key", description = "With --renew, replace the keys too. If a key has leaked, use --new-ca.")
    private boolean newKey;

    @Option(names = "--new-ca", paramLabel = "STEP", description = "Replace the CA and all keys, in the steps trust,"
            + " switch, retire and check. Each first checks that the running nodes have the files of the step before.")
    private String newCa = "";

    @Option(names = "--wait", paramLabel = "TIME", converter = TimeSpan.class,
            description = "How long --new-ca waits for the nodes to load their files, up to 1h. Default: 30s.")
    private Duration patience = Duration.ofSeconds(30);

    @Option(names = "--unchecked",
            description = "Take a step of --new-ca without asking the nodes, as after the CA has expired.")
    private boolean unchecked;

    @Option(names = "--port", paramLabel = "N", description = "The HTTPS port. Default: 8443, or with --add that of the first node.")
    private @Nullable Integer port;

    @Option(names = "--peer-port", paramLabel = "N", description = "The peer port. Default: 9080, or with --add that of the first node.")
    private @Nullable Integer peerPort;

    @Option(names = "--name", paramLabel = "HOST", description = "Another name for the certificates, such as a load balancer's. Up to 32 times.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--valid",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "How long the nodes' certificates are valid, from 1h to 3650d. Default: 365d.")
    private Duration validity = Duration.ofDays(365);

    @Option(names = "--json", description = "Print one JSON object for each node.")
    private boolean json;

    @Override
    public Integer call() {
        try {
            requireValidOptions();
            ClusterFolder folder = new ClusterFolder(dir, names.stream().map(Host::parse).toList(), Instant.now(), validity);
            List<Node> members = add || changesCertificates() ? folder.nodes() : List.of();
            List<Node> nodes = changesCertificates() ? named(members) : newNodes(members);
            if (!newCa.isEmpty()) {
                RunningNodes running =
                        unchecked ? RunningNodes.UNCHECKED : new AskedNodes(folder.inAdmin(Context.FILE), patience);
                new CaChange(folder, nodes, running).take(step(), Instant.now());
            } else if (newKey) {
                folder.renewWithNewKeys(nodes, folder.authority());
            } else if (renew) {
                folder.renew(nodes);
            } else if (add) {
                folder.add(members, nodes);
            } else {
                folder.create(nodes);
            }
            print(folder, nodes);
            return ExitStatus.DONE;
        } catch (IllegalArgumentException e) {
            throw new ToolException(ExitStatus.USAGE, e.getMessage() + ".");
        } catch (FileSystemException e) {
            throw new ToolException(ExitStatus.REFUSED, Printable.text(e.getFile() + " cannot be used: " + TextFile.reason(e) + "."));
        } catch (IOException | GeneralSecurityException e) {
            throw new ToolException(ExitStatus.REFUSED, Printable.text(e.getMessage() + "."));
        }
    }

    private boolean changesCertificates() {
        return renew || !newCa.isEmpty();
    }

    private CaChange.Step step() {
        return Stream.of(CaChange.Step.values()).filter(step -> step.name().equalsIgnoreCase(newCa)).findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--new-ca takes one of the steps trust, switch, retire and check"));
    }

    private void requireValidOptions() {
        if (!newCa.isEmpty() && (add || renew || port != null || peerPort != null || !hosts.isEmpty())) {
            throw new IllegalArgumentException(
                    "--new-ca changes all nodes. Leave out the hosts, --add, --renew and the ports");
        }
        if ((newKey && !renew) || (unchecked && (newCa.isEmpty() || step() == CaChange.Step.CHECK))) {
            throw new IllegalArgumentException(
                    "--new-key needs --renew, and --unchecked a step of --new-ca other than check");
        }
        if (patience.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("--wait must be at most 1h");
        }
        if (renew && (add || port != null || peerPort != null)) {
            throw new IllegalArgumentException("--renew changes only certificates. Leave out --add, --port and --peer-port");
        }
        if (!changesCertificates() && hosts.isEmpty()) {
            throw new IllegalArgumentException("Name the nodes' hosts, as in: kvctl init kv-1.example.net kv-2.example.net kv-3.example.net");
        }
        if (validity.compareTo(Duration.ofHours(1)) < 0 || validity.compareTo(Authority.VALIDITY) > 0) {
            throw new IllegalArgumentException("--valid must be from 1h to 3650d");
        }
        if (names.size() > MAX_NAMES) {
            throw new IllegalArgumentException("Give --name at most " + MAX_NAMES + " times");
        }
    }

    private List<Node> newNodes(List<Node> members) {
        int firstPort = Objects.requireNonNullElse(port, members.isEmpty() ? Node.DEFAULT_PORT : members.getFirst().port());
        int firstPeerPort = Objects.requireNonNullElse(peerPort, members.isEmpty() ? Node.DEFAULT_PEER_PORT : members.getFirst().peerPort());
        List<Node> all = new ArrayList<>(members);
        hosts.forEach(host -> all.add(Node.of(host, all, firstPort, firstPeerPort)));
        return all.subList(members.size(), all.size());
    }

    private List<Node> named(List<Node> members) {
        Set<Node> named = new LinkedHashSet<>();
        for (String name : hosts) {
            List<Node> found = members.stream().filter(node -> node.id().equals(name) || node.host().name().equalsIgnoreCase(name)).toList();
            if (found.isEmpty()) {
                throw new IllegalArgumentException("'" + Printable.text(name) + "' is not one of the nodes "
                        + members.stream().map(Node::id).collect(Collectors.joining(", ")));
            }
            named.addAll(found);
        }
        return hosts.isEmpty() ? members : List.copyOf(named);
    }

    private void print(ClusterFolder folder, List<Node> nodes) throws IOException {
        PrintWriter out = Output.of(spec);
        Table table = new Table("NODE", "URL", "FOLDER", "CERTIFICATE EXPIRES");
        for (Node node : nodes) {
            Written written = new Written(node.id(), node.url(), dir.resolve(node.id()).toString(), folder.expiry(node).toString());
            if (json) {
                JsonOutput.print(out, written);
            } else {
                table.row(written.id(), written.url(), written.folder(), written.expiresAt());
            }
        }
        if (!json) {
            table.print(out);
            printNextSteps(out, folder, nodes);
        }
    }

    record Written(String id, String url, String folder, String expiresAt) {}

    private String afterStep(ClusterFolder folder) {
        return switch (step()) {
            case TRUST -> INSTALL + "\nGive every client " + Printable.text(folder.inAdmin(ClusterFolder.CA).toString())
                    + ", which has both CAs. Then run: kvctl init --new-ca switch";
            case SWITCH -> INSTALL + "\nReplace any client certificate of the old CA. Then run: kvctl init --new-ca"
                    + " retire";
            case RETIRE -> INSTALL + "\nThen run: kvctl init --new-ca check";
            case CHECK -> "No node trusts the old CA. Give every client the new ca.crt, so that none trusts it either.";
        };
    }

    private void printNextSteps(PrintWriter out, ClusterFolder folder, List<Node> nodes) throws IOException {
        out.println();
        if (!newCa.isEmpty()) {
            out.println(afterStep(folder));
            return;
        }
        if (renew) {
            out.println(INSTALL + " The nodes need no restart.");
            return;
        }
        out.println(nodes.getFirst().host().isLoopback()
                ? "Start each node: canvass run FOLDER"
                : "Copy the unpacked archive and each folder to its host, and run there: sudo canvass/bin/canvass install FOLDER");
        if (add) {
            out.println("A new node joins by itself. 'kvctl status' shows its progress.");
            out.println("It accepts the cluster's tokens. If you still use the first admin token, copy admin-token.sha256 from another node.");
            if (folder.usesFirstToken()) {
                out.println("The admin's context.yaml uses that token. Add the new URL there once the node accepts the context's token.");
            }
            return;
        }
        String admin = dir.resolve(ClusterFolder.ADMIN).toString();
        admin = Printable.text(admin.matches("[\\w./-]+") ? admin : "'" + admin.replace("'", "'\\''") + "'");
        out.println("Then, here: kvctl context use " + admin + " && kvctl status --wait 2m");
        out.println(admin + " has the CA's key and the admin token. Keep it safe, and off the nodes.");
        if (SettingsFile.confirmsNew(nodes.getFirst(), nodes)) {
            out.println("After the first start, delete confirm-new from the node's application.yaml.");
        }
        if (nodes.size() < 3) {
            out.println("A cluster needs three nodes to survive a failure.");
        }
    }
}
