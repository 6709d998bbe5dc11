package io.canvass.kv.node.maintenance.state;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

import io.canvass.kv.node.support.disk.FreeSpace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class DiskAdviceTest {
    private long stateBytes = 2L << 30;

    @Test
    void aDiskThatItsStateOutgrowsCausesOneWarningWithTheNeededSize(CapturedOutput output) {
        FreeSpace.Disk disk = new FreeSpace.Disk(Path.of("state"), 7L << 30, 10L << 30, 512 << 20, false);
        DiskAdvice advice = new DiskAdvice(() -> OptionalLong.of(stateBytes), () -> Optional.of(disk));
        advice.check();
        assertThat(output).doesNotContain("too small");
        stateBytes = 3L << 30;
        advice.check();
        advice.check();
        assertThat(output).containsOnlyOnce("it has 10240 MiB, and a state of 3072 MiB needs 13031 MiB");
    }
}
