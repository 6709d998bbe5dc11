package io.canvass.chart;

import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The chart's console. */
@Tag("full")
class ConsoleTest {
    private static final String SET = "three-nodes";

    /** A new line in the settings would restart every pod. */
    @Test
    void theConsoleIsOnWithoutASetting() {
        assertThat(Chart.manifests(SET)).doesNotContain("kv.console");
        assertThat(Chart.notes(SET, Chart.KUBERNETES, Map.of())).contains("://localhost:8080/ui/");
    }

    @Test
    void theValueTurnsItOff() {
        Map<String, String> off = Map.of("console.enabled", "false");

        assertThat(Chart.manifests(SET, Chart.KUBERNETES, off)).contains("kv.console.enabled: \"false\"");
        assertThat(Chart.notes(SET, Chart.KUBERNETES, off)).doesNotContain("/ui/");
    }
}
