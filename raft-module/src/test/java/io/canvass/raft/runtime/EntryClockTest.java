package io.canvass.raft.runtime;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.Entry;
import io.canvass.raft.core.EntryKind;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EntryClockTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final long START = 20_000 * DAY;

    private final Clocks clocks = new Clocks();
    private EntryClock.Seen applied = new EntryClock.Seen(0, 0);
    private final EntryClock clock = new EntryClock(clocks, () -> applied);

    /** Simulated real time, plus an adjustable wall clock error. */
    private static final class Clocks implements Host {
        private long passedMillis;
        private long wrongByMillis;

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(passedMillis);
        }

        @Override
        public long currentTimeMillis() {
            return START + passedMillis + wrongByMillis;
        }

        @Override
        public RandomGenerator random() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Thread newThread(String name, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void parkNanos(long nanos) {
            throw new UnsupportedOperationException();
        }
    }

    private EntryClock.Seen seenNow(long millis) {
        return new EntryClock.Seen(millis, clocks.nanoTime());
    }

    @Test
    void correctWallClockIsUsed() {
        assertThat(clock.millis()).isEqualTo(START);
        clocks.passedMillis = 10_000;
        assertThat(clock.millis()).isEqualTo(START + 10_000);
    }

    @Test
    void timestampsApproachAJumpedWallClockAtAnEighthOfTheElapsedTime() {
        assertThat(clock.millis()).isEqualTo(START);
        clocks.wrongByMillis = 25 * DAY / 24;
        clocks.passedMillis = 800;
        assertThat(clock.millis()).isEqualTo(START + 900);
        clocks.wrongByMillis = -365 * DAY;
        clocks.passedMillis = 1_600;
        assertThat(clock.millis()).as("it never stands still").isEqualTo(START + 1_600);
    }

    @Test
    void aNewLeaderWhoseClockIsADayAheadContinuesFromTheEntriesOfItsPredecessor() {
        clocks.wrongByMillis = 25 * DAY / 24;
        applied = seenNow(START);
        clocks.passedMillis = 8;
        assertThat(clock.millis()).isEqualTo(START + 9);
    }

    @Test
    void reelectedLeaderContinuesFromTheTimestampsOfOtherLeaders() {
        assertThat(clock.millis()).isEqualTo(START);
        clocks.passedMillis = 50_000;
        applied = seenNow(START + 60_000);
        clocks.passedMillis = 50_080;
        assertThat(clock.millis()).as("behind the log, so it goes more slowly").isEqualTo(START + 60_070);
    }

    @Test
    void aFormerLeaderWithAWrongClockCannotCatchUpAllAtOnce() {
        assertThat(clock.millis()).isEqualTo(START);
        clocks.passedMillis = DAY;
        // The entry took a few milliseconds to be applied here.
        applied = seenNow(START + DAY - 5);
        clocks.wrongByMillis = DAY / 24;
        clocks.passedMillis = DAY + 80;
        assertThat(clock.millis()).isEqualTo(START + DAY + 85);
    }

    @Test
    void aFormerLeaderContinuesFromALogTimeThatRanSlowerThanItsOwn() {
        clock.millis();
        clocks.passedMillis = DAY;
        applied = seenNow(START + DAY - 900_000);
        clocks.passedMillis += 80;
        assertThat(clock.millis()).isEqualTo(START + DAY - 900_000 + 90);
    }

    @Test
    void aNewLeaderContinuesFromEntriesThatItHasNotYetApplied() {
        applied = seenNow(START);
        clocks.passedMillis = DAY;
        append(START + DAY - 900_000);
        clocks.passedMillis += 80;
        assertThat(clock.millis()).isEqualTo(START + DAY - 900_000 + 90);
    }

    @Test
    void aFormerLeaderForgetsTheTimestampOfAnEntryThatWasReplaced() {
        applied = seenNow(START);
        clocks.passedMillis = DAY;
        append(clock.millis());
        append(START + DAY - 900_000);
        clocks.passedMillis += 80;
        assertThat(clock.millis()).isEqualTo(START + DAY - 900_000 + 90);
    }

    private void append(long millis) {
        clock.appended(List.of(
                new Entry(1, 1, EntryKind.COMMAND, millis, Bytes.EMPTY), new Entry(2, 2, EntryKind.LEADER_CHANGE, 0, Bytes.EMPTY)));
    }

    @Test
    void manyProposalsInOneMillisecondDoNotStopTheTime() {
        clock.millis();
        clocks.wrongByMillis = DAY;
        for (int i = 0; i < 100; i++) {
            clocks.passedMillis++;
            append(clock.millis());
            append(clock.millis());
        }
        assertThat(clock.millis()).isBetween(START + 110, START + 113);
    }
}
