package io.canvass.kv.node.maintenance.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.node.support.files.OpenFile;
import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.runtime.StateCopy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The use of the disk for a state that exceeds the memory for sorting. WayBackTest checks the content. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class EtcdSnapshotTest {
    private static final int KEYS = 1500;
    private static final int VALUE_BYTES = 30_000;

    private Path root;
    private KvStore store;
    private Backups.Source copies;
    private long mostBytes;

    @BeforeAll
    void fill(@TempDir Path folder) {
        root = folder;
        store = KvStore.open(root.resolve("store"));
        copies = Copies.of(store, root.resolve("copies"));
        store.apply(IntStream.rangeClosed(1, KEYS)
                .mapToObj(i -> Copies.put(i, "key/" + i * 7 % KEYS, i + "v".repeat(VALUE_BYTES)))
                .toList());
    }

    @AfterAll
    void close() {
        store.close();
    }

    private static long size(File file) {
        File[] inside = file.listFiles();
        return inside == null ? file.length() : Stream.of(inside).mapToLong(EtcdSnapshotTest::size).sum();
    }

    /** @param spare the spare disk space for each size of the temporary files */
    private byte[] digestOfSnapshot(LongUnaryOperator spare) throws Exception {
        mostBytes = 0;
        Backups.Source source = new Backups.Source() {
            @Override
            public StateCopy copy() throws IOException, InterruptedException {
                return copies.copy();
            }

            @Override
            public long spareBytes() {
                mostBytes = Math.max(mostBytes, size(root.resolve("sorting").toFile()));
                return spare.applyAsLong(mostBytes);
            }
        };
        MessageDigest digest = SnapshotFormat.sha256();
        new Backups(source, () -> Copies.CLUSTER, "kv-1", Copies.LIMITS, root.resolve("verifying"), Copies.CLOCK)
                .writeForEtcd(() -> false, (_, part, _) -> digest.update(part));
        return digest.digest();
    }

    @Test
    void theValuesAreSortedAsFarAsSpaceAllowsAndTheFileIsAlwaysTheSame() throws Exception {
        byte[] expected = digestOfSnapshot(_ -> Long.MAX_VALUE);
        assertThat(mostBytes).isGreaterThan((long) KEYS * VALUE_BYTES);

        assertThat(digestOfSnapshot(used -> (140 << 20) - used)).isEqualTo(expected);
        assertThat(mostBytes).isBetween(37L << 20, 39L << 20);

        for (long free : List.of(80L << 20, 0L, -1L)) {
            assertThat(digestOfSnapshot(used -> free - used)).isEqualTo(expected);
            assertThat(mostBytes).isZero();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aBitThatFlipsInTheSortedFileFailsTheConversionOfABackup(@TempDir Path scratch) throws Exception {
        InputStream backup = new ByteArrayInputStream(Copies.snapshot(Copies.backups(store, root.resolve("saved"))));
        OutputStream out = new ByteArrayOutputStream() {
            @Override
            public void write(byte[] part) throws IOException {
                if (size() == 0) {
                    OpenFile.flipBit(scratch.getFileName() + "/keys", (long) KEYS * VALUE_BYTES / 2);
                    write(0);
                }
            }
        };

        assertThatThrownBy(() -> EtcdSnapshot.convert(backup, scratch, out, Progress.NONE))
                .isInstanceOf(IOException.class).hasMessageContaining("damaged after it was written");
    }

    @Test
    void theSortGivesItsSpaceBackWhenOthersFillTheDisk() {
        assertThatThrownBy(() -> digestOfSnapshot(used -> used == 0 ? Long.MAX_VALUE : 1 << 20))
                .isInstanceOf(Backups.NoSpaceException.class);
        assertThat(root.resolve("sorting")).isEmptyDirectory();
    }
}
