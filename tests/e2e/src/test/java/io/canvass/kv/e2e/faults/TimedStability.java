package io.canvass.kv.e2e.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each scenario of {@link Stability}, or those of {@code -Dcanvass.stability}, for {@code -Dcanvass.stability.time}. */
@Timeout(value = 1, unit = TimeUnit.DAYS)
@EnabledIf(value = "io.canvass.kv.e2e.harness.Namespaces#mayDelayLinks", disabledReason = "needs cc, network namespaces and TUN devices")
@Tag("timed")
@Tag("alone")
class TimedStability {
    static List<String> scenarios() {
        String named = System.getProperty("canvass.stability", "");
        return named.isEmpty() ? Stability.SCENARIOS : List.of(named.split(","));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void theLeaderStays(String scenario) throws IOException, InterruptedException {
        Duration length = Duration.parse(System.getProperty("canvass.stability.time", "PT10M"));
        Namespaces.run(Stability.class, length.plusMinutes(10), List.of(scenario, length.toString()), Repository.imageApplication());
    }
}
