package io.canvass.kv.tools;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;

import io.canvass.kv.node.config.ClusterPlan;
import io.canvass.kv.node.maintenance.backup.InvalidSnapshotException;
import io.canvass.kv.node.maintenance.backup.ReplacingRestore;
import io.canvass.kv.node.maintenance.backup.Restore;
import io.canvass.kv.node.maintenance.backup.SnapshotCheck;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.archive.OpenBackup;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.tools.backup.BackupOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** See docs/runbooks/backup-and-restore.md for the whole procedure. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restore a snapshot into a data directory, for one node of a NEW cluster.",
            "",
            "Run it on each voter with the same snapshot, --voters and --bump, which determine the new cluster id. To"
                    + " repeat a restore with the same arguments, pass a fresh --cluster-id on all voters. This keeps"
                    + " out nodes left over from the first restore."
        })
final class RestoreCommand implements Callable<Integer> {
    /** The system property in which the archive's launcher names the folder of an installed node. */
    static final String INSTALLED = "canvass.installed";

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "SOURCE", arity = "0..1", description = BackupOptions.SOURCE
            + " Default with --node: its kv.backup.destination.")
    private String source = "";

    @Mixin
    private StoppedNode node = new StoppedNode();

    @Option(names = "--node-id", paramLabel = "ID", description = "The node's kv.node.id. Required with --data-dir.")
    private String nodeId = "";

    @Option(
            names = "--voters",
            split = ",",
            paramLabel = "ID@HOST:PORT",
            description = "All voters of the new cluster, as in kv.cluster.voters. Default: that setting of"
                    + " --node, or else only this node.")
    private List<String> voters = new ArrayList<>();

    @Option(
            names = "--cluster-id",
            paramLabel = "UUID",
            description = "The new cluster id, the same on all voters. Default: derived from the snapshot, --voters and"
                    + " --bump, or random for a single voter.")
    private @Nullable UUID clusterId;

    @Option(
            names = "--bump",
            paramLabel = "N",
            description = "Least amount to add to the revision. It is needed only if an earlier restore has raised the"
                    + " revision further than the first leader's clock now will.")
    private long bump = 1;

    @Option(
            names = "--replace",
            description = "Replace the data of a stopped node. It is moved to DIR/before-restore-N after the snapshot is"
                    + " verified and unpacked, so the disk needs space for both. Otherwise DIR must be empty or"
                    + " absent.")
    private boolean replace;

    @Mixin
    private BackupOptions backups = new BackupOptions();

    @Override
    public Integer call() throws Exception {
        node.settings().ifPresentOrElse(this::takeDefaults, this::requireDirectoryOfNode);
        try (OpenBackup backup = Offline.call(() -> backups.open(source));
                Interruption signal = new Interruption(spec)) {
            ReplacingRestore.Replaced replaced = node.call(() -> restore(backup, signal));
            Output.of(spec).printf("source      %s%n", backup.name());
            report(Output.of(spec), replaced);
        }
        return ExitStatus.DONE;
    }

    private void takeDefaults(StoppedNode.Settings settings) {
        ClusterPlan plan = settings.plan();
        if (!nodeId.isEmpty() && !nodeId.equals(plan.nodeId())) {
            throw new ToolException(ExitStatus.USAGE, "This node is " + plan.nodeId() + ". Leave out --node-id.");
        }
        nodeId = plan.nodeId();
        if (!plan.clusterId().equals(clusterId)) {
            node.requireNoClusterId();
        }
        if (voters.isEmpty()) {
            if (!plan.isListed()) {
                throw Offline.refused(nodeId + " is not in its kv.cluster.voters. Nothing was changed. Restore the"
                        + " nodes that are. Then start this node with an empty data directory, and it joins them.");
            }
            voters = plan.bootstrap().voters().stream().map(voter -> voter.key().nodeId() + "@" + voter.address())
                    .toList();
        }
        source = source.isEmpty() ? settings.properties().backup().destination() : source;
        if (source.isEmpty()) {
            throw new ToolException(
                    ExitStatus.USAGE, "The node has no kv.backup.destination. Name a snapshot or a destination.");
        }
        takeStore(settings.binder());
    }

    /** Each option for S3 is named after its setting. */
    private void takeStore(Binder settings) {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.longestName().startsWith("--s3-") && !command.getParseResult().hasMatchedOption(option)) {
                settings.bind(option.longestName().replace("--s3-", "kv.backup.s3."), option.type())
                        .ifBound(option::setValue);
            }
        }
    }

    /**
     * Refuses a directory that the installed node does not read. That node would start without the data, and form an
     * empty cluster.
     */
    private void requireDirectoryOfNode() {
        if (source.isEmpty() || nodeId.isEmpty()) {
            throw new ToolException(ExitStatus.USAGE, "With --data-dir, name a snapshot and the --node-id.");
        }
        String folder = System.getProperty(INSTALLED, "");
        if (folder.isEmpty()) {
            return;
        }
        StoppedNode.Settings installed;
        try {
            installed = StoppedNode.Settings.in(Path.of(folder));
        } catch (ToolException _) {
            // No node is installed, or its settings are not for this user.
            return;
        }
        if (installed.plan().nodeId().equals(nodeId) && !real(installed.dataDir()).equals(real(node.dataDir()))) {
            throw Offline.refused("The installed node " + nodeId + " reads " + installed.dataDir() + ", and not "
                    + node.dataDir() + ". Nothing was changed. Use 'sudo canvass restore', or another --node-id to"
                    + " practise.");
        }
    }

    /** Follows the links in the part of the path that exists. */
    private static Path real(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            return real(path.resolveSibling("")).resolve(path.getFileName());
        }
    }

    private ReplacingRestore.Replaced restore(OpenBackup backup, Interruption signal)
            throws IOException, InvalidSnapshotException {
        InputStream snapshot = signal.guard(backup.content());
        try (ProgressLine line = ProgressLine.of(spec, SnapshotCheck.STEPS)) {
            Progress progress = signal.guard(line);
            return replace
                    ? new ReplacingRestore(node.dataDir(), this::into).run(snapshot, backup.reached(), progress)
                    : new ReplacingRestore.Replaced(
                            into(node.dataDir()).run(snapshot, backup.reached(), progress), Optional.empty());
        }
    }

    private Restore into(Path directory) {
        return new Restore(directory, nodeId, ClusterPlan.voters(nodeId, voters), Optional.ofNullable(clusterId), bump);
    }

    private void report(PrintWriter out, ReplacingRestore.Replaced replaced) {
        Restore.Restored restored = replaced.restored();
        SnapshotHeader from = restored.snapshot();
        out.printf("snapshot    made %s by %s of cluster %s%n", from.createdAt(), from.nodeId(), from.clusterId());
        out.printf("            revision %d, %d keys, log up to %d@%d%n",
                from.revision(), from.keyCount(), from.index(), from.epoch());
        out.printf("node        %s, directory %s%n", restored.identity().nodeId(), restored.identity().directoryId());
        out.printf("cluster     %s (new)%n", restored.identity().clusterId());
        out.printf("revision    about %d once the new cluster has a leader; earlier history counts as compacted%n",
                restored.revision());
        replaced.aside().ifPresent(aside -> out.printf("old data    %s; delete it when the new cluster works%n", aside));
        out.println("Restored into " + node.dataDir() + ". Start the node when all voters are restored, without"
                + " kv.cluster.id or"
                + " with the id above.");
    }
}
