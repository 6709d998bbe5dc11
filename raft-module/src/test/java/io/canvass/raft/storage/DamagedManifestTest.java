package io.canvass.raft.storage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.raft.core.HardState;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Corruption in RocksDB's manifest, which uses the write-ahead log format. */
@Tag("gate")
class DamagedManifestTest {
    @TempDir
    Path parent;

    private Path database;
    private Path manifest;
    private byte[] written;

    @BeforeEach
    void openTwice() throws Exception {
        Path directory = parent.resolve("raft");
        database = directory.resolve(DataDirectory.DATABASE);
        for (long index = 2; index <= 3; index++) {
            try (RocksRaftStore store = Stores.open(directory)) {
                store.write(List.of(Stores.append(Stores.epoch(1), Stores.command(index, 1, 700))));
            }
        }
        manifest = database.resolve(Files.readString(database.resolve("CURRENT")).strip());
        written = Files.readAllBytes(manifest);
    }

    private void flip(int bit) throws Exception {
        byte[] changed = written.clone();
        changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        Files.write(manifest, changed);
    }

    @Test
    void aChangedBitIsFoundWhereverItIs() throws Exception {
        for (int bit = 0; bit < written.length * Byte.SIZE; bit++) {
            flip(bit);
            assertThat(RocksManifest.damageIn(database)).as("bit %d", bit).isPresent();
        }
    }

    /** Without this check, RocksDB would loop forever on such a manifest. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void changedRecordTypeIsRefusedAtStartup() throws Exception {
        flip(6 * Byte.SIZE + 2);
        assertThatThrownBy(() -> Stores.open(parent.resolve("raft")))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("RocksDB's list of database files", "Keep this directory as it is");
    }

    @Test
    void anUnfinishedLastRecordIsNotDamage() throws Exception {
        for (int length = lastRecord(); length <= written.length; length++) {
            Files.write(manifest, Arrays.copyOf(written, length));
            assertThat(RocksManifest.damageIn(database)).as("cut to %d bytes", length).isEmpty();
        }
    }

    /** After a power cut, a file can have its new size without its new content. */
    @Test
    void zerosAtTheEndAreNotDamage() throws Exception {
        for (int zeros : new int[] {3, WalBlock.HEADER_BYTES, 4096, 2 * WalBlock.MAX_BYTES}) {
            Files.write(manifest, Arrays.copyOf(written, written.length + zeros));
            assertThat(RocksManifest.damageIn(database)).as("%d zeros", zeros).isEmpty();
        }
        try (RocksRaftStore store = Stores.open(parent.resolve("raft"))) {
            assertThat(store.read(3, 3, Stores.NO_LIMIT)).hasSize(1);
        }
    }

    @Test
    void overwrittenBytesBeforeValidRecordsAreDamage() throws Exception {
        byte[] changed = written.clone();
        Arrays.fill(changed, lastRecord() - 5, lastRecord(), (byte) 0x5A);
        Files.write(manifest, changed);
        assertThat(RocksManifest.damageIn(database)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6, 7, 8})
    void anAppendThatEndsInZerosIsDropped(int bytesOnDisk) throws Exception {
        byte[] begun = Arrays.copyOfRange(written, lastRecord(), lastRecord() + bytesOnDisk);
        Files.write(manifest, Arrays.copyOf(begun, written.length - lastRecord()), StandardOpenOption.APPEND);
        assertOpensWithAllEntries();
    }

    @Test
    void anAppendWithoutItsFirstSectorIsDropped() throws Exception {
        Files.write(manifest, new byte[512 - written.length % 512], StandardOpenOption.APPEND);
        Files.write(manifest, Arrays.copyOfRange(written, lastRecord() - 5, written.length), StandardOpenOption.APPEND);
        assertOpensWithAllEntries();
    }

    /** The vote is only in an SST file, and nothing in the later writes shows that it is missing. */
    @Test
    void aLostEndNeverLosesAVote() throws Exception {
        HardState vote = new HardState(5, ReplicaKey.ofNode("b"), ReplicaKey.NONE);
        // In an older store, a compaction would delete files, and RocksDB would notice their absence.
        Path fresh = parent.resolve("fresh");
        database = fresh.resolve(DataDirectory.DATABASE);
        try (RocksRaftStore store = Stores.open(fresh)) {
            store.write(List.of(Stores.append(vote)));
        }
        Stores.open(fresh).close();
        String name = Files.readString(database.resolve("CURRENT")).strip();
        byte[] whole = Files.readAllBytes(database.resolve(name));
        WalBlock records = new WalBlock(whole);
        for (int at = 0; at < whole.length; at = records.end(at)) {
            assertRefusedOrKeeps(vote, name, Arrays.copyOf(whole, at));
            assertRefusedOrKeeps(vote, name, Arrays.copyOf(Arrays.copyOf(whole, at + 8), whole.length));
        }
    }

    private void assertRefusedOrKeeps(HardState vote, String name, byte[] damaged) throws Exception {
        Path image = Files.createTempDirectory(parent, "image");
        Path copy = Files.createDirectory(image.resolve(DataDirectory.DATABASE));
        try (Stream<Path> files = Files.list(database)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        Files.write(copy.resolve(name), damaged);
        try {
            assertThat(OfflineRaftStore.look(image).hardState()).isEqualTo(vote);
        } catch (StorageException refused) {
            assertThat(refused).hasMessageContaining("Keep this directory as it is");
            assertThat(copy.resolve(name)).hasBinaryContent(damaged);
            assertThat(copy.toFile().list()).contains(database.toFile().list((_, file) -> file.endsWith(".sst")));
        }
    }

    private void assertOpensWithAllEntries() {
        try (RocksRaftStore store = Stores.open(parent.resolve("raft"))) {
            assertThat(store.read(2, 3, Stores.NO_LIMIT)).containsExactly(Stores.command(2, 1, 700), Stores.command(3, 1, 700));
        }
    }

    private int lastRecord() {
        ByteBuffer bytes = ByteBuffer.wrap(written).order(ByteOrder.LITTLE_ENDIAN);
        int last = 0;
        for (int at = 0; at < written.length; at += WalBlock.HEADER_BYTES + bytes.getShort(at + 4)) {
            last = at;
        }
        return last;
    }
}
