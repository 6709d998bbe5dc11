package io.canvass.kv.tools;

import java.io.BufferedInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;

import io.canvass.kv.backup.SnapshotCheck;
import io.canvass.kv.backup.SnapshotHeader;
import io.canvass.kv.backup.SnapshotTooLargeException;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Output;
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
        description = "Save, verify and convert snapshots.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {SnapshotCommand.Save.class, SnapshotCommand.Verify.class, ToEtcdCommand.class})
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

        @Parameters(paramLabel = "FILE", description = "The file to create. It must not exist.")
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
            Duration timeout = NodeOptions.timeout(timeoutSeconds);
            try (ClusterClient node = nodes.client(timeout)) {
                SnapshotDownload.Saved saved = Offline.call(() -> new SnapshotDownload(node, consistency, timeout).to(file));
                Output.of(spec).printf("%s: revision %s, %d bytes, sha-256 %s, by %s%n",
                        file, saved.revision(), saved.bytes(), saved.sha256(), saved.node());
            }
            return ExitStatus.DONE;
        }
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = "Verify a snapshot's format and checksums, and decode every row.")
    static final class Verify implements Callable<Integer> {
        @Spec
        private @Nullable CommandSpec spec;

        @Parameters(paramLabel = "FILE", description = "The snapshot file.")
        private Path file = Path.of("");

        @Option(
                names = "--scratch",
                paramLabel = "DIR",
                description = "Directory with enough free space for a copy of the snapshot. Default: the system's"
                        + " temporary directory.")
        private @Nullable Path scratch;

        @Override
        public Integer call() throws Exception {
            SnapshotCheck.Verified verified = Offline.call(this::verify);
            SnapshotHeader header = verified.header();
            PrintWriter out = Output.of(spec);
            out.printf("%s is valid%n", file);
            out.printf("made        %s by %s of cluster %s%n", header.createdAt(), header.nodeId(), header.clusterId());
            out.printf("state       revision %d, %d keys, log up to %d@%d%n",
                    header.revision(), header.keyCount(), header.index(), header.epoch());
            out.printf("size        %d bytes, %d files%n", header.totalBytes(), header.files().size());
            out.printf("sha-256     %s%n", SnapshotDownload.hex(verified.sha256().array()));
            return ExitStatus.DONE;
        }

        private SnapshotCheck.Verified verify() throws Exception {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
                Path parent = scratch == null
                        ? Files.createTempDirectory("kvctl-verify")
                        : Files.createTempDirectory(scratch, "kvctl-verify");
                try {
                    return new SnapshotCheck(parent.resolve("snapshot")).run(in, Long.MAX_VALUE);
                } catch (SnapshotTooLargeException e) {
                    throw new AssertionError("Unexpected size error, although no size limit was set", e);
                } finally {
                    FileSystemUtils.deleteRecursively(parent);
                }
            }
        }
    }
}
