package io.canvass.raft.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.canvass.raft.core.LogPosition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** A copy of an open store stands for what a crash leaves behind. */
class PaddedWalTest {
    private static final int ENTRY_BYTES = 4000;
    private static final int SECTOR = 512;

    @TempDir
    Path parent;

    private final List<Entry> written = new ArrayList<>(List.of(Stores.bootstrapEntry()));
    private final SplittableRandom random = new SplittableRandom(1);
    private Path directory;
    private LogDatabase database;
    private BatchWriter writer;

    @BeforeEach
    void writeUntilTheLogIsPadded() throws Exception {
        assumeTrue(Set.of("ext4", "xfs", "tmpfs").contains(Files.getFileStore(parent).type()), "needs ext4, XFS or tmpfs");
        directory = parent.resolve("raft");
        Stores.open(directory).close();
        database = LogDatabase.open(directory.resolve(DataDirectory.DATABASE));
        writer = new BatchWriter(directory, database, LogScan.run(database, LogPosition.ZERO).shape(), StoredMeta.read(database));
        database.db().pauseBackgroundWork();
        write(WalPadding.BYTES / ENTRY_BYTES + 1, ENTRY_BYTES);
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
    void fewSmallWritesChangeTheFilesSizeAndEachIsSynced() throws Exception {
        Set<Long> sizes = new HashSet<>();
        long syncs = database.walSyncs();
        for (int i = 0; i < 300; i++) {
            write(1, ENTRY_BYTES);
            sizes.add(Files.size(wal(directory)));
        }

        assertThat(sizes).hasSizeLessThan(12);
        assertThat(padding()).isLessThanOrEqualTo(WalPadding.BYTES);
        assertThat(database.walSyncs() - syncs).isEqualTo(300);
        assertOpensWith(crash(), written);
    }

    @Test
    void largeWritesGetNoPadding() throws Exception {
        write(20, 2 * WalPadding.MAX_MEAN_WRITE_BYTES);

        assertThat(padding()).isZero();
    }

    @Test
    void aPaddedFileMayPrecedeAnotherIfItsRecordsAreWhole() throws Exception {
        Path older = wal(directory);
        int end = (int) WalFile.read(older).end();
        byte[] padded = Files.readAllBytes(older);
        try (FlushOptions options = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            database.db().flush(options, List.of(database.meta(), database.log()));
        }
        write(100, ENTRY_BYTES);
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
