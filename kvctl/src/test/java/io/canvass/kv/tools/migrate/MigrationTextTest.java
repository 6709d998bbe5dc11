package io.canvass.kv.tools.migrate;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MigrationTextTest {
    private final StringWriter err = new StringWriter();
    private long nowSeconds;
    private final MigrationText text =
            new MigrationText(new PrintWriter(err), () -> TimeUnit.SECONDS.toNanos(nowSeconds));

    private void after(long seconds, String verb, long keys) {
        nowSeconds += seconds;
        text.progress(verb, keys, 1000);
    }

    @Test
    void theTimeLeftCountsOnlyTheWorkOfThisPass() {
        after(1, "Copied", 500);
        after(10, "Copied", 600);
        after(1, "Copied", 610);
        after(60, "Copied", 100);
        after(10, "Copied", 200);
        after(60, "Compared", 300);
        after(2, "Compared", 650);
        after(2, "Compared", 1000);

        assertThat(err.toString().lines()).containsExactly(
                "Copied 600 of 1000 keys, 0:40 left.",
                "Copied 100 of 1000 keys.",
                "Copied 200 of 1000 keys, 1:20 left.",
                "Compared 300 of 1000 keys.",
                "Compared 650 of 1000 keys, 0:02 left.");
    }
}
