package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.SnapshotFormat;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.store.model.ClockRaise;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The backups in one destination. A backup counts only with its checksum file, which is written after the backup has been read
 * back. The destination is the only record, so a new leader or a restore needs nothing from the old cluster. Not thread-safe.
 */
public final class Archive implements AutoCloseable {
    static final int MAX_FILES = 100_000;
    static final String CHECKSUM = ".sha256";

    private static final String PROBE = StoredBackup.PREFIX + "probe";
    /** How long failing deletions may delay the next backup. */
    private static final Duration MAX_FAILING = Duration.ofMinutes(1);
    /** age adds a header, and 16 bytes to each 64 KiB. */
    private static final int AGE_HEADER_BYTES = 64 << 10;
    private static final int AGE_GROWTH_DIVISOR = 4096;

    private final Destination destination;

    public Archive(Destination destination) {
        this.destination = destination;
    }

    /** The verified backups of all clusters, oldest first. */
    public List<StoredBackup> list() throws IOException {
        return verified(files());
    }

    private Map<String, Long> files() throws IOException {
        Map<String, Long> files = destination.list(StoredBackup.PREFIX, MAX_FILES + 1);
        if (files.size() > MAX_FILES) {
            throw new IOException(destination.locate("") + " has more than " + MAX_FILES + " backup files. Move or delete old ones.");
        }
        return files;
    }

    private static List<StoredBackup> verified(Map<String, Long> files) {
        return files.entrySet().stream()
                .filter(file -> files.containsKey(file.getKey() + CHECKSUM))
                .flatMap(file -> StoredBackup.parse(file.getKey(), file.getValue()).stream())
                .sorted(StoredBackup.OLDEST_FIRST)
                .toList();
    }

    /**
     * Nodes that have lost their disks may form an empty cluster and back it up. A backup without data is therefore
     * skipped, and the newest other one is chosen only if it continues all the rest.
     *
     * @throws IOException if there is no backup, or the operator must choose one
     */
    public StoredBackup newest() throws IOException {
        List<StoredBackup> all = withoutMisdated(list(), Instant.now());
        if (all.isEmpty()) {
            throw new IOException(destination.locate("") + " has no scheduled backup with its " + CHECKSUM + " file. Check the location,"
                    + " or name a file.");
        }
        StoredBackup newest = all.reversed().stream().filter(StoredBackup::hasData).findFirst().orElseGet(all::getLast);
        List<StoredBackup> own = all.subList(0, all.indexOf(newest) + 1).stream()
                .filter(backup -> backup.cluster().equals(newest.cluster()))
                .toList();
        Instant since = own.getFirst().time();
        Instant lastEmpty = own.reversed().stream().filter(backup -> !backup.hasData()).map(StoredBackup::time)
                .findFirst().orElse(Instant.MIN);
        for (StoredBackup other : all.reversed()) {
            // A restored cluster begins after its predecessor has stopped, and far above its revisions.
            boolean continued = other.cluster().equals(newest.cluster())
                    ? other.revision() <= newest.revision() && !other.time().isBefore(lastEmpty)
                    : !other.time().isAfter(since) && isRaisedAbove(newest.revision(), other.revision());
            if (other.hasData() && !continued) {
                throw new IOException("The newest backup, " + destination.locate(newest.name()) + ", does not continue "
                        + destination.locate(other.name()) + ". It may come from another cluster, from nodes that"
                        + " started empty, or from a node whose clock was ahead. Name the one that you want.");
            }
        }
        return newest;
    }

    /** Two restores that soon follow each other are closer than a fixed raise. */
    private static boolean isRaisedAbove(long revision, long earlier) {
        return revision - earlier > (ClockRaise.isFromClock(revision) ? 0 : ClockRaise.FIXED_RAISE / 2);
    }

    /**
     * Drops a backup from the future only if one with a possible date has reached its revision. Otherwise it may be
     * this machine's clock that is wrong, and the backup may be the newest.
     */
    private static List<StoredBackup> withoutMisdated(List<StoredBackup> backups, Instant now) {
        long reached = backups.stream().filter(backup -> !backup.isAheadOf(now)).mapToLong(StoredBackup::revision).max()
                .orElse(-1);
        return backups.stream().filter(backup -> !backup.isAheadOf(now) || backup.revision() > reached).toList();
    }

    /**
     * Stores a small file and reads it back. After a failure this comes first, so that retries do not fill a store that
     * accepts backups, but neither returns nor deletes them.
     */
    public void probe() throws IOException {
        byte[] content = "Canvass tests this destination with this file. You may delete it.\n".getBytes(UTF_8);
        try {
            destination.write(PROBE, content.length, out -> out.write(content));
        } catch (IOException e) {
            // A store may refuse both to delete and to overwrite it.
            if (!destination.list(PROBE, 1).containsKey(PROBE)) {
                throw e;
            }
        }
        try (InputStream stored = destination.read(PROBE)) {
            var _ = stored.readNBytes(content.length);
        } finally {
            try {
                destination.delete(PROBE);
            } catch (IOException _) {
                // Backups work without the right to delete.
            }
        }
    }

