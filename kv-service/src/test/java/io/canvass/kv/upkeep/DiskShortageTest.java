package io.canvass.kv.upkeep;

import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.canvass.proto.kv.v1.DiskSpace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** One of two disks of 10 GiB gets tight. Sizes are in MiB, and the space of a compaction never returns. */
class DiskShortageTest {
    private final DiskShortage shortage = new DiskShortage(0.5);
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
    void onlyALastingLackCostsHistoryAndItsSpaceGetsAMinuteToReturn(boolean refused, int patience) {
        history = 2000;
        refusing = refused;
        assertThat(lostIn(patience - 1, -200, 0) + lostIn(1, 7000, 0) + lostIn(patience - 1, -200, 0)).isZero();
        assertThat(lostIn(1, -200, 0)).isEqualTo(400);
        assertThat(lostIn(59, -200, 0)).isZero();
        assertThat(lostIn(1, -200, 0)).isEqualTo(400);
    }

    @Test
    void aDeleteOfMostOfTheDiskStaysUntilWritesNeedItsSpace() {
        assertThat(lostIn(1, 1000, 100)).isZero();
        history = 8000;
        assertThat(lostIn(1, 1000, 100) + lostIn(3600, 1000, 0) + lostIn(499, 1000, 1)).isZero();
        assertThat(lostIn(1, 1000, 1)).isEqualTo(1000);
    }

    @Test
    void writesDisplaceHistoryOnlyUntilItFitsTwiceIntoTheFreeSpace() {
        for (int i = 1; i <= 100; i++) {
            history += 50;
            lostIn(1, 4000, 50);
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
            Map<String, DiskSpace> disks = Map.of("kv-1", disk(9000), "kv-2", disk(spare));
            shortage.judge(new DiskShortage.Reading(now, history << 20, writtenPerSecond << 20, refusing, disks))
                    .ifPresent(relief -> {
                        history -= relief.bytes() >> 20;
                        shortage.relieved(now);
                    });
        }
        return before - history;
    }

    private static DiskSpace disk(long spare) {
        return DiskSpace.newBuilder().setTotalBytes(10L << 30).setSpareBytes(spare << 20).build();
    }
}
