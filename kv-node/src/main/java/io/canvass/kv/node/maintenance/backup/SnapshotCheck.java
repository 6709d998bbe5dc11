package io.canvass.kv.node.maintenance.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.StateCopies;
import io.canvass.kv.store.model.StoreException;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import org.springframework.util.FileSystemUtils;

/** Verifies a snapshot: its structure, its checksums and the state in it. Not thread-safe. */
public final class SnapshotCheck {
    /** The number of steps that it reports to its {@link Progress}. */
    public static final int STEPS = 2;

    private final Path scratch;
    private final Progress progress;

    /**
     * A verified snapshot.
     *
     * @param sha256 the digest of all its bytes, as sent in {@code Repr-Digest}
     * @param contentDigest the digest stored at its end
     */
    public record Verified(SnapshotHeader header, Bytes sha256, Bytes contentDigest) {}

    /** @param scratch a dedicated directory for the extracted files, created when needed */
    public SnapshotCheck(Path scratch, Progress progress) {
        this.scratch = scratch;
        this.progress = progress;
    }

    /** Removes what was extracted. */
    void clear() throws IOException {
        if (Files.exists(scratch, LinkOption.NOFOLLOW_LINKS)) {
            FileSystemUtils.deleteRecursively(scratch);
        }
    }

    /** Reads and verifies the whole snapshot, and then deletes the extracted files. */
    public Verified run(InputStream snapshot, long maxBytes)
            throws IOException, InvalidSnapshotException, SnapshotTooLargeException {
        try {
            return extract(snapshot, maxBytes);
        } finally {
            clear();
        }
    }

    /** Like {@link #run}, but leaves a valid state in the scratch directory, synced to disk. */
    public Verified extract(InputStream snapshot, long maxBytes)
            throws IOException, InvalidSnapshotException, SnapshotTooLargeException {
        clear();
        PrivateFiles.createDirectories(scratch);
        boolean sound = false;
        try {
            BackupReader reader = new BackupReader(snapshot, maxBytes);
            SnapshotHeader header = reader.extract(scratch, progress);
            requireState(header);
            sound = true;
            return new Verified(header, reader.sha256(), reader.contentDigest());
        } finally {
            if (!sound) {
                clear();
            }
        }
    }

    private void requireState(SnapshotHeader header) throws InvalidSnapshotException {
        StoreState state;
        try {
            state = StateCopies.check(scratch, keys -> progress.report("Checking", keys, header.keyCount()));
        } catch (StoreException e) {
            throw new InvalidSnapshotException("the state in it cannot be used: " + e.getMessage(), e);
        }
        if (!header.describes(state)) {
            throw new InvalidSnapshotException("its state has log index " + state.appliedIndex() + " and revision "
                    + state.revision() + ", but its header says index " + header.base().position().index() + " and revision "
                    + header.revision());
        }
    }
}
