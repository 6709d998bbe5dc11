package io.canvass.benchmarks.compare;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class FailoverTargetTest {
    @ParameterizedTest
    @CsvSource({
        "KILL, 3, 0.12, 0.4, 0.1, met",
        "KILL, 3, 0.11, 0.3, 0.11, MISSED ratio",
        "KILL, 3, 0.13, 0.41, 0.09, 'MISSED p50, p99'",
        "KILL, 5, 0.12, 2, NaN, met",
        "PAUSE, 3, 1.1, 1.51, 0.9, MISSED p99",
        "PAUSE, 5, 1.11, 2, NaN, MISSED p50",
    })
    void namesEachLimitThatWasMissed(Fault fault, int voters, double median, double p99, double share, String verdict) {
        assertThat(FailoverTarget.of(fault, voters).judge(median, p99, share)).isEqualTo(verdict);
    }
}
