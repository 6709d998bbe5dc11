package io.canvass.kv.http.json;

import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.raft.core.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class JsonTextTest {
    private static final int COPIES = 5000;

    @ParameterizedTest
    @ValueSource(strings = {"plain?", "\"\\/\0\n\t\37\177", "grün", "a😀", "\uFFFD"})
    void aLargeValueIsWrittenLikeASmallOneAndReadBack(String text) {
        String small = write(text);
        String escaped = small.substring("{\"value\":\"".length(), small.lastIndexOf('"'));

        String large = write(text.repeat(COPIES));

        assertThat(large).isASCII().isEqualTo("{\"value\":\"" + escaped.repeat(COPIES) + "\"}\n");
        assertThat(read(large)).containsExactly(Bytes.ofUtf8(text.repeat(COPIES)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\\ud83d", "?\\ude00", "\\ude00\\ud83d", "\\ud83dx"})
    void anUnpairedSurrogateIsRefused(String escaped) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> read("{\"value\":\"" + escaped + "\"}"))
                .satisfies(e -> assertThat(e.problem().detail()).contains("unpaired surrogate"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"%s":""}      | 1000    | is not known here
            {"%s":""}      | 100000  | a name or a number that is too long
            {"value":%s}   | 100000  | a name or a number that is too long
            {"value":"%s"} | 2000000 | exceeds the size limit for keys and values
            """)
    void onlyALongStringIsRefusedWithTheLimitForValues(String body, int digits, String refusal) {
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> read(body.formatted("1".repeat(digits))))
                .withMessageContaining(refusal);
    }

    @Test
    void aTextWithoutValuesNamesItsOwnLimit() {
        byte[] body = "[\"%s\", \"%s\"]".formatted("a".repeat(16_384), "a".repeat(16_385)).getBytes(StandardCharsets.UTF_8);
        List<String> texts = new ArrayList<>();
        try (JsonReader json = new JsonReader("The body", new ByteArrayInputStream(body))) {
            json.begin();

            assertThatExceptionOfType(ProblemException.class)
                    .isThrownBy(() -> json.array(() -> texts.add(json.text())))
                    .withMessageContaining("has more than 16384 characters");
        }
        assertThat(texts).hasSize(1);
    }

    /** An import reads each line by itself. The decoder still takes 8 KiB. */
    @Test
    void aSmallTextNeedsNoNewParserBuffers() {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        String body = "{\"value\":\"small\"}";
        read(body);
        long before = threads.getCurrentThreadAllocatedBytes();

        IntStream.range(0, COPIES).forEach(_ -> read(body));

        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / COPIES).isLessThan(12_000);
    }

    private static String write(String value) {
        return new String(KvJson.object(json -> KvJson.value(json, Bytes.ofUtf8(value))), StandardCharsets.UTF_8);
    }

    private static List<Bytes> read(String body) {
        List<Bytes> values = new ArrayList<>();
        try (JsonReader json = new JsonReader("The body", new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)), 1 << 20)) {
            json.begin();
            json.object(List.of("value"), _ -> values.add(json.utf8()));
        }
        return values;
    }
}
