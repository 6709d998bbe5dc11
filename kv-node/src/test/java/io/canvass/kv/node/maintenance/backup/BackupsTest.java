package io.canvass.kv.node.maintenance.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.canvass.kv.node.support.tasks.Progress;
import io.canvass.kv.store.KvStore;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.runtime.StateCopy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

class BackupsTest {
    private static final int KEYS = 50;

    @TempDir
    Path temporary;

    private long skippedNanos;

    private Path copies() {
        return temporary.resolve("copies");
    }

    private Backups backups(KvStore store, Backups.Limits limits) throws IOException {
        return new Backups(
                Copies.of(store, copies()),
                () -> Copies.CLUSTER,
                "kv-1",
                limits,
                temporary.resolve("verifying"),
                Copies.CLOCK,
                () -> System.nanoTime() + skippedNanos);
    }

    @Test
    void aSnapshotIsUnpackedOnlyOutsideTheReserve() throws Exception {
        byte[] snapshot = Copies.snapshot(temporary, KEYS);
        Backups.Source tight = new Backups.Source() {
            @Override
            public StateCopy copy() {
                throw new UnsupportedOperationException();
            }

            @Override
            public long spareBytes() {
                return snapshot.length - 1L;
            }
        };
        Path scratch = temporary.resolve("unpacked");
        Backups backups = new Backups(tight, () -> Copies.CLUSTER, "kv-1", Copies.LIMITS, scratch, Copies.CLOCK);
        assertThatThrownBy(() -> backups.verify(new ByteArrayInputStream(snapshot)))
                .isInstanceOf(Backups.NoSpaceException.class);
        assertThat(scratch).doesNotExist();
    }

