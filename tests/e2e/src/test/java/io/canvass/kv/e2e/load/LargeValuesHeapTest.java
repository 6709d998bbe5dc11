package io.canvass.kv.e2e.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The budgets count a value at its size. That holds only if the collector does not round it up by much. */
@Tag("full")
class LargeValuesHeapTest {
    private static final int HEAP_MIB = 256;

    @ParameterizedTest
    @ValueSource(ints = {520 << 10, 1 << 20})
    void withTheFlagsOfANodeValuesCanFillThreeFifthsOfTheHeap(int size, @TempDir Path folder)
            throws IOException, InterruptedException {
        long count = ((long) HEAP_MIB << 20) * 3 / 5 / size;
        Path program = Files.writeString(folder.resolve("Hold.java"),
                "void main() { IO.print(\"held \" + new byte[%d][%d].length); }".formatted(count, size));

        Process jvm = new ProcessBuilder(Repository.java(), Repository.sharedFlags(), "-Xmx" + HEAP_MIB + "m",
                "-XX:TieredStopAtLevel=1", program.toString()).redirectErrorStream(true).start();

        assertThat(new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).endsWith("held " + count);
        assertThat(jvm.waitFor()).isZero();
    }
}
