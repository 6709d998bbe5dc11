package io.canvass.kv.tools;

import java.io.Console;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.canvass.kv.node.maintenance.backup.SnapshotCheck;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.SnapshotTooLargeException;
import io.canvass.kv.node.maintenance.backup.archive.OpenBackup;
import io.canvass.kv.tools.backup.BackUpNowCommand;
import io.canvass.kv.tools.backup.BackupOptions;
import io.canvass.kv.tools.backup.KeygenCommand;
import io.canvass.kv.tools.backup.ListBackupsCommand;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "snapshot",
        mixinStandardHelpOptions = true,
        description = "Save, list, verify and convert snapshots.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {SnapshotCommand.Save.class, BackUpNowCommand.class, SnapshotCommand.Verify.class,
            ListBackupsCommand.class, KeygenCommand.class, ToEtcdCommand.class})
final class SnapshotCommand {
    private SnapshotCommand() {}

    @Command(
            name = "save",
            mixinStandardHelpOptions = true,
            description = "Save a snapshot of a running cluster. The file appears only after the download is complete"
                    + " and its digest matches.")
    static final class Save implements Callable<Integer> {
        @Spec
        private @Nullable CommandSpec spec;

        @Parameters(paramLabel = "FILE", description = "The file to create, which only its owner can read. It must not exist."
                + " '-' is the standard output; check the exit status then.")
        private Path file = Path.of("");

        @Option(
                names = "--consistency",
                paramLabel = "linearizable|local",
                defaultValue = "linearizable",
                description = "Read consistency. 'local' works without a quorum but may be stale. Default: ${DEFAULT-VALUE}.")
        private String consistency = "";

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                defaultValue = "3600",
                description = "Time limit for the whole download. Default: ${DEFAULT-VALUE}.")
        private long timeoutSeconds;

        @Mixin
        private NodeOptions nodes = new NodeOptions();

        @Override
        public Integer call() throws Exception {
            try (ClusterClient node = nodes.client(NodeOptions.timeout(timeoutSeconds))) {
                boolean piped = file.toString().equals("-");
                SnapshotDownload.Saved saved;
                try (ProgressLine progress = ProgressLine.of(spec, 1)) {
                    SnapshotDownload download = new SnapshotDownload(node, consistency, progress);
                    saved = Offline.call(() -> piped ? download.to(pipe()) : download.to(file));
                }
                PrintWriter report = piped ? Objects.requireNonNull(spec).commandLine().getErr() : Output.of(spec);
                report.printf("%s: revision %s, %d bytes, sha-256 %s, by %s%n",
                        file, saved.revision(), saved.bytes(), saved.sha256(), saved.node());
            }
            return ExitStatus.DONE;
        }

        private Output pipe() {
            if (Output.of(spec) instanceof Output out && Optional.ofNullable(System.console()).filter(Console::isTerminal).isEmpty()) {
                return out;
            }
            throw new ToolException(ExitStatus.USAGE, "A snapshot is not text. Redirect the standard output, or name a file.");
        }
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Verify a snapshot's format and checksums, and decode every row.")
    static final class Verify implements Callable<Integer> {
        @Spec
        private @Nullable CommandSpec spec;

        @Parameters(paramLabel = "SOURCE", description = BackupOptions.SOURCE)
        private String source = "";

        @Mixin
        private BackupOptions backups = new BackupOptions();

        @Option(
                names = "--scratch",
                paramLabel = "DIR",
                description = "Directory with enough free space for a copy of the snapshot. Default: the system's"
                        + " temporary directory.")
        private @Nullable Path scratch;

        @Override
        public Integer call() throws Exception {
            try (OpenBackup backup = Offline.call(() -> backups.open(source));
                    Interruption signal = new Interruption(spec)) {
                report(backup.name(), Offline.call(() -> verify(backup.content(), signal)));
            }
            return ExitStatus.DONE;
        }

        private void report(String name, SnapshotCheck.Verified verified) {
            SnapshotHeader header = verified.header();
            PrintWriter out = Output.of(spec);
            out.printf("%s is valid%n", name);
            out.printf("made        %s by %s of cluster %s%n", header.createdAt(), header.nodeId(), header.clusterId());
            out.printf("state       revision %d, %d keys, log up to %d@%d%n",
                    header.revision(), header.keyCount(), header.index(), header.epoch());
            out.printf("size        %d bytes, %d files%n", header.totalBytes(), header.files().size());
            out.printf("sha-256     %s%n", SnapshotDownload.hex(verified.sha256().array()));
        }

        private SnapshotCheck.Verified verify(InputStream in, Interruption signal) throws Exception {
            Path parent = scratch == null ? Files.createTempDirectory("kvctl-verify") : Files.createTempDirectory(scratch, "kvctl-verify");
            try (ProgressLine progress = ProgressLine.of(spec, SnapshotCheck.STEPS)) {
                return new SnapshotCheck(parent.resolve("snapshot"), signal.guard(progress))
                        .run(signal.guard(in), Long.MAX_VALUE);
            } catch (SnapshotTooLargeException e) {
                throw new AssertionError("Unexpected size error, although no size limit was set", e);
            } finally {
                FileSystemUtils.deleteRecursively(parent);
            }
        }
    }
}
