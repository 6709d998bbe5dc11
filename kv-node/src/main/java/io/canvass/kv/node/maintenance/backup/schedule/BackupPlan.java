package io.canvass.kv.node.maintenance.backup.schedule;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.Destination;
import io.canvass.kv.node.maintenance.backup.archive.FolderDestination;
import io.canvass.kv.node.maintenance.backup.archive.S3Access;
import io.canvass.kv.node.maintenance.backup.archive.S3Address;
import io.canvass.kv.node.maintenance.backup.archive.S3Destination;
import io.canvass.kv.node.support.disk.FreeSpace;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.raft.storage.Directories;

import static io.canvass.kv.node.config.InvalidSettingException.withoutPassword;

/** The checked settings of scheduled backups. Immutable. */
public final class BackupPlan {
    private static final Pattern TEMPORARY =
            Pattern.compile("(?s)(/private)?(/tmp|/var/tmp|/dev/shm|(/var)?/run(?!/media/|/mount/))(/.*)?");
    private static final long RESOLVE_SECONDS = 2;

    private final KvProperties properties;
    private final Schedule schedule;
    private final Optional<S3Access> s3;

    private BackupPlan(KvProperties properties) {
        this.properties = properties;
        try {
            schedule = Schedule.parse(settings().schedule().strip());
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException("kv.backup.schedule", settings().schedule(), String.valueOf(e.getMessage()),
                    "set it to a value such as 6h, @daily or \"30 2 * * *\"");
        }
        requireRecipients(settings().recipients());
        if (isOn()) {
            requireDestination();
        }
        s3 = S3Address.isUrl(settings().destination()) ? Optional.of(new S3Access(settings().s3(), "kv.backup.s3.")) : Optional.empty();
    }

    /**
     * Checks the values, and opens no file.
     *
     * @throws InvalidSettingException if one would stop the node
     */
    public static BackupPlan of(KvProperties properties) {
        return new BackupPlan(properties);
    }

    /** Like {@link #of}, but also reads the files that S3 needs. The destination's state never stops a node. */
    public static BackupPlan check(KvProperties properties) {
        BackupPlan plan = of(properties);
        plan.s3.ifPresent(S3Access::checkFiles);
        return plan;
    }

    private static void requireRecipients(List<String> recipients) {
        if (recipients.size() > Age.MAX_KEYS) {
            throw new InvalidSettingException(
                    "kv.backup.recipients", recipients.size() + " keys", "at most " + Age.MAX_KEYS + " are allowed", "remove some");
        }
        for (String recipient : recipients) {
            if (!Age.isRecipient(recipient)) {
                // The likely mistake is the secret key, which must not reach the log.
                throw new InvalidSettingException("kv.backup.recipients", recipient.replaceFirst("(?si)(SECRET-KEY-|PRIVATE KEY).*", "$1..."),
                        "that is not a public X25519 key of age", "use the age1... key that 'kvctl snapshot keygen' prints");
            }
        }
    }

    private void requireDestination() {
        String destination = settings().destination();
        try {
            if (S3Address.isUrl(destination)) {
                S3Address.parse(destination);
            } else if (!settings().s3().endpoint().isEmpty()) {
                throw new IllegalArgumentException("that is a folder, although kv.backup.s3.endpoint is set");
            } else if (folder().startsWith(dataDir())) {
                throw new IllegalArgumentException("backups inside kv.data-dir would be lost with it");
            }
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException("kv.backup.destination", withoutPassword(destination),
                    String.valueOf(e.getMessage()),
                    "name a folder outside the data directory, or s3://bucket/prefix");
        }
    }

    /** Says so if the system may delete the destination, through whatever links it is named. */
    public Optional<String> warning() {
        if (!isOn() || s3.isPresent()) {
            return Optional.empty();
        }
        // A call to a dead mount never returns.
        Path real = CompletableFuture.supplyAsync(() -> resolved(folder()), Thread::startVirtualThread)
                .completeOnTimeout(folder(), RESOLVE_SECONDS, TimeUnit.SECONDS)
                .join();
        return Stream.of(folder(), real).filter(path -> TEMPORARY.matcher(path.toString()).matches()).findFirst()
                .map(path -> "kv.backup.destination is " + path + ", in a temporary folder. The system may delete"
                        + " these backups at any time, and systemd does so whenever the service stops."
                        + " Choose another folder.");
    }

    private static Path resolved(Path folder) {
        try {
            // The node creates the folder, but not its parent.
            return Files.exists(folder)
                    ? folder.toRealPath()
                    : folder.resolveSibling("").toRealPath().resolve(folder.getFileName());
        } catch (IOException _) {
            return folder;
        }
    }

    boolean isOn() {
        return !settings().destination().isBlank();
    }

    KvProperties.Backup settings() {
        return properties.backup();
    }

    Schedule schedule() {
        return schedule;
    }

    Path formedEmptyFile() {
        return DataPaths.formedEmpty(dataDir());
    }

    private Path folder() {
        return Path.of(settings().destination()).toAbsolutePath().normalize();
    }

    private Path dataDir() {
        return Path.of(properties.dataDir()).toAbsolutePath().normalize();
    }

    /** @throws InvalidSettingException if a file that S3 needs has become unusable */
    public Destination open() throws IOException {
        if (s3.isPresent()) {
            return new S3Destination(S3Address.parse(settings().destination()), s3.get());
        }
        Path folder = folder();
        if (!Files.isDirectory(folder)) {
            if (Files.isRegularFile(folder)) {
                throw new IOException(folder + " is a file, and not a folder.");
            }
            // Parents are not created, so that an unmounted volume is noticed.
            PrivateFiles.createDirectory(folder);
            Directories.syncParentOf(folder);
        }
        // Two mounts of one disk are different file stores, but have the same size.
        long diskBytes = Files.getFileStore(dataDir()).getTotalSpace();
        boolean sharesDisk = Files.getFileStore(folder).getTotalSpace() == diskBytes;
        // Twice the node's reserve, so that backups stop well before writes do.
        return new FolderDestination(folder, sharesDisk ? 2 * FreeSpace.reserve(properties.disk().minFree().toBytes(), diskBytes) : 0);
    }
}
