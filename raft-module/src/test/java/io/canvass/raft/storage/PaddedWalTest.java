package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.LogPosition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Commit 0abdca9a appended zeros to the write-ahead log, which RocksDB then overwrote. These tests add them in the same way. A
 * copy of an open store stands for what a crash leaves behind.
 */
@Tag("gate")
class PaddedWalTest {
    private static final int ENTRY_BYTES = 4000;
    private static final int PADDING_BYTES = 256 << 10;
    private static final int SECTOR = 512;

    @TempDir
    Path parent;

    private final List<Entry> written = new ArrayList<>(List.of(Stores.bootstrapEntry()));
    private final SplittableRandom random = new SplittableRandom(1);
    private Path directory;
    private LogDatabase database;
    private BatchWriter writer;

    @BeforeEach
    void writeAPaddedLog() throws Exception {
        directory = parent.resolve("raft");
        Stores.open(directory).close();
        database = LogDatabase.open(directory.resolve(DataDirectory.DATABASE));
        writer = new BatchWriter(directory, database, LogScan.run(database, LogPosition.ZERO).shape(), StoredMeta.read(database));
        database.db().pauseBackgroundWork();
        pad();
        write(3, ENTRY_BYTES);
        assertThat(padding()).isPositive();
    }

    @AfterEach
    void close() throws Exception {
        if (writer != null) {
            database.db().continueBackgroundWork();
            writer.close();
            database.close();
        }
    }

    @Test
    void aPaddedLogOpens() throws Exception {
        assertOpensWith(crash(), written);
    }

    @Test
    void noPaddingIsAdded() throws Exception {
        write(PADDING_BYTES / ENTRY_BYTES + 5, ENTRY_BYTES);

        assertThat(padding()).isZero();
    }

    @Test
    void anUnwrittenSectorThatHadOneSetBitIsNotAFlippedBit() throws Exception {
        byte[] acknowledged = Files.readAllBytes(wal(directory).resolveSibling(AcknowledgedWrites.FILE));
        byte[] bitmap = new byte[2 * WalBlock.MAX_BYTES];
        bitmap[WalBlock.MAX_BYTES] = 4;
        writer.write(List.of(Stores.append(Stores.epoch(1), new Entry(written.size() + 1L, 1, EntryKind.COMMAND, 0, Bytes.wrap(bitmap)))));
        Path image = crash();
        byte[] torn = Files.readAllBytes(wal(image));
        Arrays.fill(torn, WalBlock.MAX_BYTES + SECTOR, torn.length, (byte) 0);
        Files.write(wal(image), torn);

        assertThatThrownBy(() -> Stores.open(image)).isInstanceOf(StorageException.class).hasMessageContaining("it was acknowledged");

        Files.write(wal(image).resolveSibling(AcknowledgedWrites.FILE), acknowledged);
        assertOpensWith(image, written);
    }

    @Test
    void aPaddedFileMayPrecedeAnotherIfItsRecordsAreWhole() throws Exception {
        Path older = wal(directory);
        int end = (int) WalFile.read(older).end();
        byte[] padded = Files.readAllBytes(older);
        try (FlushOptions options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            database.db().flush(options, List.of(database.meta(), database.log()));
        }
        pad();
        write(10, ENTRY_BYTES);
        assertThat(wal(directory)).isNotEqualTo(older);
        assertThat(padding()).isPositive();

        Path image = crash();
        Files.write(image.resolve(directory.relativize(older)), Arrays.copyOf(Arrays.copyOf(padded, end - SECTOR), padded.length));
        assertThatThrownBy(() -> Stores.open(image)).isInstanceOf(StorageException.class).hasMessageContaining("later writes follow it");

        Files.write(image.resolve(directory.relativize(older)), padded);

        assertOpensWith(image, written);
    }

    /** A power cut can keep any of the last write's sectors. Each bit stands for a lost one. */
    @ParameterizedTest
    @ValueSource(ints = {0b1, 0b100, 0b1111110000, 0b0101010101, 0b1111111111})
    void anUnfinishedWriteIsDroppedButTheSameHolesInAnAcknowledgedOneAreDamage(int lost) throws Exception {
        byte[] before = Files.readAllBytes(wal(directory));
        int first = (int) WalFile.read(wal(directory)).end() / SECTOR;
        byte[] acknowledged = Files.readAllBytes(wal(directory).resolveSibling(AcknowledgedWrites.FILE));
        write(1, ENTRY_BYTES);
        Path image = crash();
        byte[] torn = Files.readAllBytes(wal(image));
        BitSet.valueOf(new long[] {lost}).stream().map(sector -> (first + sector) * SECTOR).forEach(at -> System.arraycopy(before, at, torn, at, SECTOR));
        Files.write(wal(image), torn);

        assertThatThrownBy(() -> Stores.open(image)).isInstanceOf(StorageException.class).hasMessageContaining("it was acknowledged");

        Files.write(wal(image).resolveSibling(AcknowledgedWrites.FILE), acknowledged);
        assertOpensWith(image, written.subList(0, written.size() - 1));
    }

    @Test
    void zerosBeforeALaterWriteAreDamage() throws Exception {
        int from = (int) WalFile.read(wal(directory)).end();
        write(1, ENTRY_BYTES);
        int to = (int) WalFile.read(wal(directory)).end();
        write(1, ENTRY_BYTES);
        Path image = crash();
        byte[] bytes = Files.readAllBytes(wal(image));
        Arrays.fill(bytes, from, to, (byte) 0);
        Files.write(wal(image), bytes);
        Files.delete(wal(image).resolveSibling(AcknowledgedWrites.FILE));

        assertThatThrownBy(() -> Stores.open(image)).isInstanceOf(StorageException.class).hasMessageContaining("later writes follow it");
    }

    private void write(int entries, int bytes) {
        for (int i = 0; i < entries; i++) {
            byte[] data = new byte[bytes];
            random.nextBytes(data);
            written.add(new Entry(written.size() + 1L, 1, EntryKind.COMMAND, 0, Bytes.wrap(data)));
            writer.write(List.of(Stores.append(Stores.epoch(1), written.getLast())));
        }
    }

    private void pad() throws IOException {
        Files.write(wal(directory), new byte[PADDING_BYTES], StandardOpenOption.APPEND);
    }

    private long padding() throws IOException {
        return Files.size(wal(directory)) - WalFile.read(wal(directory)).end();
    }

    private static Path wal(Path store) throws IOException {
        return WriteAheadLog.paths(store.resolve(DataDirectory.DATABASE)).getLast();
    }

    private Path crash() throws IOException {
        Path image = parent.resolve("image");
        Path copy = Files.createDirectories(image.resolve(DataDirectory.DATABASE));
        try (Stream<Path> files = Files.list(directory.resolve(DataDirectory.DATABASE))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return image;
    }

    private static void assertOpensWith(Path image, List<Entry> entries) {
        try (RocksRaftStore store = Stores.open(image)) {
            assertThat(Stores.logOf(store, store.recovered(0).lastIndex())).isEqualTo(entries);
        }
    }
}
