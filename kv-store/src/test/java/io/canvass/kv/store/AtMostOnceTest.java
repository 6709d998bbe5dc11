package io.canvass.kv.store;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.canvass.kv.store.model.ApplyLimits;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Refused.Reason;
import io.canvass.proto.kv.v1.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.store.KeyedCommands.get;
import static io.canvass.kv.store.KeyedCommands.keyed;
import static io.canvass.kv.store.KeyedCommands.operation;
import static io.canvass.kv.store.KeyedCommands.part;
import static io.canvass.kv.store.KeyedCommands.since;
import static io.canvass.kv.store.KeyedCommands.txn;
import static io.canvass.kv.store.TestLog.TIMESTAMP_MILLIS;
import static io.canvass.kv.store.TestLog.add;
import static io.canvass.kv.store.TestLog.applyAll;
import static io.canvass.kv.store.TestLog.applyLater;
import static io.canvass.kv.store.TestLog.delete;
import static io.canvass.kv.store.TestLog.mustNotExist;
import static io.canvass.kv.store.TestLog.once;
import static io.canvass.kv.store.TestLog.provided;
import static io.canvass.kv.store.TestLog.put;
import static io.canvass.kv.store.TestLog.returningPrevious;
import static io.canvass.kv.store.model.ApplyLimits.MAX_RECEIPTS;
import static io.canvass.kv.store.model.ApplyLimits.MIN_RESULT_MILLIS;
import static io.canvass.kv.store.model.ApplyLimits.RECEIPT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

/** The limits and boundaries of stored results from protocol version 8 on. */
@Tag("gate")
class AtMostOnceTest extends StoreTest {
    private static final Command ADD = keyed("k", add("n", 1));
    private static final String LARGE = "x".repeat(2000);

    private static Result replayed(Result first) {
        return first.toBuilder().setReplayed(true).build();
    }

    private static Reason why(Result result) {
        return result.getRefused().getReason();
    }

    private static Command line(long number, long after) {
        return part("batch", number, after, keyed("line" + number, put("k", "line " + number)));
    }

    private void storeResults(long count) {
        applyAll(store, IntStream.range(0, (int) count).mapToObj(i -> keyed("other" + i, delete("none"))).toList());
    }

    private void evictLargeResults() {
        apply(put("big", "x".repeat(1_000_000)));
        for (int i = 0; i < 10; i++) {
            apply(keyed("read" + i, txn(Stream.generate(() -> get("big")).limit(8))));
        }
    }

    @Test
    void aResultOutlivesAnyNumberOfOthersUntilItsMinimumAge() {
        Result first = apply(ADD);
        storeResults(MAX_RECEIPTS + 100);

        assertThat(applyLater(store, MIN_RESULT_MILLIS, ADD)).isEqualTo(replayed(first));
        assertThat(ResultUsage.of(store)).isEqualTo(new ResultUsage(MAX_RECEIPTS + 101, 0, 0));

        applyLater(store, MIN_RESULT_MILLIS + 1, put("x", ""));
        assertThat(ResultUsage.of(store).evicted()).as("by one entry").isEqualTo(ApplyLimits.MAX_EVICTED_RESULTS);
        IntStream.range(0, 10).forEach(_ -> apply(put("x", "")));
        assertThat(ResultUsage.of(store)).isEqualTo(new ResultUsage(MAX_RECEIPTS, 101, 0));
    }

    @Test
    void aResultLastsADayUnderLightLoad() {
        Command large = keyed("large", returningPrevious(put("a", "2")));
        apply(put("a", LARGE));
        Result first = apply(ADD);
        Result firstLarge = apply(large);
        apply(TestLog.compact(store.revision()));

        assertThat(applyLater(store, RECEIPT_MILLIS, ADD)).isEqualTo(replayed(first));
        assertThat(apply(large)).as("although history is compacted").isEqualTo(replayed(firstLarge));
        applyLater(store, RECEIPT_MILLIS + 1, put("x", ""));
        assertThat(ResultUsage.of(store)).isEqualTo(new ResultUsage(0, 2, 0));
    }

    @Test
    void anExpiredKeyCanBeUsedAgainBeforeItsRowIsEvicted() {
        storeResults(3 * ApplyLimits.MAX_EVICTED_RESULTS);
        apply(ADD);

        Result second = applyLater(store, RECEIPT_MILLIS + 1, ADD);
        IntStream.range(0, 5).forEach(_ -> apply(put("x", "")));

        assertThat(second.getAdded().getValue()).isEqualTo(2);
        assertThat(apply(ADD)).isEqualTo(replayed(second));
        assertThat(ResultUsage.of(store).stored()).isEqualTo(1);
    }

    @Test
    void aResultOfAnEarlierFormatIsReplayedUntilItExpires() {
        Result first = apply(once("k", "digest", add("n", 1)));

        assertThat(apply(ADD)).isEqualTo(replayed(first));
        crashAndRestart();
        assertThat(applyLater(store, RECEIPT_MILLIS, ADD)).isEqualTo(replayed(first));
        applyLater(store, RECEIPT_MILLIS + 1, put("x", ""));
        assertThat(ResultUsage.of(store)).isEqualTo(new ResultUsage(0, 1, 0));
    }

