package io.canvass.raft.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * An SST file that a database uses.
 *
 * @param number larger in each later file of the database
 * @param format RocksDB's format version, as the file records it
 */
public record TableFile(long number, String family, Writer writer, long format) {
    /** What has written a file. */
    public enum Writer {
        FLUSH,
        COMPACTION,
        EITHER
    }

    /** Changes nothing but RocksDB's info log. It can fail while another process writes to the database. */
    public static List<TableFile> allOf(Path database) throws RocksDBException {
        RocksLibrary.load();
        try (DBOptions options = new DBOptions(); ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            List<ColumnFamilyDescriptor> families = RocksFiles.columnFamilies(database).stream()
                    .map(name -> new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), family))
                    .toList();
            try (RocksDB rocks = RocksDB.openReadOnly(options, database.toString(), families, new ArrayList<>())) {
                List<TableFile> tables = new ArrayList<>();
                for (LiveFileMetaData file : rocks.getLiveFilesMetaData()) {
                    tables.add(read(file));
                }
                return tables;
            }
        }
    }

    private static TableFile read(LiveFileMetaData file) throws RocksDBException {
        // Only a compaction resets sequence numbers.
        Writer writer = file.smallestSeqno() == 0 ? Writer.COMPACTION
                : file.level() == 0 ? Writer.FLUSH : Writer.EITHER;
        try (Options options = new Options(); SstFileReader reader = new SstFileReader(options)) {
            reader.open(Path.of(file.path(), file.fileName()).toString());
            return new TableFile(Long.parseLong(file.fileName().replaceAll("\\D", "")),
                    new String(file.columnFamilyName(), StandardCharsets.UTF_8), writer,
                    reader.getTableProperties().getFormatVersion());
        }
    }
}
