package io.canvass.kv.tools;

import java.io.FileOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;

import io.canvass.kv.node.maintenance.backup.EtcdSnapshot;
import io.canvass.kv.node.maintenance.backup.SnapshotHeader;
import io.canvass.kv.node.maintenance.backup.archive.OpenBackup;
import io.canvass.kv.store.model.MigratingException;
import io.canvass.kv.tools.backup.BackupOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ProgressLine;
import io.canvass.raft.storage.Directories;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "to-etcd",
        mixinStandardHelpOptions = true,
        description = "Convert a snapshot to a file that 'etcdutl snapshot restore' accepts, with the keys, their revisions and the"
                + " leases. " + EtcdSnapshot.LEFT_OUT)
final class ToEtcdCommand implements Callable<Integer> {
    private static final long ETCD_QUOTA_BYTES = 2L << 30;

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(index = "0", paramLabel = "SNAPSHOT", description = BackupOptions.SOURCE)
    private String snapshot = "";

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The file to create, which only its owner can read. Its directory also needs space for a temporary copy of"
                    + " SNAPSHOT, and the command is faster with space for a second FILE.")
    private Path file = Path.of("");

    @Mixin
    private BackupOptions backups = new BackupOptions();

    @Override
    public Integer call() throws Exception {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw Offline.refused("The file " + file + " already exists. Nothing was written. Choose another name.");
        }
        Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw Offline.refused(directory + " is not a writable directory. Nothing was written.");
        }
        SnapshotHeader header;
        try (OpenBackup backup = Offline.call(() -> backups.open(snapshot));
                Interruption signal = new Interruption(spec)) {
            header = Offline.call(() -> convert(signal.guard(backup.content()), directory, signal));
        }
        long bytes = Files.size(file);
        Output.of(spec).printf("%s: revision %d, %d keys, %d bytes%n%s%n", file, header.revision(), header.keyCount(), bytes,
                EtcdSnapshot.LEFT_OUT);
        if (bytes > ETCD_QUOTA_BYTES / 2) {
            Output.of(spec).println("etcd refuses writes when its database reaches 2 GiB. Raise its --quota-backend-bytes.");
        }
        return ExitStatus.DONE;
    }

    /** Temporary files and directories are private to their owner. */
    private SnapshotHeader convert(InputStream backup, Path directory, Interruption signal) throws Exception {
        Path scratch = Files.createTempDirectory(directory, "kvctl-to-etcd");
        try {
            Path part = Files.createTempFile(scratch, "etcd", ".part");
            SnapshotHeader header;
            try (FileOutputStream out = new FileOutputStream(part.toFile());
                    ProgressLine progress = ProgressLine.of(spec, EtcdSnapshot.STEPS)) {
                header = EtcdSnapshot.convert(backup, scratch, out, signal.guard(progress));
                out.getFD().sync();
            }
            Files.move(part, file);
            Directories.sync(directory);
            return header;
        } catch (MigratingException _) {
            throw Offline.refused("The snapshot was saved during a migration, so its keys may be incomplete. Nothing was written.");
        } finally {
            FileSystemUtils.deleteRecursively(scratch);
        }
    }
}
