package io.canvass.raft.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Shows that the checks can fail. Each fault must apply to the current source, and each quick check that it names must
 * fail with the fault and pass without it.
 */
class PlantedFaultFilesTest {
    private static final Variant UNCHANGED = Variant.unchanged();

    static List<Fault> faults() {
        return Fault.all();
    }

    static Set<QuickCheck> quickChecks() {
        Set<QuickCheck> checks = new LinkedHashSet<>();
        faults().forEach(fault -> checks.addAll(fault.caughtBy()));
        return checks;
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Tag("long")
    void eachFaultIsCaughtByTheChecksThatItNames(Fault fault) {
        Variant variant = Variant.of(fault);
        for (QuickCheck check : fault.caughtBy()) {
            assertThat(check.run(variant)).as(check.toString()).matches(Finding::caught, "catches " + fault);
        }
    }

    @Test
    void eachOfTheFourLocksIsShownByAScript() {
        for (int lock = 1; lock <= 4; lock++) {
            String title = "Lock " + lock + ":";
            assertThat(faults().stream().filter(fault -> fault.title().startsWith(title)))
                    .isNotEmpty()
                    .allSatisfy(fault -> assertThat(fault.caughtBy()).anyMatch(check -> check.word().equals("script")));
        }
    }

    @Test
    void tableListsEveryFault() throws IOException {
        String table = Files.readString(Path.of("src/test/resources/planted-faults.md"));
        List<String> rows = table.lines().filter(line -> line.startsWith("| [")).toList();

        assertThat(rows).as("scripts/planted-faults regenerates the table").hasSameSizeAs(faults());
        for (int i = 0; i < rows.size(); i++) {
            assertThat(rows.get(i)).startsWith(FaultTable.beginningOf(faults().get(i)));
        }
    }

    @ParameterizedTest
    @MethodSource("quickChecks")
    @Tag("long")
    void eachCheckPassesOnTheUnchangedSource(QuickCheck check) {
        assertThat(check.run(UNCHANGED)).as(check.toString()).matches(finding -> !finding.caught(), "finds nothing");
    }
}
