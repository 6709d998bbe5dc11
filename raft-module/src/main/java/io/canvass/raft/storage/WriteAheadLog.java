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

    private WriteAheadLog() {}

    /**
     * Truncates an incomplete last write and {@linkplain WalPadding padding}. Changes nothing else.
     *
     * @return the sequence number up to which the database must be complete
     * @throws UnreadableException if an acknowledged write cannot be read
     */
    static long check(Path database) throws IOException, UnreadableException {
        long acknowledged = AcknowledgedWrites.last(database);
        List<WalFile> files = new ArrayList<>();
        for (Path path : paths(database)) {
            files.add(WalFile.read(path));
        }
        long next = WalFile.NONE;
        for (WalFile file : files.reversed()) {
            if (!file.isReadable()) {
                judge(file, next, acknowledged);
            }
            next = file.first() == WalFile.NONE ? next : file.first();
        }
        long last = files.stream().mapToLong(WalFile::next).max().orElse(WalFile.NONE) - 1;
        if (last >= 0 && last < acknowledged) {
            throw UnreadableException.damaged("a write-ahead log that ends at sequence number " + last
                    + ", although sequence number " + acknowledged + " was acknowledged");
        }
        return Math.max(last, acknowledged);
    }

    /** @param next the first sequence number in the files after this one, or {@link WalFile#NONE} */
    private static void judge(WalFile file, long next, long acknowledged) throws IOException, UnreadableException {
        requireUnproven(file, file.proofOfDamage(acknowledged));
        boolean hasRecords = file.next() != WalFile.NONE;
        if (next != WalFile.NONE) {
            // An unreadable tail before a later file is valid only if it is padding, or if an earlier startup skipped
            // this incomplete write and reused its sequence number.
            requireUnproven(file, hasRecords && next > file.next() ? "later writes follow it" : "");
            return;
        }
        requireUnproven(file, hasRecords && acknowledged >= file.next() ? "it was acknowledged" : "");
        LOG.info("Removed padding or an unfinished write from the end of {}; the file now ends at byte {}", file.path(), file.end());
        file.cut();
    }

    private static void requireUnproven(WalFile file, String proof) throws UnreadableException {
        if (!proof.isEmpty()) {
            throw UnreadableException.damaged("a damaged record at byte " + file.end() + " of the write-ahead log "
                    + file.path().getFileName() + ". The record is not an unfinished write, because " + proof);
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
