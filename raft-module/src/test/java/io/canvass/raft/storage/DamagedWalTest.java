package io.canvass.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

import io.canvass.raft.core.HardState;
import io.canvass.raft.core.LogPosition;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Damage at the end of the current write-ahead log. A record's checksum does not cover its length, so a flipped bit in
 * the length looks like a write torn by a crash.
 */
@Tag("gate")
class DamagedWalTest {
    private static final long LAST = 60;
    private static final HardState VOTE = new HardState(5, ReplicaKey.ofNode("b"), ReplicaKey.NONE);
    private static final int HEADER_BITS = WalBlock.HEADER_BYTES * Byte.SIZE;

    @TempDir
    Path parent;

    private Path database;
    private Path log;
    private byte[] written;
    /** Where each record begins. */
    private List<Integer> records;
    /** The content of the acknowledgement file during the last write. */
    private byte[] notedBefore;

    @BeforeEach
    void writeALog() throws Exception {
        Path directory = parent.resolve("raft");
        database = directory.resolve(DataDirectory.DATABASE);
        try (RocksRaftStore store = Stores.open(directory)) {
            for (long index = 2; index <= LAST; index++) {
                // Every tenth write spans several blocks.
                store.write(List.of(Stores.append(Stores.epoch(1), Stores.command(index, 1, index % 10 == 0 ? 40_000 : 700))));
            }
            notedBefore = Files.readAllBytes(database.resolve(AcknowledgedWrites.FILE));
            store.write(List.of(Stores.append(VOTE)));
        }
        try (Stream<Path> files = Files.list(database)) {
            log = files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
        }
        written = Files.readAllBytes(log);
        records = beginnings(written);
        assertThat(records).hasSizeGreaterThan((int) LAST);
    }

