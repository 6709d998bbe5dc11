package io.canvass.kv.node.maintenance.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import io.canvass.kv.store.CompactionPolicy;
import io.canvass.proto.kv.v1.DiskSpace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** One of two disks of 10 GiB gets tight. Sizes are in MiB, and a compaction frees nothing. */
class DiskShortageTest {
    private final DiskShortage shortage = new DiskShortage(
            new HistoryLimit(new CompactionPolicy(1, 1, 1), Optional.empty(), true).timesSpare());
    private final Map<String, DiskSpace> disks = new HashMap<>(Map.of("kv-1", disk(9000)));
    private long compactRevision;
    private boolean rewriting;

    /** Adds to the tight disk's report. */
    private UnaryOperator<DiskSpace.Builder> report = disk -> disk.setFreedRevision(compactRevision);

    private long seconds;
    private long history;
    private boolean refusing;

    @ParameterizedTest
    @CsvSource({"-640, false", "-640, true", "-100, true", "0, true", "1, false"})
    void aSmallHistorySurvivesAnyDip(long spare, boolean refused) {
        history = 128;
        refusing = refused;
        assertThat(lostIn(3600, spare, 1)).isZero();
    }

    @Test
    void aHistoryThatCannotEndTheShortageStays() {
        history = 500;
        refusing = true;
        assertThat(lostIn(3600, -501, 1)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, 60", "true, 20"})
    void onlyALastingLackCostsHistory(boolean refused, int patience) {
        history = 2000;
        refusing = refused;
        assertThat(lostIn(patience - 1, -200, 0) + lostIn(1, 7000, 0) + lostIn(patience - 1, -200, 0)).isZero();
        assertThat(lostIn(1, -200, 0)).isEqualTo(400);
        assertThat(lostIn(patience - 1, -200, 0)).isZero();
        assertThat(lostIn(1, -200, 0)).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({"0, 400", "1, 0"})
    void aNodeThatFreesSpaceSlowlyCostsNoFurtherHistory(long compactedByEarlierLeader, long lost) {
        history = 2000;
        compactRevision = compactedByEarlierLeader;
        report = disk -> disk.setFreedRevision(0);
        assertThat(lostIn(3600, -200, 0)).isEqualTo(lost);

        report = disk -> disk.setFreedRevision(1);
        assertThat(lostIn(59, -200, 0)).isZero();
        assertThat(lostIn(3600, -200, 0)).isEqualTo(400);
    }

    @Test
    void aSnapshotThatShrinksSlowlyCostsNoFurtherHistory() {
        history = 2000;
        report = UnaryOperator.identity();
        assertThat(lostIn(61, -200, 0)).isEqualTo(400);
        rewriting = true;
        assertThat(lostIn(3600, -200, 0)).isZero();
        rewriting = false;
        assertThat(lostIn(60, -200, 0)).isEqualTo(400);
    }

    @Test
    void aLeaderThatHandsOverSlowlyWaitsAsLongAsItsSuccessorWould() {
        history = 2000;
        refusing = true;
        disks.put("kv-3", disk(9000));
        assertThat(lostIn(60, -200, 0)).isZero();
    }

    @Test
    void aDeleteOfMostOfTheDiskStaysUntilWritesNeedItsSpace() {
        assertThat(lostIn(1, 1000, 100)).isZero();
        history = 8000;
        assertThat(lostIn(1, 1000, 100) + lostIn(3600, 1000, 0) + lostIn(499, 1000, 1)).isZero();
        assertThat(lostIn(1, 1000, 1)).isEqualTo(1000);
    }

    @Test
    void writesDisplaceHistoryOnlyUntilItFitsThreeTimesIntoTheFreeSpace() {
        for (int i = 1; i <= 100; i++) {
            history += 50;
            lostIn(1, 6000, 50);
            assertThat(history).isBetween(Math.min(50L * i, 2000), 2050L);
        }
    }

    @Test
    void keysThatAreDeletedOnAFullDiskFreeTheirSpaceAtOnce() {
        refusing = true;
        assertThat(lostIn(1, -130, 0)).isZero();
        history = 100;
        assertThat(lostIn(1, -130, 0)).isEqualTo(100);
    }

    private long lostIn(int time, long spare, long writtenPerSecond) {
        long before = history;
        for (int i = 0; i < time; i++) {
            long now = TimeUnit.SECONDS.toNanos(++seconds);
            disks.put("kv-2", report.apply(disk(spare).toBuilder()).build());
            DiskShortage.Reading reading = new DiskShortage.Reading(
                    now, compactRevision, history << 20, writtenPerSecond << 20, refusing, rewriting, disks);
            shortage.judge(reading).ifPresent(relief -> {
                history -= relief.bytes() >> 20;
                shortage.relieved(now, ++compactRevision);
            });
        }
        return before - history;
    }

    private static DiskSpace disk(long spare) {
        return DiskSpace.newBuilder().setTotalBytes(10L << 30).setSpareBytes(spare << 20).build();
    }
}
