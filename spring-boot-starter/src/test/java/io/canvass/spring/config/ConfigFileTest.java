package io.canvass.spring.config;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.canvass.spring.config.Location.Format;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ConfigFileTest {
    private static final String YAML = "# 淡簧 ✅\ncolor: grün 👩\nsize: 1\n---\nspring.config.activate.on-profile: prod\nsize: 2\n";
    private static final String PROPERTIES =
            "# 淡簧 ✅\ncolor=gr\\ün \\\n  👩\nsize=1\n#---\nspring.config.activate.on-profile=prod\nsize=2\n";

    private static Map<String, String> parse(Format format, byte[] bytes) {
        Location file = new Location("app", format);
        Map<String, String> values = new TreeMap<>();
        ConfigFile.parse(file, file.decode(bytes))
                .forEach(document -> document.forEach((name, value) -> values.put(name, value.toString())));
        values.keySet().removeIf(name -> name.startsWith("spring.config.activate"));
        return values;
    }

    private static Map<String, String> yaml(String text) {
        return parse(Format.YAML, text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,''", "UTF-8,mark", "UTF-16LE,mark", "UTF-16BE,mark"})
    void encodingsAndLineEndsDoNotMatter(String charset, String mark) {
        Map.of(Format.YAML, YAML, Format.PROPERTIES, PROPERTIES).forEach((format, text) -> {
            for (String end : List.of("\n", "\r\n", "\r")) {
                byte[] bytes = (mark.replace("mark", "\uFEFF") + text.replace("\n", end)).getBytes(Charset.forName(charset));
                assertThat(parse(format, bytes)).isEqualTo(Map.of("color", "grün 👩", "size", "2"));
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"windows-1252,2", "GBK,2", "UTF-16LE,1", "UTF-16BE,1", "X-UTF-32LE-BOM,1"})
    void noEncodingIsGuessedAndOnlyASingleKeyMayBeBinary(Charset charset, int line) {
        byte[] bytes = (line == 1 ? "size: 1" : "size: 1\ncolor: grün").getBytes(charset);
        for (Format format : List.of(Format.YAML, Format.PROPERTIES)) {
            assertThatThrownBy(() -> parse(format, bytes)).isInstanceOf(InvalidConfigException.class)
                    .hasMessageContainingAll("canvass:app", "in line " + line, "Save it as UTF-8");
        }
        Location prefix = new Location("app/", Format.KEYS);
        assertThat(Content.parse(prefix, Map.of("app/a", prefix.decode(bytes))).documents()).hasSize(1);
    }

    /** A fallback copy holds decoded text, so it does not matter how its file was encoded. */
    @Test
    void theTextOfAFallbackCopyIsNotDecodedAgain() {
        assertThat(ConfigFile.parse(new Location("app", Format.PROPERTIES), "a=\uFFFD\0ü").get(0).get("a"))
                .hasToString("\uFFFD\0ü");
    }

    @Test
    void aFileMayBeEmptyOrHaveAliases() {
        assertThat(yaml("")).isEmpty();
        assertThat(yaml("a: &a {b: 1}\nc: {<<: *a, d: 2}")).isEqualTo(Map.of("a.b", "1", "c.b", "1", "c.d", "2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "a: 1\n\tb: secret", "a: secret\na: 2", "\n```yaml\na: secret\n```", "a:\n  b:\u00A0secret",
        "\na: *secret", "\na: !secret", "\nsecret", "\n- secret", "\n[a]: secret",
        "\na: &a [*a]", "\na: !!javax.script.ScriptEngineManager [secret]"})
    void aMalformedFileIsRefusedWithItsLineAndWithoutItsValues(String text) {
        assertThatThrownBy(() -> yaml(text)).hasMessageContainingAll("canvass:app", "in line 2").hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvFileSource(files = "../kv-node/src/test/resources/config-files.csv", delimiter = '|')
    void kvctlPushGivesTheSameResult(Format format, String expected, String text) {
        byte[] bytes = text.translateEscapes().getBytes(StandardCharsets.UTF_8);
        if (expected.equals("valid")) {
            assertThatCode(() -> parse(format, bytes)).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(() -> parse(format, bytes))
                    .isInstanceOf(InvalidConfigException.class).hasMessageContainingAll("canvass:app", expected);
        }
    }

    @Test
    void aValueOfTheWrongTypeIsNotQuoted() {
        assertThatThrownBy(() -> yaml("a: !!int secret")).hasMessageContaining("canvass:app").hasMessageNotContaining("secret");
    }

    @Test
    void theOldWayToNameAProfileIsRefused() {
        assertThatThrownBy(() -> yaml("a: 1\n---\nspring.profiles: dev\na: 2")).hasMessageContaining("spring.config.activate.on-profile");
    }

    @Test
    void bombsAreRefused() {
        String aliases = "a0: &a0 [x, x]\n" + IntStream.range(1, 40)
                .mapToObj(i -> "a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1)).collect(Collectors.joining());
        assertThatThrownBy(() -> yaml(aliases)).hasMessageContaining("expands to more than");
        assertThatThrownBy(() -> yaml("a: &a " + "x".repeat(10_000) + "\nb: [" + "*a,".repeat(1000) + "]")).hasMessageContaining("expands");
        byte[] list = ("x".repeat(100_000) + "[]=" + "a,".repeat(100_000)).getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> parse(Format.PROPERTIES, list)).hasMessageContaining("expands");
    }

    @Test
    void theLimitsAreExact() {
        String longest = "a=" + "x".repeat((1 << 20) - 2);
        assertThat(parse(Format.PROPERTIES, longest.getBytes(StandardCharsets.UTF_8))).hasSize(1);
        assertThatThrownBy(() -> yaml(longest + "x")).hasMessageContaining("more than 1048576 characters");
        assertThat(yaml("a: [" + "x,".repeat(50_000) + "]")).hasSize(50_000);
        assertThatThrownBy(() -> yaml("a: [" + "x,".repeat(50_001) + "]")).hasMessageContaining("50000 values");
        assertThat(yaml("{a: ".repeat(50) + "x" + "}".repeat(50))).hasSize(1);
        assertThatThrownBy(() -> yaml("{a: ".repeat(51) + "x" + "}".repeat(51))).hasMessageContaining("50");
    }
}