    @Test
    void anUnmarkedCommandAfterAMarkedOneFollowsTheSameRules() {
        Result first = apply(ADD);

        assertThat(apply(once("k", "digest", add("n", 1)))).isEqualTo(replayed(first));
    }

    @Test
    void everyKindOfLargeResultIsRebuiltFromHistory() {
        String longKey = "k".repeat(1000);
        Stream.of("a", "b", "c", "d", "e").forEach(key -> apply(put(key, key + LARGE)));
        List<Command> commands = List.of(
                keyed("1", returningPrevious(put("a", "new"))),
                keyed("2", returningPrevious(delete("b"))),
                keyed("3", returningPrevious(provided(mustNotExist(), put("c", "new")))),
                keyed("4", add("d", 1)),
                keyed("5", txn(Stream.of(get("e"), operation(returningPrevious(put("e", "new"))), get("e"), get("none")))),
                keyed("6", add(longKey, 1)),
                keyed("7", provided(mustNotExist(), put(longKey, "new"))));
        List<Result> first = applyAll(store, commands);
        Stream.of("a", "b", "c", "d", "e").forEach(key -> apply(put(key, "later")));
        evictLargeResults();

        assertThat(applyAll(store, commands)).isEqualTo(first.stream().map(AtMostOnceTest::replayed).toList());
        assertThat(ResultUsage.of(store).largeBytes()).isLessThanOrEqualTo(ApplyLimits.MAX_RECEIPT_BYTES);
    }

    @Test
    void aLargeResultThatCannotBeRebuiltIsStillNotAppliedAgain() {
        apply(put("a", LARGE));
        Command compacted = keyed("1", returningPrevious(put("a", "new")));
        Command many = keyed("2", txn(IntStream.range(0, 200).mapToObj(i -> operation(put("k" + i, "")))));
        List<Result> first = applyAll(store, List.of(compacted, many));
        evictLargeResults();
        apply(TestLog.compact(store.revision()));
        long revision = store.revision();

        List<Result> again = applyAll(store, List.of(compacted, many));

        assertThat(again).allMatch(result -> why(result) == Reason.RESULT_DISCARDED && result.getReplayed());
        assertThat(again.stream().map(Result::getRevision)).isEqualTo(first.stream().map(Result::getRevision).toList());
        assertThat(store.revision()).isEqualTo(revision);
    }

    @Test
    void aWriteRunsUntilItsDeadlineAndIsReplayedAfterIt() {
        Command timely = since(TIMESTAMP_MILLIS, ADD);
        assertThat(applyLater(store, MIN_RESULT_MILLIS, timely).hasAdded()).isTrue();

        Result late = applyLater(store, MIN_RESULT_MILLIS + 1, since(TIMESTAMP_MILLIS, keyed("other", add("n", 1))));

        assertThat(why(late)).isEqualTo(Reason.DEADLINE_PASSED);
        assertThat(apply(timely).getReplayed()).isTrue();
        assertThat(value("n")).isEqualTo("1");
    }

    @Test
    void aWriteWithoutAKnownTimeIsRefusedAndGetsTheTime() {
        for (long unknown : new long[] {0, -1, TIMESTAMP_MILLIS + 1}) {
            Result refused = apply(since(unknown, ADD));
            assertThat(why(refused)).isEqualTo(Reason.SINCE_UNKNOWN);
            assertThat(refused.getTimeMillis()).isEqualTo(TIMESTAMP_MILLIS);
        }
        assertThat(apply(since(TIMESTAMP_MILLIS, ADD)).getAdded().getValue()).isEqualTo(1);
    }

    @Test
    void aPartRunsOnlyAfterItsPredecessorAndNeverAfterALaterPart() {
        assertThat(why(apply(line(3, 1)))).isEqualTo(Reason.PART_TOO_EARLY);
        assertThat(apply(line(1, 0)).hasWritten()).isTrue();
        assertThat(apply(line(3, 1)).hasWritten()).isTrue();

        assertThat(why(apply(line(2, 1)))).isEqualTo(Reason.PART_TOO_LATE);
        assertThat(apply(line(1, 0)).getReplayed()).isTrue();
        assertThat(why(apply(line(4, 4)))).isEqualTo(Reason.INVALID);
        assertThat(value("k")).isEqualTo("line 3");
    }

    @Test
    void aSeriesOutlivesTheResultsOfItsFirstParts() {
        apply(line(1, 0));
        storeResults(MAX_RECEIPTS);
        applyLater(store, MIN_RESULT_MILLIS, line(2, 1));
        applyLater(store, MIN_RESULT_MILLIS + 1, put("x", ""));

        assertThat(why(apply(line(1, 0)))).isEqualTo(Reason.PART_TOO_LATE);
        assertThat(apply(line(2, 1)).getReplayed()).isTrue();
        assertThat(apply(line(3, 2)).hasWritten()).isTrue();
    }
}
