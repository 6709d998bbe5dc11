package io.canvass.raft.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.canvass.raft.planted.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

/** {@code -Dsimulation.seeds=N} sets the number of runs. */
class ProgressRunsTest {
    private static final long FEW_SEEDS = 3;

    @Test
    void leadershipMovesIfThatHelpsAndStaysOtherwise() {
        run(1, Long.getLong("simulation.seeds", FEW_SEEDS));
    }

    @Test
    @Tag("full")
    void itDoesSoInMoreSeeds() {
        run(FEW_SEEDS + 1, 10L * ProgressRun.KINDS);
    }

    private static void run(long first, long last) {
        assertAll(LongStream.rangeClosed(first, last).<Executable>mapToObj(seed -> () -> ProgressRun.run(seed)));
    }

    static List<Fault> faults() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/planted/progress"))) {
            return files.sorted().map(Fault::read).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Tag("long")
    void eachInjectedFaultIsCaught(Fault fault) {
        assertThat(fault.found()).isNotEmpty().allSatisfy((check, finding) -> {
            System.out.println(fault + ": " + finding.orElse("missed"));
            assertThat(finding).as(check).isPresent();
        });
    }
}
