package io.canvass.kv.store;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import com.sun.management.ThreadMXBean;
import io.canvass.kv.store.ApplyJobs.Job;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.FirstRevision;
import io.canvass.proto.kv.v1.Txn;
import io.canvass.raft.storage.RocksLibrary;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import static org.assertj.core.api.Assertions.assertThat;

/** Ten times the work costs about ten times as much, also after mass deletions. Quadratic work would cost a hundred times as much. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class ApplyCostTest {
    private static final int MAX_GROWTH = 20;
    /** Allows for a search that a small job is too small to need. */
    private static final int SPARE_STEPS = 1000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @TempDir
    private static Path folder;

    /** Gives access to RocksDB's counters, which are per thread and cover all databases. */
    private RocksDB counters;

    /** @param steps the rows and tombstones that RocksDB's iterators stepped over */
    private record Cost(long cpuNanos, long steps, long allocatedBytes) {}

    @BeforeAll
    void open() throws RocksDBException {
        RocksLibrary.load();
        counters = RocksDB.open(folder.resolve("counters").toString());
    }

    @AfterAll
    void close() {
        counters.close();
    }

    static List<Job> linearJobs() {
        return Stream.of(ApplyJobs.keys(), ApplyJobs.leases(), ApplyJobs.locks(), ApplyJobs.afterMassDeletions())
                .flatMap(List::stream)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("linearJobs")
    void stepsAndAllocationsGrowInProportion(Job job) throws IOException {
        Cost small = measure(job, job.usual() / 10);
        Cost large = measure(job, job.usual());
        assertThat(large.steps()).as("steps").isLessThanOrEqualTo(MAX_GROWTH * small.steps() + SPARE_STEPS);
        assertThat(large.allocatedBytes()).as("allocated bytes").isLessThanOrEqualTo(MAX_GROWTH * small.allocatedBytes());
    }

    @Test
    void rewritingARecentKeyReadsNoRow() {
        KvStore store = KvStore.open(folder.resolve("recent"));
        try {
            Command newFormat = Command.newBuilder().setFirstRevision(FirstRevision.getDefaultInstance()).build();
            TestLog.applyAll(store, List.of(newFormat, TestLog.put("key", "first")));
            assertThat(store.format()).isEqualTo(Formats.ETCD);
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();

            TestLog.applyAll(store, List.of(TestLog.put("key", "second")));

            assertThat(counts.getFromMemtableCount()).isZero();
        } finally {
            store.closeWithoutFlush();
        }
    }

    @Test
    void aTransactionLooksUpEachNewKeyOnce() {
        KvStore store = KvStore.open(folder.resolve("loaded"));
        try {
            TestLog.applyAll(store, List.of(TestLog.put("key", "first")));
            Txn.Builder txn = Txn.newBuilder();
            for (int i = 0; i < 100; i++) {
                txn.addThenBuilder().setPut(TestLog.put("new-" + i, "").getPut());
            }
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();

            TestLog.applyAll(store, List.of(Command.newBuilder().setTxn(txn).build()));

            assertThat(store.keyCount()).isEqualTo(101);
            assertThat(counts.getFromMemtableCount()).isBetween(100L, 110L);
        } finally {
            store.closeWithoutFlush();
        }
    }

    @Tag("long")
    @Test
    void printsTheCpuTimes() throws IOException {
        List<Job> jobs = Stream.concat(linearJobs().stream(), ApplyJobs.rights().stream()).toList();
        for (Job warmUp : jobs) {
            measure(warmUp, warmUp.usual());
        }
        System.out.println("| Job | n | CPU ms at n | at 10 n | Growth | Steps at n | at 10 n |\n|---|--:|--:|--:|--:|--:|--:|");
        for (Job job : jobs) {
            Cost usual = fastest(job, job.usual());
            Cost large = fastest(job, 10 * job.usual());
            System.out.printf(Locale.ROOT, "| %s | %d | %.1f | %.1f | %.0f | %d | %d |%n", job, job.usual(), usual.cpuNanos() / 1e6,
                    large.cpuNanos() / 1e6, (double) large.cpuNanos() / usual.cpuNanos(), usual.steps(), large.steps());
        }
    }

    private Cost fastest(Job job, int size) throws IOException {
        return Collections.min(List.of(measure(job, size), measure(job, size), measure(job, size)),
                Comparator.comparingLong(Cost::cpuNanos));
    }

    /** The memtables are large enough to keep all tombstones, which is the worst case and makes the steps repeatable. */
    private Cost measure(Job job, int size) throws IOException {
        KvStore store = KvStore.open(Files.createTempDirectory(folder, "store"));
        try {
            Runnable work = job.prepare().apply(store, size);
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = counters.getPerfContext();
            counts.reset();
            long allocated = THREADS.getCurrentThreadAllocatedBytes();
            long cpu = THREADS.getCurrentThreadCpuTime();
            work.run();
            return new Cost(
                    THREADS.getCurrentThreadCpuTime() - cpu,
                    counts.getInternalDeleteSkippedCount() + counts.getInternalKeySkippedCount(),
                    THREADS.getCurrentThreadAllocatedBytes() - allocated);
        } finally {
            store.closeWithoutFlush();
        }
    }
}
