package io.canvass.kv.node.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.canvass.raft.planted.Fault;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that the checks of {@link ServiceRunsTest} catch each injected fault in {@code src/test/resources/planted}.
 * raft-module/src/test/resources/planted/README.md describes the file format.
 */
class PlantedStoreFaultsTest {
    static List<Fault> faults() {
        return Fault.all();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("faults")
    void eachFaultIsCaughtByTheRunsThatItNames(Fault fault) {
        assertThat(fault.found()).isNotEmpty().allSatisfy((check, finding) -> {
            assertThat(finding).as(check + " on " + fault).isPresent();
            // The failure must be an invariant violation, not a compile error or a harness failure.
            assertThat(finding.orElseThrow()).as(check).containsPattern("seeds, [A-Z][A-Za-z]+: ");
        });
    }

    @Test
    void theTableListsEveryFault() throws IOException {
        String text = Files.readString(Path.of("src/test/resources/planted-faults.md"));
        assertThat(faults()).isNotEmpty().allSatisfy(fault -> assertThat(text).contains("| " + fault.title() + " |"));
    }
}
