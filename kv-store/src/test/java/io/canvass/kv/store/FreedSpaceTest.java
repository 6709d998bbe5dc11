package io.canvass.kv.store;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.canvass.kv.store.model.DiskReserve;
import io.canvass.kv.store.model.StoreLimits;
import io.canvass.kv.store.model.StoreState;
import io.canvass.proto.kv.v1.Command;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.Host;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The store on a disk of simulated size. Its large values do not compress, and each flush spans all their keys. */
@Timeout(180)
@Tag("full")
class FreedSpaceTest {
    private static final long MIB = 1 << 20;
    private static final int VALUE_BYTES = 64 << 10;
    private static final int VALUES_PER_FLUSH = 64;
    /** 40 MiB, in too few flushes for RocksDB to compact them. */
    private static final int VALUES = 10 * VALUES_PER_FLUSH;

    @TempDir
    Path directory;

    private final AtomicLong diskBytes = new AtomicLong(1L << 40);
    private final AtomicLong leastFreeBytes = new AtomicLong(Long.MAX_VALUE);
    /** Runs before each measurement of the disk. */
    private volatile Runnable otherWrites = () -> {};
    private KvStore store;

    @BeforeEach
    void open() {
        store = KvStore.open(Host.SYSTEM, directory, StoreLimits.DEFAULT, StateDirectories.Trace.NONE,
                new StateSpace(this::freeBytes));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aFewLargeValuesAmongManySmallOnesFreeTheirSpace() {
        writeSmallKeys();
        writeValues();
        deleteAndCompact(_ -> true);
        awaitFilesBelow(2 * MIB);
    }

    @Test
    void overwrittenValuesFreeTheirSpace() {
        writeSmallKeys();
        writeValues();
        TestLog.applyAll(store, IntStream.range(0, VALUES).mapToObj(i -> TestLog.put(key(i), "small")).toList());
        TestLog.apply(store, TestLog.compact(store.revision()));
        awaitFilesBelow(2 * MIB);
    }

    @Test
    void historyThatWasDeletedBeforeARestartFreesItsSpace() throws RocksDBException {
        writeSmallKeys();
        writeValues();
        TestLog.applyAll(store, deletes(_ -> true));
        long revision = store.revision();
        store.close();
        try (RocksDbOptions options = new RocksDbOptions(StoreLimits.DEFAULT);
                Database database = Database.open(directory.resolve("state-1"), options)) {
            assertThat(Reclaimer.step(database, new StoreState(0, 0, revision, revision, 0, 0), List.of())).isFalse();
            database.flush();
        }
        assertThat(fileBytes()).isGreaterThan(40 * MIB);
        open();
        awaitFilesBelow(2 * MIB);
    }

    @Test
    void aSmallDeletionFreesItsSpaceOnceTheDiskIsLow() {
        writeValues();
        deleteAndCompact(i -> i % 10 == 0);
        store.space().keepFree(() -> new DiskReserve(diskBytes.get(), Long.MAX_VALUE));
        awaitFilesBelow(37 * MIB);
    }

    @Test
    void aForcedRewriteReturnsWhenTheSpaceIsFree() {
        writeValues();
        deleteAndCompact(i -> i % 10 == 0);
        store.rewriteFiles().join();
        assertThat(fileBytes()).isLessThan(37 * MIB);
        assertValues(i -> i % 10 != 0);
    }

    @Test
    void liveDataThatExceedsTheFreeSpaceIsRewrittenInSlices() {
        writeValues();
        leaveFree(20 * MIB);
        deleteAndCompact(i -> i % 3 == 0);
        awaitFilesBelow(28 * MIB);
        assertThat(leastFreeBytes.get()).isGreaterThan(StateSpace.MARGIN_BYTES);
        assertValues(i -> i % 3 != 0);
    }

    @Test
    void flushesThatPiledUpBehindACopyAreRewrittenInOneStep(@TempDir Path copy) {
        diskBytes.set(120 * MIB);
        close();
        open();
        writeFlush(0, 1);
        store.checkpoint(copy);
        otherWrites = () -> leaveFree(30 * MIB);
        for (int i = 0; i < 12; i++) {
            writeFlush(0, 1);
        }
        deleteAndCompact(_ -> false);
        store.flush();
        long before = newestFileNumber();
        files(copy).forEach(file -> assertThat(file.delete()).isTrue());

        awaitFilesBelow(5 * MIB);
        // One step for each flush takes about 300, and a single step about 50.
        assertThat(newestFileNumber() - before).as("files written").isLessThan(150);
        assertValues(i -> i < VALUES_PER_FLUSH);
    }

    private long newestFileNumber() {
        return files(directory.resolve("state-1")).stream()
                .map(File::getName)
                .filter(name -> name.endsWith(".sst"))
                .mapToLong(name -> Long.parseLong(name.replace(".sst", "")))
                .max()
                .orElseThrow();
    }

    @Test
    void deletedFilesThatExceedTheFreeSpaceAreDropped() {
        writeValues();
        store.rewriteFiles().join();
        leaveFree(8 * MIB);
        deleteAndCompact(i -> i > 0);
        awaitFilesBelow(MIB);
        assertValues(i -> i == 0);
    }

    @Test
    void aRewriteWithoutSpaceLeavesTheStoreUsableAndIsRepeated() {
        writeValues();
        store.rewriteFiles().join();
        leaveFree(MIB);
        deleteAndCompact(i -> i % 2 == 0);
        assertThatThrownBy(store.rewriteFiles()::join).hasMessageContainingAll("no space", "grow it");
        awaitFreedRevision();
        TestLog.apply(store, TestLog.delete(key(1)));
        assertValues(i -> i % 2 != 0 && i != 1);
        leaveFree(100 * MIB);
        awaitFilesBelow(21 * MIB);
    }

    /** The file exceeds the budget of a third of the spare space, so only the free space limits its rewrite. */
    @Test
    void writesThatLeaveEnoughSpaceDoNotCancelARewrite() {
        writeValues();
        store.rewriteFiles().join();
        long before = fileBytes();
        leaveFree(150 * MIB);
        otherWrites = () -> {
            if (fileBytes() > before + MIB) {
                diskBytes.set(before + 70 * MIB);
            }
        };
        store.rewriteFiles().join();
        assertValues(_ -> true);
    }

    @Test
    void writesAreFillingADiskOnlyIfItIsLowAndTheyExceedItsFreeSpace() {
        BooleanSupplier filling = store.space().watchWrites();
        writeFlush(0, 1);
        leaveFree(5 * MIB);
        assertThat(filling.getAsBoolean()).as("after 4 MiB").isFalse();
        leaveFree(3 * MIB);
        assertThat(filling.getAsBoolean()).isTrue();
        assertThat(store.space().watchWrites().getAsBoolean()).as("without writes").isFalse();
        store.space().keepFree(() -> new DiskReserve(2 * MIB, Long.MAX_VALUE));
        assertThat(filling.getAsBoolean()).as("above the reserve").isFalse();
    }

    @Test
    void nothingIsRewrittenWithoutInodes() {
        store.space().keepFree(() -> new DiskReserve(0, 3));
        assertThatThrownBy(store.rewriteFiles()::join).hasMessageContaining("df -i");
    }

    @Test
    void aViewKeepsItsRowsOnlyWhileItIsOpen() {
        writeValues();
        try (PinnedView _ = store.queries().pin()) {
            deleteAndCompact(_ -> true);
            store.rewriteFiles().join();
            assertThat(fileBytes()).isGreaterThan(40 * MIB);
        }
        awaitFilesBelow(MIB);
    }

    @Test
    void aLaterViewDoesNotKeepTheRowsOfAnEarlierOne() {
        writeValues();
        PinnedView later;
        try (PinnedView _ = store.queries().pin()) {
            deleteAndCompact(i -> i % 2 == 0);
            store.rewriteFiles().join();
            later = store.queries().pin();
        }
        try (later) {
            awaitFilesBelow(22 * MIB);
        }
    }

    @Test
    void aRewriteWaitsForACopyThatSharesTheFilesOfAFullDisk(@TempDir Path copy) {
        writeValues();
        store.checkpoint(copy);
        leaveFree(20 * MIB);
        deleteAndCompact(i -> i % 2 == 0);
        assertThatThrownBy(store.rewriteFiles()::join).hasMessageContaining("backup or snapshot");
        assertThat(store.freedRevision()).isZero();
        for (File file : files(copy)) {
            assertThat(file.delete()).isTrue();
        }
        store.rewriteFiles().join();
        assertThat(fileBytes()).isLessThan(21 * MIB);
        awaitFreedRevision();
    }

    @Test
    void aCopyThatBeginsDuringARewriteStopsIt(@TempDir Path copy) {
        diskBytes.set(120 * MIB);
        close();
        open();
        writeValues();
        store.rewriteFiles().join();
        leaveFree(56 * MIB);
        List<File> before = files(directory.resolve("state-1")).stream().filter(f -> f.length() > MIB / 2).toList();
        CompletableFuture<Void> rewrite = store.rewriteFiles();
        while (before.stream().allMatch(File::exists) && !rewrite.isDone()) {
            Thread.onSpinWait();
        }
        long totalBytes = diskBytes.get();
        otherWrites = () -> diskBytes.set(totalBytes - files(copy).stream()
                .filter(file -> !CompactionBudget.isShared(file.toPath())).mapToLong(File::length).sum());
        store.checkpoint(copy);
        rewrite.handle((_, _) -> true).join();
        assertThat(freeBytes()).isGreaterThan(30 * MIB);
        assertValues(_ -> true);
    }

    @Test
    void compactionsOfLiveDataNeverFillTheDisk() {
        diskBytes.set(120 * MIB);
        close();
        open();
        store.space().keepFree(() -> new DiskReserve(12 * MIB, Long.MAX_VALUE));
        for (int flush = 0; flush < 25; flush++) {
            await("space above the reserve").atMost(Duration.ofMinutes(1)).until(() -> freeBytes() > 16 * MIB);
            writeFlush(flush, 25);
        }
        store.rewriteFiles().join();
        assertThat(leastFreeBytes.get()).isPositive();
    }

    private void writeSmallKeys() {
        TestLog.applyAll(store, IntStream.range(0, 5000).mapToObj(i -> TestLog.put("small/" + i, "x")).toList());
    }

    private void writeValues() {
        int flushes = VALUES / VALUES_PER_FLUSH;
        for (int flush = 0; flush < flushes; flush++) {
            writeFlush(flush, flushes);
        }
    }

    private void writeFlush(int flush, int flushes) {
        TestLog.applyAll(store, IntStream.range(0, VALUES_PER_FLUSH).map(n -> n * flushes + flush)
                .mapToObj(i -> TestLog.put(ByteString.copyFromUtf8(key(i)), ByteString.copyFrom(value(i)))).toList());
        store.flush();
    }

    private static String key(int i) {
        return "large/" + (10_000 + i);
    }

    private static byte[] value(int i) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(i).nextBytes(value);
        return value;
    }

