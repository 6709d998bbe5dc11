package io.canvass.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileMetaData;

/**
 * The SST files of a column family at one moment, and the choice of files to compact. Level 0 is ordered from the
 * newest file to the oldest, and the other levels by key. Immutable.
 */
final class Levels {
    /** More than the files that trigger RocksDB's own compaction of level 0. */
    static final int MANY_FLUSHED_FILES = 16;

    private static final int MIN_MERGED_FILES = 4;
    /** RocksDB holds its mutex for a time that is quadratic in this number. */
    private static final int MAX_MERGED_FILES = 1000;
    /** Other work on the files waits meanwhile. */
    private static final int MAX_PURGED_FILES = 4;
    private static final int MAX_PARTS = 64;
    private static final long UNSPLIT_BYTES = 1L << 40;

    private final List<List<SstFileMetaData>> levels;

    /** Files to compact, the level of the output, and the size at which the output is split. */
    record Pick(List<SstFileMetaData> files, int level, long fileBytes) {}

    Levels(RocksDB rocks, ColumnFamilyHandle family) {
        levels = rocks.getColumnFamilyMetaData(family).levels().stream().map(LevelMetaData::files).toList();
    }

    List<SstFileMetaData> at(int level) {
        return levels.get(level);
    }

    List<SstFileMetaData> all() {
        return levels.stream().flatMap(List::stream).toList();
    }

    static long bytes(List<SstFileMetaData> files) {
        return files.stream().mapToLong(SstFileMetaData::size).sum();
    }

    /**
     * Finds adjacent files that together have at most {@code maxBytes}.
     *
     * @param maxOverlapBytes how much more of the next level the merged file may cover than its first part did. RocksDB
     *     splits files on purpose to keep their later compactions small
     */
    Optional<Pick> smallFiles(long maxBytes, long maxOverlapBytes) {
        for (int level = 0; level < levels.size(); level++) {
            int least = level == 0 ? MANY_FLUSHED_FILES : MIN_MERGED_FILES;
            for (int from = 0; from + least <= at(level).size(); ) {
                int to = endOfRun(level, from, maxBytes, maxOverlapBytes);
                if (to - from >= least) {
                    return Optional.of(new Pick(at(level).subList(from, to), level, UNSPLIT_BYTES));
                }
                from = Math.max(to, from + 1);
            }
        }
        return Optional.empty();
    }

    private int endOfRun(int level, int from, long maxBytes, long maxOverlapBytes) {
        List<SstFileMetaData> files = at(level);
        SstFileMetaData first = files.get(from);
        long bytes = 0;
        int to = from;
        for (; to < files.size() && to - from < MAX_MERGED_FILES; to++) {
            SstFileMetaData last = files.get(to);
            bytes += last.size();
            if (last.beingCompacted() || bytes > maxBytes
                    || (level > 0 && overlap(level, first, last) - overlap(level, first, first) > maxOverlapBytes)) {
                break;
            }
        }
        return to;
    }

    /**
     * Finds a few files of the last level that hold deletions. Those hide nothing below, so only a view had kept them.
     *
     * @param oldestView the sequence number of the oldest open view. A file with newer rows is left for later
     */
    List<Pick> withOldDeletions(long oldestView, long budgetBytes, long fileBytes) {
        return levels.getLast().stream()
                .filter(file -> file.numDeletions() > 0 && file.largestSeqno() <= oldestView)
                .filter(file -> file.size() <= budgetBytes && !file.beingCompacted())
                .limit(MAX_PURGED_FILES)
                .map(file -> new Pick(List.of(file), levels.size() - 1, fileBytes))
                .toList();
    }

    /**
     * Finds the next step that empties level 0 within the budget. RocksDB compacts that level only as a whole. Here its
     * oldest file is split into level 1, which only huge stores use otherwise, and each piece then moves on by itself.
     */
    Optional<Pick> stepOutOfLevel0(long budgetBytes, long fileBytes) {
        for (SstFileMetaData piece : at(1)) {
            if (piece.size() + overlap(1, piece, piece) <= budgetBytes) {
                return Optional.of(new Pick(List.of(piece), below(1), fileBytes));
            }
        }
        return at(0).isEmpty() || at(0).getLast().size() + bytes(at(1)) > budgetBytes
                ? Optional.empty()
                : Optional.of(new Pick(List.of(at(0).getLast()), 1, fileBytes));
    }

    /**
     * Splits each file that overlaps too much of the next level, because RocksDB compacts only whole files.
     *
     * @param maxCoveredBytes a file stays whole if it overlaps a larger one. It may delete all of that one, whereas
     *     each of its parts would copy the rest
     */
    List<Pick> splitsOfWideFiles(long budgetBytes, long maxCoveredBytes) {
        List<Pick> splits = new ArrayList<>();
        for (int level = 1; level < levels.size() - 1; level++) {
            for (SstFileMetaData file : at(level)) {
                long needed = file.size() + overlap(level, file, file);
                if (needed > budgetBytes && file.size() <= budgetBytes
                        && overlapped(level, file, file).stream().allMatch(each -> each.size() <= maxCoveredBytes)) {
                    long parts = Math.min(MAX_PARTS, 4 * needed / budgetBytes);
                    splits.add(new Pick(List.of(file), level, Math.max(1, file.size() / parts)));
                }
            }
        }
        return splits;
    }

    /** The next level that has files, or else the last one. */
    private int below(int level) {
        int next = level + 1;
        while (next < levels.size() - 1 && at(next).isEmpty()) {
            next++;
        }
        return next;
    }

    private long overlap(int level, SstFileMetaData first, SstFileMetaData last) {
        return bytes(overlapped(level, first, last));
    }

    /** The files in the next level that overlap the keys from one file to another. */
    private List<SstFileMetaData> overlapped(int level, SstFileMetaData first, SstFileMetaData last) {
        return level == levels.size() - 1 ? List.of() : at(below(level)).stream()
                .filter(file -> Arrays.compareUnsigned(file.largestKey(), first.smallestKey()) >= 0
                        && Arrays.compareUnsigned(file.smallestKey(), last.largestKey()) <= 0)
                .toList();
    }
}