    /**
     * Stores the backup, reads it back, and marks it as verified.
     *
     * @param recipients public age keys; empty for no encryption
     */
    public StoredBackup save(Backups.Backup backup, List<String> recipients) throws IOException, InterruptedException {
        // The node has no secret key. This one exists only in memory, to prove that the stored file decrypts.
        Optional<Age.Key> trial = recipients.isEmpty() ? Optional.empty() : Optional.of(Age.newKey());
        String name = StoredBackup.nameOf(backup.header()) + (trial.isPresent() ? StoredBackup.ENCRYPTED : "");
        long bytes = backup.header().totalBytes();
        List<String> readers = Stream.concat(recipients.stream(), trial.stream().map(Age.Key::recipient)).toList();
        destination.write(name, bytes + bytes / AGE_GROWTH_DIVISOR + AGE_HEADER_BYTES, out -> write(backup, readers, out));
        try {
            byte[] line = (readBack(name, backup, trial) + "  " + name + "\n").getBytes(UTF_8);
            destination.write(name + CHECKSUM, line.length, out -> out.write(line));
        } catch (IOException e) {
            try {
                destination.delete(name);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        return list().stream().filter(stored -> stored.name().equals(name)).findFirst()
                .orElseThrow(() -> new IOException("The store accepted " + name + ", but does not list it."));
    }

    private static void write(Backups.Backup backup, List<String> recipients, OutputStream out) throws IOException {
        try {
            if (recipients.isEmpty()) {
                backup.writeTo(out);
            } else {
                // Not closed after a failure, because the last chunk would make a part look whole.
                OutputStream encrypted = Age.encrypt(out, recipients);
                backup.writeTo(encrypted);
                encrypted.close();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The backup was interrupted.");
        }
    }

    /** Returns the SHA-256 of the stored bytes, in hexadecimal. */
    private String readBack(String name, Backups.Backup backup, Optional<Age.Key> key) throws IOException, InterruptedException {
        MessageDigest digest = SnapshotFormat.sha256();
        try (InputStream stored = new DigestInputStream(destination.read(name), digest)) {
            if (!backup.matches(key.isPresent() ? Age.decrypt(stored, List.of(key.get().identity())) : stored)) {
                throw new IOException("The store returned other bytes for " + name + " than it was sent.");
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /**
     * Deletes the expired backups that precede a backup that was just verified. Other clusters' files stay.
     *
     * @param abandonedBefore a backup or checksum from before this time that lacks the other is deleted too
     * @param spared the names of backups that never expire
     * @throws IOException if a file remains. The others are still deleted
     */
    public void prune(StoredBackup good, Retention retention, Instant abandonedBefore, Set<String> spared)
            throws IOException {
        if (retention.keepsAll()) {
            return;
        }
        Map<String, Long> files = files();
        Predicate<StoredBackup> own = backup -> backup.cluster().equals(good.cluster()) && StoredBackup.OLDEST_FIRST.compare(backup, good) <= 0;
        Stream<StoredBackup> expired =
                retention.expired(afterLastReset(verified(files).stream().filter(own).toList())).stream();
        Stream<StoredBackup> abandoned = files.keySet().stream()
                .flatMap(name -> backupOf(name).stream())
                .filter(backup -> !files.containsKey(backup.name()) || !files.containsKey(backup.name() + CHECKSUM))
                .filter(own.and(backup -> backup.time().isBefore(abandonedBefore)));
        delete(Stream.concat(expired, abandoned)
                .filter(backup -> !spared.contains(backup.name()))
                .sorted(StoredBackup.OLDEST_FIRST)
                .toList(), files.keySet());
    }

    /** The oldest go first, because a store that locks files protects the young ones. */
    private void delete(List<StoredBackup> oldestFirst, Set<String> files) throws IOException {
        Optional<IOException> firstFailure = Optional.empty();
        int deleted = 0;
        long failingNanos = 0;
        for (int i = 0; i < oldestFirst.size() && failingNanos < MAX_FAILING.toNanos(); i++) {
            String name = oldestFirst.get(i).name();
            long startNanos = System.nanoTime();
            try {
                for (String file : Stream.of(name, name + CHECKSUM).filter(files::contains).toList()) {
                    destination.delete(file);
                }
                deleted++;
            } catch (IOException e) {
                firstFailure = firstFailure.or(() -> Optional.of(e));
                failingNanos += System.nanoTime() - startNanos;
            }
        }
        if (firstFailure.isPresent()) {
            throw new IOException((oldestFirst.size() - deleted) + " of " + oldestFirst.size() + " remain: "
                    + TextFile.reason(firstFailure.get()), firstFailure.get());
        }
    }

    /** See {@link Destination#hasKeptDeletedFile}. */
    public boolean hasKeptDeletedFile() {
        return destination.hasKeptDeletedFile();
    }

    /**
     * A revision that has fallen means that the nodes started empty under the same cluster ID. The backups before that hold the only
     * copy of the data. The first one after it stays too, so that the fall remains visible.
     */
    private static List<StoredBackup> afterLastReset(List<StoredBackup> oldestFirst) {
        for (int i = oldestFirst.size() - 1; i > 0; i--) {
            if (oldestFirst.get(i).revision() < oldestFirst.get(i - 1).revision()) {
                return oldestFirst.subList(i + 1, oldestFirst.size());
            }
        }
        return oldestFirst;
    }

    /** Frees the space of interrupted backups from before this time. */
    public void discardUnfinished(Instant before) throws IOException {
        destination.discardUnfinished(name -> backupOf(name).filter(backup -> backup.time().isBefore(before)).isPresent());
    }

    private static Optional<StoredBackup> backupOf(String file) {
        return StoredBackup.parse(file.endsWith(CHECKSUM) ? file.substring(0, file.length() - CHECKSUM.length()) : file, 0);
    }

    @Override
    public void close() {
        destination.close();
    }
}
