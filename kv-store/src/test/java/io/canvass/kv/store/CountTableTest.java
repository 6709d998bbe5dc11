package io.canvass.kv.store;

import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.CountTable.Change;
import io.canvass.kv.store.CountTable.Cut;
import io.canvass.kv.store.CountTable.Split;
import io.canvass.kv.store.CountTable.Survey;
import io.canvass.kv.store.model.KeySpan;
import io.canvass.kv.store.model.StoreState;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The races between a batch, a survey and a reader that a store cannot be made to repeat. */
class CountTableTest {
    private static final StoreState FIRST = state(10, 100);
    private static final KeySpan BELOW_M = KeySpan.between(Bytes.EMPTY, Bytes.ofUtf8("m"));

    private final CountTable table = new CountTable();

    private static StoreState state(long revision, long keys) {
        return new StoreState(revision, 1, revision, 0, keys, 0);
    }

    private static Change created(String key, long revision) {
        return new Change(Bytes.ofUtf8(key).array(), revision, 1);
    }

    @BeforeEach
    void start() {
        table.start(FIRST, new CountTable.Sizes(10, 1 << 20, 16 << 10));
    }

    private static boolean splitAtM(Survey survey, StoreState view) {
        List<Cut> cuts = List.of(new Cut(Bytes.ofUtf8("m").array(), 40));
        return survey.finish(view, List.of(new Split(survey.large().getFirst(), cuts, 60)));
    }

    private Optional<Long> belowM(StoreState view, long revision) {
        return table.within(BELOW_M, view, revision, revision).map(CountTable.Counted::keys);
    }

    @Test
    void aSurveyIncludesABatchThatItsViewDoesNotShowYet() {
        StoreState second = state(11, 102);
        table.beforeWrite(FIRST, second, List.of(created("a", 11), created("z", 11)));

        assertThat(splitAtM(table.survey(), FIRST)).isTrue();
        assertThat(belowM(second, 11)).contains(41L);
        assertThat(belowM(FIRST, 10)).isEmpty();
    }

    @Test
    void aViewFromBeforeAMigrationNeitherSplitsNorReadsTheTable() {
        StoreState migrating = new StoreState(11, 1, 10, 0, 100, 0, true);
        StoreState migrated = new StoreState(12, 1, 10, 0, 100, 0);
        table.beforeWrite(FIRST, migrating, List.of());
        assertThat(table.isDue()).isFalse();
        table.beforeWrite(migrating, migrated, List.of());

        assertThat(splitAtM(table.survey(), FIRST)).isFalse();
        assertThat(splitAtM(table.survey(), migrated)).isTrue();
        assertThat(belowM(migrated, 10)).contains(40L);
        assertThat(belowM(FIRST, 10)).isEmpty();
    }

    @Test
    void aSurveyThatWouldKeepTooManyChangesIsVoid() {
        Survey survey = table.survey();
        table.beforeWrite(FIRST, state(11, 101), List.of(created("a".repeat(5 << 20), 11)));

        assertThat(splitAtM(survey, FIRST)).isFalse();
        assertThat(table.isDue()).isTrue();
    }

    @Test
    void theJournalForgetsItsOldestRevisionsAtItsLimit() {
        splitAtM(table.survey(), FIRST);
        for (long at = 11; at <= 5010; at++) {
            table.beforeWrite(state(at - 1, at + 89), state(at, at + 90), List.of(created("a" + at, at)));
        }

        assertThat(table.heapBytes()).isLessThan(17 << 10);
        assertThat(belowM(state(5010, 5100), 4510)).contains(4540L);
        assertThat(belowM(state(5010, 5100), 1000)).isEmpty();
    }
}
