package io.canvass.kv.node.maintenance.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.raft.storage.Directories;
import io.canvass.raft.storage.DirectoryLock;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/**
 * Restores a snapshot into a data directory that may hold a stopped node's data. The old data is moved aside only when
 * its replacement is complete and verified. Both stay inside the data directory, which may be a mount point.
 */
public final class ReplacingRestore {
    private static final String REPLACEMENT = "replacement";
    private static final String ASIDE = "before-restore-";
    /** One of these shows that the directory is a node's, and not a mistyped path. */
    private static final Set<String> OF_A_NODE = Set.of("raft", "state", "JOINING", "MEMBERSHIP", "MESSAGE-LIMIT");

    private final Path dataDir;
    private final Function<Path, Restore> restoreInto;

    /** @param restoreInto returns the restore for an empty directory */
    public ReplacingRestore(Path dataDir, Function<Path, Restore> restoreInto) {
        this.dataDir = dataDir.toAbsolutePath().normalize();
        this.restoreInto = restoreInto;
    }

    /** @param aside the directory that now holds the old data, if there was any */
    public record Replaced(Restore.Restored restored, Optional<Path> aside) {}

    /**
     * If this is interrupted while it moves files, the node refuses to start until it is run again. Any other failure
     * leaves the old data in place.
     *
     * @throws InvalidSnapshotException if the snapshot is corrupt
     * @throws IllegalArgumentException if the new cluster would not pass {@code reached} and the old data's revisions
     * @throws IOException if a node uses the directory, the directory is not a node's, or the disk fails
     */
    public Replaced run(InputStream snapshot, ReachedRevision reached, Progress progress)
            throws IOException, InvalidSnapshotException {
        if (!Files.isDirectory(dataDir)) {
            return new Replaced(restoreInto.apply(dataDir).run(snapshot, reached, progress), Optional.empty());
        }
        requireNodeDirectory();
        Path replacement = dataDir.resolve(REPLACEMENT);
        Restore.Restored restored;
        try (DirectoryLock _ = lockLog()) {
            if (Files.isDirectory(DataPaths.restoring(dataDir))) {
                Restore.reclaim(DataPaths.restoring(dataDir)).close();
            }
            FileSystemUtils.deleteRecursively(replacement);
            restored = restoreInto.apply(replacement).run(snapshot, ReachedRevision.NONE, progress);
            requireNewRevisions(restored, reached, replacement);
            // From here on, the 'restoring' directory stops the node from starting, so the lock is no longer needed.
            Files.createDirectories(DataPaths.restoring(dataDir));
            Directories.sync(dataDir);
        }
        Optional<Path> aside = moveOldDataAside();
        Files.move(DataPaths.raft(replacement), DataPaths.raft(dataDir), StandardCopyOption.ATOMIC_MOVE);
        Files.move(DataPaths.state(replacement), DataPaths.state(dataDir), StandardCopyOption.ATOMIC_MOVE);
        Files.delete(replacement);
        Directories.sync(dataDir);
        FileSystemUtils.deleteRecursively(DataPaths.restoring(dataDir));
        Directories.sync(dataDir);
        return new Replaced(restored, aside);
    }

    private void requireNodeDirectory() throws IOException {
        List<String> names = oldData();
        if (!names.isEmpty() && names.stream().noneMatch(OF_A_NODE::contains) && Files.notExists(DataPaths.restoring(dataDir))) {
            throw new IOException("The directory " + dataDir + " has files, such as " + names.getFirst() + ", but no data of"
                    + " a node. Nothing was changed. Check --data-dir.");
        }
    }

    /** A directory without a log has no lock. */
    private @Nullable DirectoryLock lockLog() throws IOException {
        Path log = DataPaths.raft(dataDir);
        if (!Files.isDirectory(log)) {
            return null;
        }
        return DirectoryLock.tryAcquire(log)
                .orElseThrow(() -> new IOException("A running node uses " + dataDir + ". Nothing was changed. Stop the node first."));
    }

    /** Opening the old state rewrites some of its files, so call this only after the snapshot is verified. */
    private void requireNewRevisions(Restore.Restored restored, ReachedRevision reached, Path replacement)
            throws IOException {
        try {
            reached.max(reachedByOldData()).requireBelow(restored.snapshot().revision(), restored.revision());
        } catch (IllegalArgumentException e) {
            FileSystemUtils.deleteRecursively(replacement);
            throw e;
        }
    }

    /** Includes what earlier restores have moved aside, because their clusters may never have started. */
    private ReachedRevision reachedByOldData() throws IOException {
        try (Stream<Path> files = Files.list(dataDir)) {
            return files.filter(file -> file.getFileName().toString().startsWith(ASIDE))
                    .map(OldRevision::in)
                    .reduce(OldRevision.in(dataDir), ReachedRevision::max);
        }
    }

    private Optional<Path> moveOldDataAside() throws IOException {
        List<String> names = oldData();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        int number = 1;
        while (Files.exists(dataDir.resolve(ASIDE + number))) {
            number++;
        }
        Path aside = PrivateFiles.createDirectory(dataDir.resolve(ASIDE + number));
        for (String name : names) {
            Files.move(dataDir.resolve(name), aside.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        Directories.sync(aside);
        return Optional.of(aside);
    }

    private List<String> oldData() throws IOException {
        Set<Path> staying = Set.of(dataDir.resolve("lost+found"), dataDir.resolve(REPLACEMENT), DataPaths.restoring(dataDir));
        try (Stream<Path> files = Files.list(dataDir)) {
            return files.filter(file -> !staying.contains(file))
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith(ASIDE))
                    .sorted()
                    .toList();
        }
    }
}