    @Test
    void aBackupThatNobodyReadsGivesItsFilesUpBeforeWritesFillTheDisk() throws Exception {
        AtomicBoolean filling = new AtomicBoolean();
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Backups.Source source = new Backups.Source() {
                @Override
                public StateCopy copy() throws IOException, InterruptedException {
                    return Copies.of(store, copies()).copy();
                }

                @Override
                public BooleanSupplier watchWrites() {
                    return filling::get;
                }
            };
            Path scratch = temporary.resolve("unpacked");
            Backups backups = new Backups(source, () -> Copies.CLUSTER, "kv-1", Copies.LIMITS, scratch, Copies.CLOCK);
            try (Backups.Backup backup = backups.begin()) {
                assertThat(copies()).isNotEmptyDirectory();
                filling.set(true);

                await().untilAsserted(() -> assertThat(copies()).isEmptyDirectory());
                assertThatThrownBy(backup::checkRows).isInstanceOf(Backups.NoSpaceException.class);
                assertThatThrownBy(() -> backup.writeTo(OutputStream.nullOutputStream()))
                        .hasMessageContaining("too little free space to keep a copy");
            }
        }
    }

    @Test
    void aDownloadWaitsForTheLeadersPauseWhichDoesNotCountAgainstItsTimeLimit() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Random random = new Random(1);
            String value = random.ints(1 << 20, '!', '~').mapToObj(Character::toString).collect(Collectors.joining());
            store.apply(List.of(Copies.put(1, "large", value)));
            AtomicLong now = new AtomicLong();
            long pauseNanos = Duration.ofSeconds(8).toNanos();
            Backups.Source source = new Backups.Source() {
                @Override
                public StateCopy copy() throws IOException, InterruptedException {
                    return Copies.of(store, copies()).copy();
                }

                @Override
                public boolean pausesTransfers() {
                    return now.get() < pauseNanos && now.addAndGet(pauseNanos / 8) > 0;
                }
            };
            Backups.Limits limits = new Backups.Limits(0, Duration.ofSeconds(3), 1);
            Backups backups = new Backups(source, () -> Copies.CLUSTER, "kv-1", limits, temporary.resolve("unpacked"),
                    Copies.CLOCK, now::get);
            try (Backups.Backup backup = backups.beginWithoutDigest()) {
                assertThat(backups.isSending()).isTrue();
                backup.writeTo(OutputStream.nullOutputStream());
            }

            assertThat(now).hasValue(pauseNanos);
            assertThat(backups.isSending()).isFalse();
        }
    }

    @Test
    void aSnapshotCapturesItsStartTimeStateWithDigestAndLength() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            Backups backups = backups(store, Copies.LIMITS);
            byte[] bytes;
            try (Backups.Backup backup = backups.begin()) {
                Copies.fill(store, KEYS);
                assertThat(backup.header().revision()).isEqualTo(KEYS);
                assertThat(backup.header().index()).isEqualTo(KEYS);
                assertThat(backup.header().keyCount()).isEqualTo(KEYS);
                assertThat(backup.header().createdAt()).isEqualTo(Copies.NOW);
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                backup.writeTo(out);
                bytes = out.toByteArray();
                assertThat(backup.header().totalBytes()).isEqualTo(bytes.length);
                assertThat(backup.sha256())
                        .contains(Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(bytes)));
            }
            assertThat(copies()).isEmptyDirectory();
            SnapshotCheck.Verified verified = backups.verify(new ByteArrayInputStream(bytes));
            assertThat(verified.header().revision()).isEqualTo(KEYS);
            assertThat(temporary.resolve("verifying")).doesNotExist();
        }
    }

    @Test
    void onlyOneSnapshotRunsAtATime() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, 1);
            Backups backups = backups(store, Copies.LIMITS);
            Backups.Backup first = backups.begin();
            assertThatThrownBy(backups::begin).isInstanceOf(BackupRunningException.class);
            first.close();
            first.close();
            try (Backups.Backup second = backups.begin()) {
                assertThat(second.header().keyCount()).isEqualTo(1);
                assertThatThrownBy(backups::begin).isInstanceOf(BackupRunningException.class);
            }
        }
    }

    @Test
    void aNewSnapshotCanStartAsSoonAsTheLastIsReceived() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            Backups backups = backups(store, Copies.LIMITS);
            Backups.Backup first = backups.begin();
            first.writeTo(new OutputStream() {
                private long left = first.header().totalBytes();

                @Override
                public void write(int one) throws IOException {
                    write(new byte[1], 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    left -= length;
                    if (left == 0) {
                        assertThat(copies()).isEmptyDirectory();
                        assertThatCode(() -> backups.begin().close()).doesNotThrowAnyException();
                    } else {
                        assertThatThrownBy(backups::begin).isInstanceOf(BackupRunningException.class);
                    }
                }
            });
            first.close();
            backups.begin().close();
        }
    }

    @Test
    void aDisconnectLeavesNoFiles() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            Backups backups = backups(store, Copies.LIMITS);
            assertThatThrownBy(() -> {
                        try (Backups.Backup backup = backups.begin()) {
                            backup.writeTo(new GoneClient());
                        }
                    })
                    .hasMessage("gone");
            assertThat(copies()).isEmptyDirectory();
            backups.begin().close();
        }
    }

    private static final class GoneClient extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            throw new IOException("gone");
        }
    }

    @Test
    void aTimeoutOrShutdownAbortsASnapshot() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            Backups slow = backups(store, new Backups.Limits(1, Duration.ofSeconds(1), 1));
            assertThatThrownBy(slow::begin).hasMessageContaining("would take longer than 1 s");
            assertThatThrownBy(slow::beginWithoutDigest).hasMessageContaining("would take longer than 1 s");
            Backups late = backups(store, new Backups.Limits(0, Duration.ofNanos(1), 1));
            assertThatThrownBy(late::begin).hasMessageContaining("took longer than 0 s");
            assertThat(copies()).isEmptyDirectory();

            Backups stopping = backups(store, Copies.LIMITS);
            try (Backups.Backup backup = stopping.begin()) {
                stopping.close();
                assertThatThrownBy(() -> backup.writeTo(OutputStream.nullOutputStream()))
                        .hasMessageContaining("the node is stopping");
            }
            assertThat(copies()).isEmptyDirectory();
        }
    }

    @Test
    void aSnapshotWithoutADigestReadsNothingBeforeItIsSentAndHasTheSameFormat() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            // Any read would exceed this limit.
            Backups late = backups(store, new Backups.Limits(0, Duration.ofNanos(1), 1));
            try (Backups.Backup backup = late.beginWithoutDigest()) {
                assertThat(backup.sha256()).isEmpty();
                assertThatThrownBy(() -> backup.writeTo(OutputStream.nullOutputStream()))
                        .hasMessageContaining("took longer than 0 s");
            }
            Backups backups = backups(store, Copies.LIMITS);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (Backups.Backup backup = backups.beginWithoutDigest()) {
                backup.writeTo(out);
            }
            assertThat(backups.verify(new ByteArrayInputStream(out.toByteArray())).header().keyCount()).isEqualTo(KEYS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"with a digest", "without a digest", "for etcd"})
    void aDamagedBlockIsNeverSentAndMarksTheStore(String kind) throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            byte[] value = new byte[50_000];
            new Random(1).nextBytes(value);
            store.apply(List.of(Copies.put(1, "key", Base64.getEncoder().encodeToString(value))));
            store.flush();
            Copies.damageLargestTable(temporary.resolve("store"));
            Backups backups = backups(store, Copies.LIMITS);

            if (kind.equals("without a digest")) {
                try (Backups.Backup backup = backups.beginWithoutDigest()) {
                    assertThat(store.damage()).as("nothing is read before the first byte").isEmpty();
                    ByteArrayOutputStream out = new ByteArrayOutputStream();
                    assertThatThrownBy(() -> backup.writeTo(out)).hasMessageContaining("is damaged");
                    assertThat(out.size()).isLessThan(value.length);
                }
            } else if (kind.equals("for etcd")) {
                assertThatThrownBy(() -> backups.writeForEtcd(() -> false, (_, _, _) -> {}))
                        .isInstanceOf(IOException.class).hasMessageContaining("is damaged");
            } else {
                assertThatThrownBy(backups::begin).isInstanceOf(IOException.class).hasMessageContaining("is damaged");
            }
            assertThat(store.damage()).isPresent();
            assertThat(copies()).isEmptyDirectory();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aSnapshotThatUsesHalfOfItsTimeCausesOneWarning(CapturedOutput output) throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            Copies.snapshot(backups(store, Copies.LIMITS));
            assertThat(output).doesNotContain("kv.backup.max-duration");

            Backups backups = backups(store, new Backups.Limits(0, Duration.ofHours(1), 1));
            try (Backups.Backup backup = backups.begin()) {
                skippedNanos += Duration.ofMinutes(29).toNanos();
                backup.matches(new ByteArrayInputStream(new byte[1]));
                assertThat(output).doesNotContain("kv.backup.max-duration");
                skippedNanos += Duration.ofMinutes(2).toNanos();
                backup.writeTo(OutputStream.nullOutputStream());
            }
            assertThat(output).containsOnlyOnce("has used half of its time limit of 3600 s");
        }
    }

    @Test
    void theRateIsKept() throws Exception {
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Copies.fill(store, KEYS);
            long bytes = Copies.snapshot(backups(store, Copies.LIMITS)).length;
            Backups slow = backups(store, new Backups.Limits(4 * bytes, Duration.ofMinutes(1), 1));
            long start = System.nanoTime();
            Copies.snapshot(slow);
            // All files are read twice. The last chunk is not throttled.
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(200));
        }
    }

    @Test
    void aStateThatContradictsItsHeaderIsRefused() throws Exception {
        byte[] one = Copies.snapshot(temporary.resolve("one"), KEYS);
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            Backups backups = backups(store, Copies.LIMITS);
            assertThatThrownBy(() -> backups.verify(new ByteArrayInputStream(relabelled(one))))
                    .isInstanceOf(InvalidSnapshotException.class)
                    .hasMessageContaining("its header says");
            assertThat(temporary.resolve("verifying")).doesNotExist();
        }
    }

    /** Changes the revision in the header and recomputes the digests. */
    private byte[] relabelled(byte[] snapshot) throws Exception {
        Path files = Files.createDirectory(temporary.resolve("files"));
        SnapshotHeader header =
                new BackupReader(new ByteArrayInputStream(snapshot), Long.MAX_VALUE).extract(files, Progress.NONE);
        SnapshotHeader lie = new SnapshotHeader(header.clusterId(), header.createdAt(), header.nodeId(), header.base(),
                header.revision() + 1, 0, header.keyCount(), header.files());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new BackupWriter(lie, files, BackupWriter.Pace.NONE).write(out, () -> {});
        return out.toByteArray();
    }

    @Test
    void aMissingStateFileIsDetectedDespiteValidDigests() throws Exception {
        byte[] one = Copies.snapshot(temporary.resolve("one"), KEYS);
        Path files = Files.createDirectory(temporary.resolve("files"));
        SnapshotHeader header =
                new BackupReader(new ByteArrayInputStream(one), Long.MAX_VALUE).extract(files, Progress.NONE);
        SnapshotHeader less = new SnapshotHeader(header.clusterId(), header.createdAt(), header.nodeId(), header.base(),
                header.revision(), 0, header.keyCount(),
                header.files().stream().filter(file -> !file.path().endsWith(".sst")).toList());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new BackupWriter(less, files, BackupWriter.Pace.NONE).write(out, () -> {});
        try (KvStore store = KvStore.open(temporary.resolve("store"))) {
            assertThatThrownBy(() -> backups(store, Copies.LIMITS).verify(new ByteArrayInputStream(out.toByteArray())))
                    .isInstanceOf(InvalidSnapshotException.class)
                    .hasMessageContaining("the state in it cannot be used");
        }
    }

    @Test
    void leftoverFilesAreRemovedAtStartup() throws Exception {
        Path left = Files.createDirectories(temporary.resolve("verifying"));
        Files.writeString(left.resolve("half"), "x");
        try (KvStore store = KvStore.open(temporary.resolve("store"));
                InputStream none = InputStream.nullInputStream()) {
            Backups backups = backups(store, Copies.LIMITS);
            assertThat(left).doesNotExist();
            assertThatThrownBy(() -> backups.verify(none)).isInstanceOf(InvalidSnapshotException.class);
        }
    }
}