    private static List<Command> deletes(IntPredicate which) {
        return IntStream.range(0, VALUES).filter(which).mapToObj(i -> TestLog.delete(key(i))).toList();
    }

    private void deleteAndCompact(IntPredicate which) {
        TestLog.applyAll(store, deletes(which));
        TestLog.apply(store, TestLog.compact(store.revision()));
        await().atMost(Duration.ofMinutes(1)).until(() -> store.reclaimedRevision() == store.compactRevision());
    }

    private void assertValues(IntPredicate kept) {
        for (int i = 0; i < VALUES; i++) {
            Bytes expected = kept.test(i) ? Bytes.wrap(value(i)) : Bytes.EMPTY;
            assertThat(store.get(Bytes.ofUtf8(key(i))).value().map(found -> found.value()).orElse(Bytes.EMPTY))
                    .as(key(i)).isEqualTo(expected);
        }
    }

    private void leaveFree(long bytes) {
        store.space().keepFree(() -> new DiskReserve(40 * MIB, Long.MAX_VALUE));
        diskBytes.set(fileBytes() + bytes);
    }

    private void awaitFreedRevision() {
        await().atMost(Duration.ofMinutes(1)).until(() -> store.freedRevision() == store.compactRevision());
    }

    private void awaitFilesBelow(long bytes) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(fileBytes()).isLessThan(bytes));
    }

    private long freeBytes() {
        otherWrites.run();
        long free = diskBytes.get() - fileBytes();
        leastFreeBytes.accumulateAndGet(free, Math::min);
        return Math.max(0, free);
    }

    private long fileBytes() {
        return files(directory.resolve("state-1")).stream().mapToLong(File::length).sum();
    }

    private static List<File> files(Path folder) {
        File[] files = folder.toFile().listFiles();
        return files == null ? List.of() : List.of(files);
    }
}
