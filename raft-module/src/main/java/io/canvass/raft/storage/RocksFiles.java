package io.canvass.raft.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The format of a RocksDB directory's tables, and checks of it that report what RocksDB's own calls omit. */
public final class RocksFiles {
    /** Raising this ends the rollback to each release whose RocksDB cannot read the new format. */
    private static final int TABLE_FORMAT_VERSION = 7;

    private RocksFiles() {}

    /** Returns new table options with the format that every release can read, whatever RocksDB's default is. */
    public static BlockBasedTableConfig tableFormat() {
        return new BlockBasedTableConfig().setFormatVersion(TABLE_FORMAT_VERSION);
    }

    /**
     * Returns the names of the column families.
     *
     * @throws RocksDBException with the cause, if the manifest is missing, corrupt or cannot be read
     */
    public static List<String> columnFamilies(Path database) throws RocksDBException {
        try (Options options = new Options()) {
            List<byte[]> names = RocksDB.listColumnFamilies(options, database.toString());
            if (names.isEmpty()) {
                // Every database has a column family. The listing drops its error, but opening reports it.
                RocksDB.openReadOnly(options, database.toString()).close();
                throw failure(Status.Code.IOError, "The list of database files in " + database + " could not be read");
            }
            return names.stream().map(name -> new String(name, StandardCharsets.UTF_8)).toList();
        }
    }

    /**
     * With a limit on open files, RocksDB may notice a missing SST file only when it reads from it.
     *
     * @throws RocksDBException with the status {@code Corruption}, if the manifest lists a file that does not exist
     */
    public static void requireTables(RocksDB readOnly) throws RocksDBException {
        for (LiveFileMetaData table : readOnly.getLiveFilesMetaData()) {
            Path file = Path.of(table.path(), table.fileName());
            if (Files.notExists(file)) {
                throw failure(Status.Code.Corruption, "The database file " + file + " is missing");
            }
        }
    }

    /** Whether the error is about a file that does not exist. The Java API has no status code for this, so use it only to choose advice. */
    public static boolean isMissingFile(RocksDBException e) {
        return String.valueOf(e.getMessage()).contains("No such file");
    }

    private static RocksDBException failure(Status.Code code, String message) {
        return new RocksDBException(message, new Status(code, Status.SubCode.None, message));
    }
}
