package io.canvass.kv.node.maintenance.state;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.replication.ReplicationException;
import io.canvass.kv.store.CompactionPolicy;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Compact;
import io.canvass.proto.kv.v1.DiskSpace;
import io.canvass.proto.kv.v1.Put;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;

class HistoryCompactorTest {
    private static final long MAX_AGE_MILLIS = 60_000;
    private static final long MAX_REVISIONS = 100;
    private static final long STEP = 10;

    @TempDir
    private Path directory;

    private KvStore store;
    private HistoryCompactor compactor;
    private long nowMillis = 1_000_000;
    private long index;
    private boolean leads = true;
    private boolean broken;
    private Optional<DataSize> maxSize = Optional.empty();
    private Map<String, DiskSpace> disks = Map.of();
    private final List<Command> proposed = new ArrayList<>();
    private CompletableFuture<Result> answer = new CompletableFuture<>();

    @BeforeEach
    void open() {
        store = KvStore.open(directory.resolve("state"));
        start(new CompactionPolicy(MAX_AGE_MILLIS, MAX_REVISIONS, STEP));
    }

    /** Restarts with the default policy, which a cluster has if nothing is configured. */
    private void restartWithDefaults() {
        compactor.close();
        Binder nothing = new Binder();
        start(HistoryLimit.of(nothing.bindOrCreate("kv.history", KvProperties.History.class), nothing).policy());
        answer.complete(Result.getDefaultInstance());
    }

    private void restartWithSize(long bytes) {
        compactor.close();
        maxSize = Optional.of(DataSize.ofBytes(bytes));
        start(new CompactionPolicy(MAX_AGE_MILLIS, MAX_REVISIONS, STEP));
    }

    /** Lets the compactor work for this long, and applies what it proposes. */
    private void runFor(Duration time) {
        for (long left = time.toMinutes(); left > 0; left -= 10) {
            nowMillis += TimeUnit.MINUTES.toMillis(10);
            sizeChecked().forEach(this::apply);
            ticked().forEach(this::apply);
        }
    }

    private void start(CompactionPolicy policy) {
        compactor = new HistoryCompactor(
                store, new HistoryLimit(policy, maxSize, true), new HistoryCompactor.Disks(() -> disks, () -> false),
                () -> TimeUnit.MILLISECONDS.toNanos(nowMillis),
                () -> leads, command -> {
                    if (broken) {
                        throw new IllegalStateException("closed");
                    }
                    proposed.add(command);
                    return answer;
                }, Executors.newSingleThreadScheduledExecutor());
    }

    @AfterEach
    void close() {
        compactor.close();
        store.close();
    }

    private void apply(Command command) {
        store.apply(List.of(
                new Entry(++index, 1, EntryKind.COMMAND, nowMillis, Bytes.wrap(command.toByteArray()))));
    }

    private void puts(int count) {
        puts(count, 0);
    }

    private void puts(int count, int valueBytes) {
        puts(count, ByteString.copyFrom(new byte[valueBytes]));
    }

