package io.canvass.kv.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.canvass.kv.store.model.DamagedStateException;
import io.canvass.kv.store.model.StoreException;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies every block checksum in the store's SST files, to find corruption in data that is rarely read. It takes no
 * store lock and runs concurrently with reads and writes.
 */
final class Scrub {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    private static final long LOOK_AGAIN_MILLIS = 100;

    private final long bytesPerSecond;
    private final BooleanSupplier stopped;

    /** An SST file and its size. */
    record Table(Path path, long bytes) {}

    /**
     * @param bytesPerSecond the read rate limit, averaged over each file; positive
     * @param stopped polled before each file, and at least ten times per second while waiting
     */
    Scrub(long bytesPerSecond, BooleanSupplier stopped) {
        this.bytesPerSecond = bytesPerSecond;
        this.stopped = stopped;
    }

    /**
     * Verifies the files, skipping any that RocksDB has deleted meanwhile.
     *
     * @return the number of files verified
     * @throws DamagedStateException at the first corrupt file
     * @throws StoreException if a file cannot be read
     */
    int run(List<Table> tables) throws InterruptedException {
        int verified = 0;
        for (Table table : tables) {
            if (stopped.getAsBoolean()) {
                return verified;
            }
            verified += verify(table) ? 1 : 0;
            pace(table.bytes());
        }
        LOG.info("Verified the checksums of {} SST files in the state store", verified);
        return verified;
    }

    /** Verifies one SST file or those in an unchanging directory, without a rate limit. */
    static void verifyAll(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                if (file.toString().endsWith(StateDirectories.TABLE_SUFFIX)) {
                    verify(new Table(file, 0));
                }
            }
        } catch (IOException e) {
            throw new StoreException("The copy of the state in " + directory + " could not be verified: " + e, e);
        }
    }

    private static boolean verify(Table table) {
        // verifyChecksum skips the partitions of a filter. A reader that knows the filter verifies them when it opens.
        try (Options options = new Options();
                BloomFilter filter = new BloomFilter();
                SstFileReader reader = new SstFileReader(
                        options.setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter)))) {
            reader.open(table.path().toString());
            reader.verifyChecksum();
            return true;
        } catch (RocksDBException e) {
            if (Files.notExists(table.path())) {
                return false;
            }
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption) {
                throw new DamagedStateException(
                        "The state's file " + table.path() + " is damaged: " + e.getMessage() + ".", e);
            }
            throw new StoreException("The state's file " + table.path() + " could not be verified: " + e.getMessage(), e);
        }
    }

    private void pace(long bytes) throws InterruptedException {
        long left = TimeUnit.SECONDS.toMillis(bytes) / bytesPerSecond;
        while (left > 0 && !stopped.getAsBoolean()) {
            long step = Math.min(left, LOOK_AGAIN_MILLIS);
            TimeUnit.MILLISECONDS.sleep(step);
            left -= step;
        }
    }
}
