package io.canvass.raft.exploration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeoutException;

import io.canvass.raft.planted.Fault;
import io.canvass.raft.planted.Variant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Removes the safeguards against stale pre-vote grants and those of the failover rules (see
 * {@code docs/design/elections.md}), and checks that the exploration finds the resulting violations. Each path is compared
 * with a stored transcript; {@code -Dexploration.update=true} regenerates the transcripts.
 */
@Tag("full")
class ExplorationOfFaultsTest {
    private static final Path FOLDER = Path.of("src/test/resources/exploration");
    /** This timeout only guards against a search that never ends. */
    private static final Duration AT_MOST = Duration.ofMinutes(8);

    private static List<String> explore(String fault, String world) throws TimeoutException {
        Variant variant = Variant.of(Fault.read(FOLDER.resolve(fault + ".fault")));
        return variant.ask(FirstFinding.class.getName(), Arrays.asList(world.split(" ", -1)), AT_MOST);
    }

    @ParameterizedTest
    @CsvSource({
        "locks-1-and-3, --timeouts 2 --in-flight 3 --heartbeats 0, NoCandidateWithoutGrantsOfItsRound",
        "lock-1-contact-not-noted, --led 1 --timeouts 2, NoCandidateWithoutGrantsOfItsRound",
        "lock-2-any-round-counts, --timeouts 2 --in-flight 3 --heartbeats 0, NoCandidateWithoutGrantsOfItsRound",
        "lock-3-no-guard, --timeouts 2 --in-flight 3 --pauses 1, NoCandidateWithoutGrantsOfItsRound",
        "lock-3-timer-not-asked, --timeouts 2 --in-flight 3 --pauses 1, NoCandidateWithoutGrantsOfItsRound",
        "lock-4-next-round-at-once, --led 1 --timeouts 2, RoundsBeginByTimer",
        "lock-4-short-backoff, --led 1 --timeouts 2, RepeatsAreBounded"
    })
    void removingALockYieldsTheShortestPathToAViolation(String fault, String world, String invariant)
            throws IOException, TimeoutException {
        assertCaught(fault, world, invariant);
    }

    @ParameterizedTest
    @CsvSource({
        "protection-until-the-timer, --led 1 --timeouts 1 --pauses 1, ProtectionEnds",
        "turns-all-at-once, --timeouts 1 --in-flight 3 --heartbeats 0, FollowersTakeTurns",
        "evidence-stale, --led 1 --evidence 1, OnlyValidEvidenceCounts",
        "evidence-under-a-lease, --led 1 --evidence 1 --lease-reads 1, OnlyValidEvidenceCounts",
        "evidence-outlasts-contact, --led 1 --evidence 1, ContactUndoesEvidence",
        "evidence-and-an-old-peer, --led 1 --evidence 1 --old-peer 1, EvidenceNeedsAMajority",
        "evidence-costs-the-turn, --led 1 --timeouts 0 --turns 4 --evidence 1 --in-flight 2 --heartbeats 0, EvidenceDelaysNothing",
        "repeats-one-more, --led 1 --timeouts 0 --turns 4 --evidence 1 --in-flight 2 --heartbeats 0, RepeatsAreBounded"
    })
    @Tag("long")
    void breakingAFailoverRuleYieldsTheShortestPathToAViolation(String fault, String world, String invariant)
            throws IOException, TimeoutException {
        assertCaught(fault, world, invariant);
    }

    private static void assertCaught(String fault, String world, String invariant) throws IOException, TimeoutException {
        List<String> found = explore(fault, world);
        assertThat(found.getFirst()).isEqualTo("caught");
        assertThat(found.get(1)).startsWith(invariant + " after ");

        List<String> told = new ArrayList<>(List.of("scripts/explore " + world + ": " + found.get(1), ""));
        told.addAll(found.subList(2, found.size()));
        String printed = String.join("\n", told) + "\n";
        Path kept = FOLDER.resolve(fault + ".txt");
        if (Boolean.getBoolean("exploration.update")) {
            Files.writeString(kept, printed, StandardCharsets.UTF_8);
        }
        assertThat(kept).as("-Dexploration.update=true creates it").exists();
        assertThat(printed).isEqualTo(Files.readString(kept, StandardCharsets.UTF_8));
    }

    /** Each of these faults removes one of two redundant checks. */
    @ParameterizedTest
    @CsvSource({
        "lock-1-round-stays-open",
        "lock-2-round-id-not-compared",
        "lock-2-correlation-not-compared",
        "lock-3-contact-not-asked"
    })
    @Tag("long")
    void removingARedundantCheckViolatesNothing(String fault) throws TimeoutException {
        List<String> found = explore(fault, "--timeouts 2 --in-flight 3 --heartbeats 0");
        assertThat(found.getFirst()).isEqualTo("missed");
        assertThat(found.get(1)).startsWith("all of its states: ");
    }
}
