package io.canvass.kv.store;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.Idempotency;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Checks {@link RetryRun}: no write is applied twice, and no write that was reported as not applied is applied.
 * {@code -Dretry.seeds=N} sets the number of runs, and {@code -Dretry.first=N} the first seed.
 */
@Tag("full")
class RetryModelTest {
    @TempDir
    Path directory;

    private Map<String, Integer> run(long seed, int rounds, UnaryOperator<Command> fault) {
        try (RetryRun run = new RetryRun(directory.resolve("seed-" + seed), seed, fault)) {
            return run.run(rounds);
        } catch (AssertionError e) {
            throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private static UnaryOperator<Command> changing(UnaryOperator<Idempotency.Builder> change) {
        return command -> command.hasIdempotency()
                ? command.toBuilder().setIdempotency(change.apply(command.getIdempotency().toBuilder())).build()
                : command;
    }

    @Test
    void retriesAndDelayedCopiesChangeNoResult() {
        check(1);
    }

    @Test
    @Tag("long")
    void retriesAndDelayedCopiesChangeNoResultInAStoreThatIsFloodedAgain() {
        check(2);
    }

    private void check(int rounds) {
        long first = Long.getLong("retry.first", 1);
        Map<String, Integer> seen = new TreeMap<>();
        for (long seed = first; seed < first + Long.getLong("retry.seeds", 1); seed++) {
            run(seed, rounds, UnaryOperator.identity()).forEach((what, count) -> seen.merge(what, count, Integer::sum));
        }
        System.out.println("Answers: " + seen);
        assertThat(seen).containsKeys("applied", "rejected", "replayed", "replayed large", "RESULT_DISCARDED", "DEADLINE_PASSED",
                "SINCE_UNKNOWN", "PART_TOO_EARLY", "PART_TOO_LATE");
    }

    @Test
    void theModelFindsTheEvictionsOfProtocolVersion7() {
        UnaryOperator<Command> released = changing(once -> once.clearGuaranteed().clearSinceMillis().clearPart());
        try (RetryRun run = new RetryRun(directory.resolve("released"), 1, released)) {
            assertThatThrownBy(run::runWithinTheMinimumAge).hasMessageMatching("(?s).*(applied twice|reported as not applied).*");
        }
    }

    @Test
    void theModelFindsAMissingDeadline() {
        UnaryOperator<Command> endless = changing(once -> once.getSinceMillis() > 0 ? once.clearSinceMillis() : once);
        try (RetryRun run = new RetryRun(directory.resolve("endless"), 1, endless)) {
            assertThatThrownBy(run::runPastExpiry).hasMessageMatching("(?s).*(applied twice|reported as not applied).*");
        }
    }

    @Test
    void theModelFindsLinesOutOfOrder() {
        assertThatThrownBy(() -> run(1, 1, changing(Idempotency.Builder::clearPart))).hasMessageContaining("out of order");
    }
}
