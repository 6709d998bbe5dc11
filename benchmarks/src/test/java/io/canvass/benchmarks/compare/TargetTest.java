package io.canvass.benchmarks.compare;

import java.util.stream.DoubleStream;

import io.canvass.benchmarks.load.Sample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class TargetTest {
    @Test
    void usesTheMedianOfRatiosAndNotTheRatioOfMedians() {
        Verdict verdict = Target.rate(3).judge("job", series(1, 0, 20, 60, 80), series(1, 0, 10, 20, 40), "");
        assertThat(verdict.ratio()).startsWith("2.00x (2.00 to 3.00)");
        assertThat(verdict.outcome()).isEqualTo("MISSED rate");
    }

    @ParameterizedTest
    @CsvSource({
        "30, 5, 0, 10, met",
        "30, 6, 0, 10, MISSED p99",
        "29, 6, 0, 10, MISSED rate and p99",
        "30, 5, 2, 10, INVALID: 2 requests failed",
        "30, 5, 0, 0, INVALID: a run completed no requests",
    })
    void checksRateLatencyAndErrors(double rate, double p99, long errors, double peerRate, String outcome) {
        assertThat(new Target(3, 0.5).judge("job", series(p99, errors, rate), series(10, 0, peerRate), "; note").outcome())
                .isEqualTo(outcome + "; note");
    }

    @ParameterizedTest
    @CsvSource({"10, 0, met", "9, 0, MISSED", "20, 1, INVALID: 1 requests failed"})
    void checksACostAgainstThePeers(double rate, long errors, String outcome) {
        assertThat(Target.judgeCost("job", series(1, errors, rate), series(1, 0, 10), Sample::cpuMicros, "us", 1, "").outcome()).isEqualTo(outcome);
    }

    private static Series series(double p99, long errors, double... rates) {
        return new Series("system", DoubleStream.of(rates).mapToObj(rate -> new Sample(rate, 0, p99, 0, 1 / rate, 0, 0, errors)).toList());
    }
}