    private static List<Integer> beginnings(byte[] log) {
        List<Integer> all = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.wrap(log).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < log.length; ) {
            int left = WalBlock.MAX_BYTES - at % WalBlock.MAX_BYTES;
            if (left < WalBlock.HEADER_BYTES) {
                at += left;
                continue;
            }
            if (log[at + 6] <= 2) {
                all.add(at);
            }
            at += WalBlock.HEADER_BYTES + Short.toUnsignedInt(bytes.getShort(at + 4));
        }
        return all;
    }

    private interface Change {
        void to(byte[] log);
    }

    private void change(Change change) {
        try {
            byte[] changed = written.clone();
            change.to(changed);
            Files.write(log, changed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void flip(long bit) {
        change(bytes -> bytes[(int) (bit / Byte.SIZE)] ^= (byte) (1 << (bit % Byte.SIZE)));
    }

    /** Simulates a power cut, or an earlier release without the acknowledgement file. */
    private void forgetWhatWasAcknowledged() throws IOException {
        Files.delete(database.resolve(AcknowledgedWrites.FILE));
    }

    private void assertEachBitIsFound(int record) {
        for (int bit = 0; bit < HEADER_BITS; bit++) {
            flip((long) record * Byte.SIZE + bit);
            assertThatThrownBy(() -> WriteAheadLog.check(database))
                    .as("bit %d of the header at %d of %d", bit, record, written.length)
                    .isInstanceOf(UnreadableException.class)
                    .hasMessageContaining("is not an unfinished write");
        }
    }

    @Test
    void aChangedBitInAnyHeaderIsFound() throws Exception {
        forgetWhatWasAcknowledged();
        // Record 40 spans two blocks, and the last record is the vote.
        for (int record : List.of(0, 1, 20, 40, records.size() - 2, records.size() - 1)) {
            assertEachBitIsFound(records.get(record));
        }
    }

    @Test
    void aChangedBitInAnyContentIsFound() throws Exception {
        forgetWhatWasAcknowledged();
        Random random = new Random(7);
        for (int i = 0; i < 100; i++) {
            long bit = random.nextLong((long) written.length * Byte.SIZE);
            flip(bit);
            try {
                WriteAheadLog.check(database);
                assertThat(bit / Byte.SIZE % WalBlock.MAX_BYTES).as("only the unused end of a block").isGreaterThan(WalBlock.MAX_BYTES - 7);
            } catch (UnreadableException e) {
                assertThat(e.what()).contains("is not an unfinished write");
            }
        }
    }

    @Test
    void aVoteInTheLastRecordIsNotForgotten() throws Exception {
        flip((records.getLast() + 5L) * Byte.SIZE);
        assertThatThrownBy(() -> Stores.open(parent.resolve("raft")))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("write-ahead log", "one bit of it was changed", "Keep this directory as it is", "joins as a new replica");
        assertThat(Files.readAllBytes(log)).as("a refused log stays as it was").hasSize(written.length);
    }

    @Test
    void anInterruptedRecoveryLeavesNoReplicaThatStartsWithoutItsVote() throws Exception {
        forgetWhatWasAcknowledged();
        flip((records.getLast() + 5L) * Byte.SIZE);
        LogDatabase.open(database, WriteAheadLog.DamagedEnd.DROP).close();

        assertThatThrownBy(() -> Stores.open(parent.resolve("raft"))).hasMessageContaining("--drop-damaged-end");

        UUID cluster = new UUID(8, 8);
        OfflineRaftStore.dropDamagedEnd(parent.resolve("raft"), cluster, LogPosition.ZERO);
        assertThat(OfflineRaftStore.look(parent.resolve("raft")).identity().clusterId()).isEqualTo(cluster);
    }

    @Test
    void largerDamageIsFoundByTheWritesThatFollow() throws Exception {
        forgetWhatWasAcknowledged();
        for (int record : List.of(records.getFirst(), records.get(1), records.get(30), records.get(records.size() - 2))) {
            change(bytes -> Arrays.fill(bytes, record, record + 30, (byte) 0x5A));
            assertThatThrownBy(() -> WriteAheadLog.check(database)).hasMessageContaining("later writes follow it");
        }
    }

    @Test
    void lossOfTheLastAcknowledgedWriteIsDetected() throws Exception {
        int last = records.getLast();
        change(bytes -> Arrays.fill(bytes, last, bytes.length, (byte) 0));
        assertThatThrownBy(() -> WriteAheadLog.check(database)).hasMessageContaining("it was acknowledged");
        Files.write(log, Arrays.copyOf(written, last));
        assertThatThrownBy(() -> WriteAheadLog.check(database)).hasMessageContaining("was acknowledged");
        Files.write(log, new byte[0]);
        assertThatThrownBy(() -> Stores.open(parent.resolve("raft"))).hasMessageContaining("was acknowledged");
    }

    @Test
    void unfinishedLastWriteIsRemovedWhateverItsContent() throws Exception {
        Files.write(database.resolve(AcknowledgedWrites.FILE), notedBefore);
        int last = records.getLast();
        for (int from = last; from < written.length; from++) {
            int begin = from;
            Files.write(log, Arrays.copyOf(written, begin));
            assertCutAfter(last);
            change(bytes -> Arrays.fill(bytes, begin, bytes.length, (byte) 0));
            // If the last bytes were already zero, the file has not changed.
            if (!Arrays.equals(Files.readAllBytes(log), written)) {
                assertCutAfter(last);
            }
            change(bytes -> System.arraycopy(written, records.get(3), bytes, begin, bytes.length - begin));
            assertCutAfter(last);
        }
        assertThatCode(() -> Stores.open(parent.resolve("raft")).close()).doesNotThrowAnyException();
    }

    /** The pages of a write reach the disk in any order. */
    @Test
    void anUnfinishedLargeWriteMayHaveAHole() throws Exception {
        int vote = records.getLast();
        int large = records.get(records.size() - 2);
        assertThat(vote - large).isGreaterThan(WalBlock.MAX_BYTES);
        byte[] withoutVote = Arrays.copyOf(written, vote);
        Files.write(database.resolve(AcknowledgedWrites.FILE), new byte[0]);
        for (int page = large / 4096 * 4096 + 4096; page + 4096 < vote; page += 4096) {
            byte[] torn = withoutVote.clone();
            Arrays.fill(torn, page, page + 4096, (byte) 0);
            Files.write(log, torn);
            assertCutAfter(large);
        }
    }

    private void assertCutAfter(int end) throws Exception {
        WriteAheadLog.check(database);
        assertThat(log).hasSize(end);
    }
}