    private void puts(int count, ByteString value) {
        Command put = Command.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8("a")).setValue(value))
                .build();
        for (int i = 0; i < count; i++) {
            apply(put);
        }
    }

    private List<Command> ticked() {
        proposed.clear();
        compactor.tick();
        return proposed;
    }

    private static Command compact(long revision) {
        return Command.newBuilder().setCompact(Compact.newBuilder().setRevision(revision).setAutomatic(true)).build();
    }

    private List<Command> sizeChecked() {
        proposed.clear();
        compactor.checkSize();
        return proposed;
    }

    @Test
    void historyOverItsSizeIsCompactedToNineTenthsOfIt() {
        restartWithSize(2_050_000);
        puts(21, 100_000);
        assertThat(sizeChecked()).isEmpty();
        assertThat(sizeChecked()).as("with 20 replaced values").isEmpty();
        puts(1, 100_000);
        assertThat(sizeChecked()).map(Command::getCompact)
                .containsExactly(Compact.newBuilder().setRevision(4).setAutomatic(true).build());
        assertThat(sizeChecked()).as("while that is in flight").isEmpty();
        apply(compact(4));
        answer.complete(Result.getDefaultInstance());
        assertThat(sizeChecked()).as("it is done").isEmpty();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void onlyHistoryThatTakesDiskSpaceGoesEarlyAndLeavesAWarningAndAMetric(CapturedOutput output) {
        restartWithDefaults();
        MeterRegistry registry = new SimpleMeterRegistry();
        compactor.bindTo(registry);
        disks = Map.of("kv-2", DiskSpace.newBuilder().setTotalBytes(20_000_000).setSpareBytes(-480_000).build());
        puts(100, 100_000);
        runFor(Duration.ofMinutes(30));
        assertThat(store.compactRevision()).as("10 MB of zeros").isZero();

        byte[] noise = new byte[100_000];
        new Random(1).nextBytes(noise);
        puts(1, ByteString.copyFrom(noise));
        apply(compact(101));
        puts(28, ByteString.copyFrom(noise));
        runFor(Duration.ofMinutes(30));
        assertThat(store.compactRevision()).isEqualTo(111);
        assertThat(registry.get("kv.store.history.shortened").functionCounter().count()).isEqualTo(10);
        assertThat(output).containsPattern("WARN.*revision 111 before its time.*kv-2 lacks 480000 bytes");
    }

    @Test
    void theNewestRevisionsOutliveOneCheckOfTheSize() {
        restartWithSize(1000);
        puts(3, 100_000);
        assertThat(sizeChecked()).isEmpty();
        puts(3, 100_000);
        assertThat(sizeChecked()).containsExactly(compact(3));
    }

    @Test
    void onlyALeaderWithALimitCompactsBySize() {
        puts(3, 100_000);
        assertThat(sizeChecked()).isEmpty();
        assertThat(sizeChecked()).as("without a limit").isEmpty();
        restartWithSize(1000);
        leads = false;
        assertThat(sizeChecked()).isEmpty();
        leads = true;
        assertThat(sizeChecked()).containsExactly(compact(3));
    }

    @Test
    void historyOverTheRevisionLimitIsCompacted() {
        puts(109);
        assertThat(ticked()).as("not worth an entry").isEmpty();
        puts(1);
        assertThat(ticked()).containsExactly(compact(10));
    }

    @Test
    void historyOverTheAgeLimitIsCompacted() {
        apply(compact(0));
        puts(20);
        nowMillis += MAX_AGE_MILLIS;
        puts(20);
        assertThat(ticked()).as("the revision sampled at the start of its ten seconds").containsExactly(compact(1));
        answer.complete(Result.getDefaultInstance());
        nowMillis += MAX_AGE_MILLIS;
        puts(1);
        assertThat(ticked()).containsExactly(compact(40));
    }

    /** This also holds for a store in format 1, which does not record when its revisions were written. */
    @Test
    void anIdleStoreCompactsItsLastReplacedValue() {
        puts(2);
        assertThat(ticked()).isEmpty();
        nowMillis += MAX_AGE_MILLIS - 1;
        assertThat(ticked()).isEmpty();
        nowMillis++;
        assertThat(ticked()).containsExactly(compact(2));
        apply(compact(2));
        answer.complete(Result.getDefaultInstance());
        nowMillis += MAX_AGE_MILLIS;
        assertThat(ticked()).as("nothing is left to compact").isEmpty();
    }

    @Test
    void aRarelyWrittenStoreKeepsRecentHistory() {
        for (int i = 0; i < 4; i++) {
            puts(1);
            leads = i == 3;
            assertThat(ticked()).as("after %s thirds of the age", i).hasSize(i / 3);
            nowMillis += MAX_AGE_MILLIS / 3;
        }
        assertThat(proposed).containsExactly(compact(1));
    }

    @Test
    void aSmallHistoryLasts30DaysAlthoughTheIdleNodeRestartsEveryDay() {
        restartWithDefaults();
        apply(compact(0));
        puts(3);
        for (int day = 0; day < 29; day++) {
            runFor(Duration.ofDays(1));
            restartWithDefaults();
        }
        runFor(Duration.ofHours(23));
        assertThat(store.compactRevision()).isZero();

        runFor(Duration.ofHours(4));
        assertThat(store.compactRevision()).isEqualTo(3);
        long applied = index;
        runFor(Duration.ofDays(1));
        assertThat(index).as("without history, nothing is proposed").isEqualTo(applied);
    }

    @Test
    void historyOfOverAnHourIsKeptOnlyWhileAllFitsIn128MiB() {
        restartWithDefaults();
        puts(127, 1 << 20);
        runFor(Duration.ofHours(3));
        assertThat(store.compactRevision()).as("with 126 MiB").isZero();

        puts(4, 1 << 20);
        runFor(Duration.ofMinutes(10));
        assertThat(store.revision() - store.compactRevision()).as("MiB kept of 130").isEqualTo(115);

        puts(140, 1 << 20);
        runFor(Duration.ofMinutes(40));
        assertThat(store.compactRevision()).as("the last hour stays").isEqualTo(127);
        runFor(Duration.ofMinutes(40));
        assertThat(store.revision() - store.compactRevision()).isEqualTo(115);
    }

    @Test
    void aFollowerProposesNothing() {
        puts(200);
        leads = false;
        assertThat(ticked()).isEmpty();
        leads = true;
        assertThat(ticked()).containsExactly(compact(100));
    }

    @Test
    void aProposalThatCannotBeMadeIsTriedAgain() {
        puts(200);
        broken = true;
        assertThat(ticked()).isEmpty();
        broken = false;
        assertThat(ticked()).containsExactly(compact(100));
    }

    @Test
    void oneProposalIsInFlightAtATimeAndAFailureIsRetried() {
        puts(200);
        assertThat(ticked()).hasSize(1);
        assertThat(ticked()).as("while the first is in flight").isEmpty();
        answer.completeExceptionally(new ReplicationException(ReplicationException.Reason.OUTCOME_UNKNOWN, "late"));
        answer = new CompletableFuture<>();
        assertThat(ticked()).containsExactly(compact(100));
        apply(compact(100));
        answer.complete(Result.getDefaultInstance());
        assertThat(ticked()).as("it is done").isEmpty();
    }

    @Test
    void afterARestartHistoryOutlivesItsAgeUntilWatchersCanHaveReconnected() {
        puts(3);
        compactor.start(Duration.ofDays(1), Duration.ofMillis(3 * MAX_AGE_MILLIS));
        assertThat(ticked()).isEmpty();
        nowMillis += 2 * MAX_AGE_MILLIS;
        assertThat(ticked()).isEmpty();
        nowMillis += MAX_AGE_MILLIS;
        assertThat(ticked()).map(Command::getCompact).containsExactly(Compact.newBuilder().setRevision(3).setAutomatic(true).build());
    }
}
