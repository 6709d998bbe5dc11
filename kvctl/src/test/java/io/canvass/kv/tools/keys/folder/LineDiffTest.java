package io.canvass.kv.tools.keys.folder;

import java.util.List;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class LineDiffTest {
    @Test
    void onlyChangedLinesAreShown() {
        assertThat(diff("a\nb\nc\nd\ne\n", "a\nx\nc\ne\nf\033\n"))
                .containsExactly("-2: b", "+2: x", "-4: d", "+5: f\\u001b");
        assertThat(diff("a\n", "\ufeffa\r\n")).singleElement().asString().contains("line ends");
    }

    @Test
    void aLargeChangeIsShownWhole() {
        String before = "a\n".repeat(100_000);
        String after = "b\n".repeat(100_000);
        assertThat(diff(before, after)).hasSize(200_000);
    }

    private static List<String> diff(String before, String after) {
        return LineDiff.of(before.getBytes(UTF_8), after.getBytes(UTF_8));
    }
}
