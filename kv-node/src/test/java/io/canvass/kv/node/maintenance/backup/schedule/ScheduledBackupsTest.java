package io.canvass.kv.node.maintenance.backup.schedule;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.canvass.kv.node.config.DataPaths;
import io.canvass.kv.node.maintenance.backup.Backups;
import io.canvass.kv.node.maintenance.backup.Copies;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.Archive;
import io.canvass.kv.node.maintenance.backup.archive.Destination;
import io.canvass.kv.node.maintenance.backup.archive.FaultyDestination;
import io.canvass.kv.node.maintenance.backup.archive.FolderDestination;
import io.canvass.kv.node.maintenance.backup.archive.StoredBackup;
import io.canvass.kv.store.KvStore;
import io.canvass.kv.store.model.EmptyStartState;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.StatusReport;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.storage.Formation;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Drives the schedule by hand, with a real store and folder. */
@Tag("full")
class ScheduledBackupsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path root;

    private Path folder;
    private KvStore store;
    private Instant now = Copies.NOW;
    private boolean leads = true;
    private boolean hasMajority = true;
    private EmptyStartState emptyStart = EmptyStartState.NONE;
    private Optional<Destination> fault = Optional.empty();

    @BeforeEach
    void open() throws IOException {
        folder = root.resolve("backups");
        store = KvStore.open(root.resolve("data"));
        Copies.fill(store, 5);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private ScheduledBackups node(String... settings) throws IOException {
        BackupPlan plan = BackupPlanTest.plan(
                root.resolve("data"), Stream.concat(Stream.of("destination=" + folder), Stream.of(settings)).toArray(String[]::new));
        InstantSource clock = () -> now;
        Backups backups = new Backups(Copies.of(store, root.resolve("copies")), () -> Copies.CLUSTER, "kv-1", Copies.LIMITS,
                root.resolve("scratch"), clock.withZone(ZoneOffset.UTC));
        return new ScheduledBackups(plan, () -> fault.isPresent() ? fault.get() : plan.open(), backups, new ScheduledBackups.Node() {
            @Override
            public UUID clusterId() {
                return Copies.CLUSTER;
            }

            @Override
            public boolean leads() {
                return leads;
            }

            @Override
            public boolean catchUp() {
                return hasMajority;
            }

            @Override
            public EmptyStartState emptyStart() {
                return emptyStart;
            }

            @Override
            public void holdEmptyStart() {
                emptyStart = hasMajority ? EmptyStartState.HELD : emptyStart;
            }
        }, clock);
    }

    private List<StoredBackup> tick(ScheduledBackups node, Duration later) throws IOException {
        now = now.plus(later);
        node.tick();
        return new Archive(new FolderDestination(folder, 0)).list();
    }

    @Test
    void aNewLeaderContinuesTheSchedule() throws IOException {
        StoredBackup first = tick(node(), Duration.ZERO).getFirst();
        assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(Files.getPosixFilePermissions(folder.resolve(first.name()))).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        ScheduledBackups next = node();
        assertThat(tick(next, Duration.ofMinutes(59))).hasSize(1);
        assertThat(tick(next, Duration.ofMinutes(1))).hasSize(2);
        assertThat(tick(next, Duration.ofDays(3))).hasSize(3);
        assertThat(tick(next, Duration.ofSeconds(1))).as("missed backups are not made up").hasSize(3);
    }

    @Test
    void aFollowerOrACutOffLeaderOnlyReportsTheLastBackup() throws IOException {
        StoredBackup first = tick(node(), Duration.ZERO).getFirst();
        ScheduledBackups other = node();
        leads = false;
        assertThat(tick(other, HOUR)).hasSize(1);
        assertThat(other.report().orElseThrow().getLast().getName()).isEqualTo(first.name());
        leads = true;
        hasMajority = false;
        assertThat(tick(other, HOUR)).hasSize(1);
    }

    @Test
    void aClockThatWasAheadStopsNoBackup() throws IOException {
        ScheduledBackups node = node("keep=1", "keep-daily=0");
        tick(node, Duration.ofDays(365));
        assertThat(tick(node, Duration.ofDays(-365))).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"full, The disk is full", "cut, No space left", "changed, other bytes", "encrypted, cut short or damaged"})
    void aFailureRaisesTheAlarmAndKeepsTheLastGoodBackup(String kind, String reason) throws IOException {
        ScheduledBackups node = node("keep=1", "keep-daily=0", "recipients=" + (kind.equals("encrypted") ? Age.newKey().recipient() : ""));
        MeterRegistry meters = new SimpleMeterRegistry();
        node.registerMeters(meters);
        StoredBackup good = tick(node, Duration.ZERO).getFirst();
        fault = Optional.of(kind.equals("full") ? new FolderDestination(folder, Long.MAX_VALUE) : new FaultyDestination(folder) {
            @Override
            public void write(String name, long maxBytes, Content content) throws IOException {
                super.write(name, maxBytes, out -> {
                    content.writeTo(out);
                    assertThat(folder.resolve(name)).doesNotExist();
                    if (kind.equals("cut")) {
                        throw new IOException("No space left on device");
                    }
                    out.write(0);
                });
            }
        });

        assertThat(tick(node, HOUR)).containsExactly(good);
        tick(node, Duration.ofSeconds(1));
        assertThat(folder.toFile().list()).hasSize(2);
        assertThat(root.resolve("copies")).isEmptyDirectory();
        assertThat(node.current()).singleElement().asString().contains("BACKUP_FAILED", reason);
        assertThat(meters.get("kv.backup.failures").functionCounter().count()).isEqualTo(1);
        assertThat(meters.get("kv.backup.overdue").gauge().value()).isEqualTo(1);
        assertThat((long) meters.get("kv.backup.last.success.timestamp").gauge().value()).isEqualTo(good.time().getEpochSecond());

        fault = Optional.empty();
        assertThat(tick(node, ScheduledBackups.FIRST_RETRY)).singleElement().isNotEqualTo(good);
        assertThat(node.current()).isEmpty();
    }

    @Test
    void aBackupCountsAsTheLeadersLoadUntilItEndsOrFails() throws IOException {
        ScheduledBackups node = node();
        tick(node, Duration.ZERO);
        assertThat(node.isSending()).isFalse();
        AtomicBoolean whileReadBack = new AtomicBoolean();
        fault = Optional.of(new FaultyDestination(folder) {
            @Override
            public InputStream read(String name) throws IOException {
                return new InputStream() {
                    @Override
                    public int read() throws IOException {
                        whileReadBack.set(node.isSending());
                        throw new IOException("AccessDenied");
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        return read();
                    }
                };
            }
        });

        tick(node, HOUR);

        assertThat(whileReadBack.get()).isTrue();
        assertThat(node.isSending()).isFalse();
    }

    @Test
    void retriesUploadNoBackupWhileTheStoreReturnsNothing() throws IOException {
        Files.createDirectory(folder);
        ScheduledBackups node = node();
        fault = Optional.of(new FaultyDestination(folder) {
            @Override
            public InputStream read(String name) throws IOException {
                throw new IOException("AccessDenied");
            }

            @Override
            public void delete(String name) throws IOException {
                throw new IOException("AccessDenied");
            }
        });
        for (int i = 0; i < 4; i++) {
            tick(node, HOUR);
        }
        assertThat(folder.toFile().list()).filteredOn(name -> name.endsWith(".snapshot")).hasSize(1);
        assertThat(node.current()).singleElement().asString().contains("AccessDenied");
        fault = Optional.empty();
        assertThat(tick(node, HOUR)).hasSize(1);
        assertThat(folder.resolve("canvass-probe")).doesNotExist();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aBucketWithVersionsIsReportedOnce(CapturedOutput log) throws IOException {
        Files.createDirectory(folder);
        ScheduledBackups node = node("keep=1", "keep-daily=0");
        fault = Optional.of(new FaultyDestination(folder) {
            @Override
            public boolean hasKeptDeletedFile() {
                return true;
            }
        });
        tick(node, HOUR);
        tick(node, HOUR);
        assertThat(log.getAll()).containsOnlyOnce("keeps versions");
    }

    @Test
    void requestsShareTheNextBackupAndARepeatedOneMakesNone() throws IOException {
        ScheduledBackups node = node();
        tick(node, Duration.ZERO);
        Copies.fill(store, 1);
        CompletableFuture<StatusReport.Backup.Stored> first = node.request("a");
        CompletableFuture<StatusReport.Backup.Stored> second = node.request("b");
        assertThat(first).isNotDone();

        assertThat(tick(node, Duration.ofSeconds(1))).map(StoredBackup::revision).containsExactly(5L, 6L);
        assertThat(List.of(first, second, node.request("a")))
                .allSatisfy(result -> assertThat(result).isCompletedWithValueMatching(made -> made.getRevision() == 6));
        assertThat(tick(node, Duration.ofSeconds(1))).hasSize(2);
        assertThat(node.request("c")).isNotDone();
    }

    @Test
    void aRequestLearnsWhyItFailedAndTheNextDoesNotWaitForTheRetry() throws IOException {
        assertThat(node("destination=").request("a").exceptionNow()).hasMessageContaining("no kv.backup.destination");
        ScheduledBackups node = node();
        hasMajority = false;
        CompletableFuture<StatusReport.Backup.Stored> failed = node.request("a");
        node.tick();
        assertThat(failed.exceptionNow()).hasMessageContainingAll(folder.toString(), "No majority");
        hasMajority = true;
        CompletableFuture<StatusReport.Backup.Stored> next = node.request("b");
        node.tick();
        assertThat(next).isCompleted();
        assertThat(node.current()).isEmpty();
    }

    private void formEmpty(UUID cluster) {
        formEmpty(cluster, folder.toString());
    }

    private void formEmpty(UUID cluster, String destination) {
        Configuration voters = Configuration.ofVoters(
                List.of(new Configuration.Member(ReplicaKey.ofNode("kv-1"), "kv-1.example:9080")));
        EarlierBackups.noteFormation(DataPaths.formedEmpty(root.resolve("data")),
                new Formation.Founding("kv-1", cluster, true, voters), destination, now);
    }

    private Path earlierBackup(String time, long revision, String cluster) throws IOException {
        String name = "canvass-" + time + "-r" + revision + "-" + cluster + "-kv-1.snapshot";
        Files.createFile(Files.createDirectories(folder).resolve(name + ".sha256"));
        return Files.createFile(folder.resolve(name));
    }

    /** The second cluster has this one's ID, and the third had a clock that was ahead. */
    @ParameterizedTest
    @CsvSource({"20260102T030400Z, 000000000001", "20260102T030400Z, 000000000007", "20270101T000000Z, 000000000001"})
    void aLaterDestinationOnlyRaisesAnAlarmUntilTheEarlierBackupIsMoved(String time, String cluster)
            throws IOException {
        Path earlier = earlierBackup(time, 3, cluster);
        formEmpty(Copies.CLUSTER, "");
        ScheduledBackups node = node("keep=1", "keep-daily=0");
        assertThat(tick(node, Duration.ofSeconds(1))).hasSize(2);
        assertThat(tick(node, HOUR)).hasSize(2);
        assertThat(node.current()).singleElement().asString()
                .contains("STARTED_EMPTY", earlier.getFileName().toString(), "sudo canvass restore", "kvctl restore");
        assertThat(node.whyClientsAreRefused()).isEmpty();

        leads = false;
        ScheduledBackups restarted = node();
        assertThat(restarted.current()).as("before any listing").isEqualTo(node.current());
        assertThat(node("destination=" + root.resolve("other")).current()).isEmpty();

        Path away = Files.move(earlier, root.resolve("away"));
        tick(restarted, HOUR);
        assertThat(restarted.current()).isEmpty();
        assertThat(node().current()).isEmpty();
        Files.move(away, earlier);
        tick(restarted, HOUR);
        assertThat(restarted.current()).hasSize(1);
    }

    @Test
    void anEmptyStartRefusesClientsFromItsStartUntilItIsConfirmed() throws IOException {
        earlierBackup("20260101T000000Z", 900, "000000000001");
        formEmpty(Copies.CLUSTER);
        hasMajority = false;
        leads = false;
        ScheduledBackups node = node();
        assertThat(node.whyClientsAreRefused()).get().asString().contains("looks for earlier backups");
        tick(node, HOUR);
        assertThat(List.of(node, node())).allSatisfy(ScheduledBackupsTest::assertHeld);
        assertThat(emptyStart).isEqualTo(EmptyStartState.NONE);

        hasMajority = true;
        tick(node, Duration.ofSeconds(1));
        ScheduledBackups other = node("destination=" + root.resolve("other"));
        assertHeld(other);

        emptyStart = EmptyStartState.CONFIRMED;
        tick(node, HOUR);
        assertThat(List.of(node, node(), other)).allSatisfy(ScheduledBackupsTest::assertServes);
    }

    private static void assertHeld(ScheduledBackups node) {
        assertThat(node.whyClientsAreRefused()).get().asString().contains("STARTED_EMPTY", "--confirm-empty");
        assertThat(node.current()).singleElement().asString().contains("STARTED_EMPTY", "--confirm-empty");
    }

    private static void assertServes(ScheduledBackups node) {
        assertThat(node.whyClientsAreRefused()).isEmpty();
        assertThat(node.current().toString()).doesNotContain("STARTED_EMPTY");
    }

    @Test
    void aNewClusterServesAfterItsFirstListingAndAtOnceAfterARestart() throws IOException {
        formEmpty(Copies.CLUSTER);
        ScheduledBackups node = node();
        tick(node, Duration.ZERO);
        assertServes(node);
        assertServes(node());
    }

    @Test
    void anUnreachableDestinationBlocksNoClientUntilItShowsAnEarlierBackup() throws IOException {
        folder = root.resolve("unmounted/backups");
        formEmpty(Copies.CLUSTER);
        ScheduledBackups node = node();
        node.tick();
        assertServes(node);
        earlierBackup("20260101T000000Z", 900, "000000000001");
        tick(node, EarlierBackups.NEW_FOR);
        assertHeld(node);
    }

    @ParameterizedTest
    @CsvSource({"PT1H1S", "P30D"})
    void aDestinationThatAnswersLateStopsNoCluster(Duration down) throws IOException {
        folder = root.resolve("unmounted/backups");
        formEmpty(Copies.CLUSTER);
        ScheduledBackups node = node();
        now = now.plus(down);
        node.tick();
        assertThat(node().whyClientsAreRefused()).as("after a restart").isEmpty();
        earlierBackup("20260101T000000Z", 900, "000000000001");
        tick(node, HOUR);
        assertThat(node.current().toString()).contains("STARTED_EMPTY");
        assertThat(List.of(node, node())).allSatisfy(one -> assertThat(one.whyClientsAreRefused()).isEmpty());
        assertThat(emptyStart).isEqualTo(EmptyStartState.NONE);
    }

    /** A negative sign is a clock that is set back. */
    @ParameterizedTest
    @CsvSource({"1", "-1"})
    void aHangingDestinationBlocksClientsOnlyBriefly(int sign) throws IOException {
        formEmpty(Copies.CLUSTER);
        ScheduledBackups node = node();
        List<Boolean> refused = new ArrayList<>();
        fault = Optional.of(new FaultyDestination(folder) {
            @Override
            public Map<String, Long> list(String prefix, int limit) throws IOException {
                for (int half = 0; half < 2; half++) {
                    now = now.plus(StartGuard.LISTING_WAIT.dividedBy(2L * sign));
                    refused.add(node.whyClientsAreRefused().isPresent());
                }
                throw new IOException("Stale file handle");
            }
        });
        node.tick();
        assertThat(refused).containsExactly(true, false);
    }

    @Test
    void aClusterThatAnEarlierReleaseFormedKeepsServing() throws IOException {
        earlierBackup("20260101T000000Z", 900, "000000000001");
        Files.writeString(DataPaths.formedEmpty(root.resolve("data")), "cluster-id=" + Copies.CLUSTER
                + "\ncluster-id-is-explicit=false\nformed-at-seconds=" + now.getEpochSecond() + "\n");
        ScheduledBackups node = node();
        assertThat(node.whyClientsAreRefused()).isEmpty();
        tick(node, HOUR);
        assertThat(node.current()).singleElement().asString().contains("STARTED_EMPTY");
        assertThat(node.whyClientsAreRefused()).isEmpty();
        emptyStart = EmptyStartState.CONFIRMED;
        assertServes(node);
    }

    @Test
    void aRestoredClusterHasNoAlarm() throws IOException {
        earlierBackup("20260101T000000Z", 900, "000000000001");
        ScheduledBackups restored = node();
        tick(restored, HOUR);
        assertThat(restored.current()).isEmpty();
        formEmpty(new UUID(1, 1));
        ScheduledBackups recovered = node();
        tick(recovered, HOUR);
        assertThat(recovered.current()).isEmpty();
    }

    @Test
    void emptyBackupsLaterOnesAndAWrongClockRaiseNoAlarm() throws IOException {
        earlierBackup("20260101T000000Z", 0, "000000000001");
        earlierBackup("20260102T030500Z", 900, "000000000002");
        formEmpty(Copies.CLUSTER);
        ScheduledBackups node = node();
        tick(node, HOUR);
        assertThat(tick(node, Duration.ofDays(-9))).hasSize(4);
        ScheduledBackups restarted = node();
        tick(restarted, Duration.ofDays(10));
        assertThat(restarted.current()).isEmpty();
    }

    @Test
    void aHangingDestinationRaisesTheAlarmWhileItHangs() throws IOException {
        ScheduledBackups node = node();
        List<Alarm> meanwhile = new ArrayList<>();
        fault = Optional.of(new FaultyDestination(folder) {
            @Override
            public Map<String, Long> list(String prefix, int limit) throws IOException {
                now = now.plus(ScheduledBackups.LIST_LIMIT).plusSeconds(1);
                meanwhile.addAll(node.current());
                throw new IOException("Stale file handle");
            }
        });
        node.tick();
        assertThat(meanwhile).singleElement().asString().contains("not answered in time");
    }

    @Test
    void aFileInPlaceOfTheFolderRaisesTheAlarm() throws IOException {
        Files.createFile(folder);
        ScheduledBackups node = node();
        node.tick();
        assertThat(node.current()).singleElement().asString().contains("not a folder");
    }

    @Test
    void aMissingVolumeRaisesTheAlarm() throws IOException {
        folder = root.resolve("unmounted/backups");
        ScheduledBackups node = node();
        node.tick();
        assertThat(node.current()).singleElement().asString().contains("no such file or directory");
        assertThat(root.resolve("unmounted")).doesNotExist();
    }
}
