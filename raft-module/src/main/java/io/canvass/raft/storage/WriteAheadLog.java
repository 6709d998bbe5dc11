package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the write-ahead log before RocksDB opens it. RocksDB drops a record that extends past the end of the file,
 * assuming a crash. But the checksum does not cover the record's length, so one flipped bit in the length would
 * silently drop all later records. This class truncates an unreadable tail only if there is no evidence that it was
 * written completely.
 */
final class WriteAheadLog {
    private static final String SUFFIX = ".log";
    private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);

    /** What to do if the log's last write was complete once, but cannot be read now. */
    enum DamagedEnd {
        REFUSE,
        DROP
    }

    private final List<WalFile> files;
    private final long acknowledged;

    private WriteAheadLog(List<WalFile> files, long acknowledged) {
        this.files = files;
        this.acknowledged = acknowledged;
    }

    /**
     * Truncates an incomplete last write, and the zeros that an earlier release kept after it. Changes nothing else.
     *
     * @throws UnreadableException if an acknowledged write cannot be read
     */
    static WriteAheadLog check(Path database) throws IOException, UnreadableException {
        WriteAheadLog log = read(database, AcknowledgedWrites.last(database));
        List<WalFile> ends = log.unreadableEnds();
        for (WalFile file : ends) {
            log.requireUnfinished(file);
        }
        long last = log.files.stream().mapToLong(WalFile::next).max().orElse(WalFile.NONE) - 1;
        if (last >= 0) {
            log.requireAcknowledged(last);
        }
        for (WalFile file : ends) {
            file.cut();
            LOG.info("Removed zeros or an unfinished write from the end of {}; the file now ends at byte {}", file.path(), file.end());
        }
        return log;
    }

    /**
     * Truncates the unreadable end, even if it was acknowledged. {@link #check} then refuses the log until its next write, so an
     * interrupted recovery cannot leave a replica that starts with a forgotten write.
     *
     * @throws UnreadableException if readable writes follow the damage; nothing is changed
     */
    static WriteAheadLog dropDamagedEnd(Path database) throws IOException, UnreadableException {
        WriteAheadLog log = read(database, AcknowledgedWrites.UNKNOWN);
        List<WalFile> ends = log.unreadableEnds();
        try (AcknowledgedWrites writes = AcknowledgedWrites.in(database)) {
            writes.note(Long.MAX_VALUE);
        }
        for (WalFile file : ends) {
            file.cut();
        }
        return log;
    }

    private static WriteAheadLog read(Path database, long acknowledged) throws IOException, UnreadableException {
        List<WalFile> files = new ArrayList<>();
        for (Path path : paths(database)) {
            files.add(WalFile.read(path));
        }
        // RocksDB creates the next file before it deletes the previous one. Without any, it would open and silently lose
        // everything since the last flush.
        if (files.isEmpty()) {
            throw UnreadableException.damaged("a database whose write-ahead log (*.log) is missing");
        }
        return new WriteAheadLog(files, acknowledged);
    }

    /** Returns the files that have unreadable bytes after the log's last readable write. */
    private List<WalFile> unreadableEnds() throws IOException, UnreadableException {
        List<WalFile> ends = new ArrayList<>();
        long next = WalFile.NONE;
        for (WalFile file : files.reversed()) {
            if (!file.isReadable()) {
                // An unreadable tail before a later file is valid only if it is an earlier release's zeros, or if an earlier
                // startup skipped this incomplete write and reused its sequence number.
                boolean gap = next != WalFile.NONE && (file.hasFlippedBit() || (file.next() != WalFile.NONE && next > file.next()));
                if (gap || file.isFollowed(acknowledged)) {
                    throw UnreadableException.damaged(damagedRecord(file, "later writes follow it"));
                }
                if (next == WalFile.NONE) {
                    ends.add(file);
                }
            }
            next = file.first() == WalFile.NONE ? next : file.first();
        }
        return ends;
    }

    private void requireUnfinished(WalFile file) throws IOException, UnreadableException {
        if (file.hasFlippedBit()) {
            throw UnreadableException.damagedEnd(damagedRecord(file, "one bit of it was changed"));
        }
        if (file.next() != WalFile.NONE && acknowledged >= file.next()) {
            throw UnreadableException.damagedEnd(damagedRecord(file, "it was acknowledged"));
        }
    }

    private static String damagedRecord(WalFile file, String proof) {
        return "a damaged record at byte " + file.end() + " of the write-ahead log " + file.path().getFileName()
                + ". The record is not an unfinished write, because " + proof;
    }

    /**
     * Checks that the SST files and this log together hold every write.
     *
     * @param flushed the last sequence number in the SST files
     * @return the sequence number up to which the database must be complete
     */
    long requireContinues(long flushed) throws UnreadableException {
        long last = flushed;
        for (WalFile file : files) {
            if (file.first() > last + 1) {
                throw UnreadableException.damaged("a database that lacks the writes with sequence numbers " + (last + 1) + " to "
                        + (file.first() - 1) + ", because its MANIFEST is damaged or a write-ahead log file is lost");
            }
            last = Math.max(last, file.next() - 1);
        }
        requireAcknowledged(last);
        return last;
    }

    private void requireAcknowledged(long last) throws UnreadableException {
        if (last < acknowledged) {
            throw UnreadableException.damagedEnd("a write-ahead log that ends at sequence number " + last
                    + ", although sequence number " + acknowledged + " was acknowledged");
        }
    }

    /** The oldest first. */
    static List<Path> paths(Path database) throws IOException {
        try (Stream<Path> files = Files.list(database)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted(Comparator.comparingLong(WriteAheadLog::number))
                    .toList();
        }
    }

    private static long number(Path file) {
        String name = String.valueOf(file.getFileName());
        return Long.parseLong(name.substring(0, name.length() - SUFFIX.length()));
    }
}
