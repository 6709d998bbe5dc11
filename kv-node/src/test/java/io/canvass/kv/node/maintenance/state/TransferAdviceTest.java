package io.canvass.kv.node.maintenance.state;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class TransferAdviceTest {
    private long stateBytes;
    private long writtenBytes = 50L << 30;
    private long nowSeconds = 1000;

    private TransferAdvice advice(long bytesPerSecond) {
        return new TransferAdvice(new TransferAdvice.Limits(16L << 30, 1L << 30, bytesPerSecond),
                () -> stateBytes, () -> writtenBytes, () -> TimeUnit.SECONDS.toNanos(nowSeconds));
    }

    private void write(TransferAdvice advice, long bytesPerSecond, long seconds) {
        for (long passed = 0; passed < seconds; passed += 10) {
            nowSeconds += 10;
            writtenBytes += 10 * bytesPerSecond;
            advice.check();
        }
    }

    @Test
    void aStateThatNearsTheLimitOfVerificationCausesOneWarning(CapturedOutput output) {
        TransferAdvice advice = advice(0);
        stateBytes = 12L << 30;
        advice.check();
        assertThat(output).doesNotContain("kv.backup.max-verify-size");
        stateBytes = 13L << 30;
        advice.check();
        advice.check();
        assertThat(output).containsOnlyOnce("has 13312 MiB, and this node verifies snapshots of up to 16384 MiB");
    }

    @ParameterizedTest
    @CsvSource({
        "10, 0, 4096, 0", "10, 0, 4200, 1", "100, 0, 400, 0", "100, 0, 420, 1", "100, 0, 0, 0", "0, 0, 100000, 0",
        "1, 0, 40000, 0", "1, 1, 500, 0", "1, 1, 520, 1", "10, 1000, 4200, 1"
    })
    void writesThatWouldFillHalfOfTheHeldLogDuringATransferCauseOneWarning(
            long stateGib, long limitMibPerSecond, long writtenKibPerSecond, int warnings, CapturedOutput output) {
        stateBytes = stateGib << 30;
        write(advice(limitMibPerSecond << 20), writtenKibPerSecond << 10, 3600);
        assertThat(output.getAll().lines().filter(line -> line.contains("kv.raft.log.hold-size"))).hasSize(warnings);
    }

    @Test
    void aBurstThatTheLogCanHoldCausesNoWarning(CapturedOutput output) {
        stateBytes = 100L << 30;
        TransferAdvice advice = advice(0);
        write(advice, 5 << 20, 60);
        write(advice, 0, 3600);
        assertThat(output).doesNotContain("kv.raft.log.hold-size");
    }
}
