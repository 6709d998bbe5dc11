package io.canvass.raft.storage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.canvass.raft.core.Entry;
import io.canvass.raft.core.LogBase;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;

/** Reads ranges of the log, from any thread. */
final class LogReader {
    private final Path directory;
    private final LogDatabase database;

    /** The last compacted index. It is updated shortly after the entries are deleted. */
    private volatile long dropped;

    LogReader(Path directory, LogDatabase database, long dropped) {
        this.directory = directory;
        this.database = database;
        this.dropped = dropped;
    }

    /** Records that all entries up to {@code index} are compacted. */
    void dropped(long index) {
        dropped = index;
    }

    List<Entry> read(long from, long to, int maxBytes) {
        if (from < 1 || to < from || maxBytes < 1) {
            throw new IllegalArgumentException(
                    "Invalid request to read log entries " + from + " to " + to + " with a limit of " + maxBytes + " bytes");
        }
        if (from <= dropped) {
            return List.of();
        }
        try {
            return readStored(from, to, maxBytes);
        } catch (UnreadableException e) {
            throw new DamagedLogException("Cannot read log entries " + from + " to " + to + " in " + directory + "."
                    + " Found: " + e.what() + ". " + e.whatToDo(), e);
        } catch (RocksDBException e) {
            if (DirectoryErrors.codeOf(e) == Status.Code.Corruption) {
                throw new DamagedLogException("Cannot read log entries " + from + " to " + to + " in " + directory
                        + ". Found: damage (" + e.getMessage() + "). " + UnreadableException.REPLACE, e);
            }
            throw new StorageException("Cannot read log entries " + from + " to " + to + " in " + directory + ": "
                    + e.getMessage() + ". Check the disk, then restart this node to verify its whole log.", e);
        }
    }

    private List<Entry> readStored(long from, long to, int maxBytes) throws RocksDBException, UnreadableException {
        List<Entry> range = new ArrayList<>();
        // An iterator reads a consistent snapshot, so a concurrent truncation cannot mix old and new entries.
        try (RocksIterator entries = database.db().newIterator(database.log())) {
            long bytes = 0;
            long next = from;
            for (entries.seek(EntryCodec.key(from)); entries.isValid() && next <= to; entries.next()) {
                long index = EntryCodec.index(entries.key());
                if (index != next && wasDropped(from)) {
                    return List.of();
                }
                requireIndex(next, index);
                byte[] value = entries.value();
                Entry entry = EntryCodec.decode(next, value, value.length);
                bytes += entry.sizeBytes();
                if (bytes > maxBytes && !range.isEmpty()) {
                    return range;
                }
                range.add(entry);
                next++;
            }
            entries.status();
            if (next > to) {
                return range;
            }
            if (wasDropped(from)) {
                return List.of();
            }
            throw new StorageException("Log entry " + next + " cannot be read from " + directory + ": the log ends"
                    + " before that entry. If the log was truncated during the read, read again up to its new end.");
        }
    }

    /**
     * Whether the entry is missing because of a concurrent compaction. The log base is written in the same batch as the
     * deletion, so the new base is always visible once the entry is missing.
     */
    private boolean wasDropped(long index) throws RocksDBException, UnreadableException {
        byte[] stored = database.db().get(database.meta(), MetaKey.LOG_BASE.bytes());
        LogBase base = stored == null ? null : MetaCodec.base(MetaKey.LOG_BASE, stored);
        return base != null && index <= base.position().index();
    }

    private static void requireIndex(long expected, long found) throws UnreadableException {
        if (found != expected) {
            throw UnreadableException.damaged("log entry " + found + " where " + expected + " was expected");
        }
    }
}
