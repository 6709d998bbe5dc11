package io.canvass.kv.node.support.syntax;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.canvass.kv.node.support.syntax.FileText.Format;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

class SyntaxCheckTest {
    private static final Map<String, List<String>> VALID = Map.of(
            "a.yml", List.of("", "# only\n", "a: \u00fc\n---\na: 2\n---\n", "a: &x {b: 1}\nc:\n  <<: *x\n  b: 2\n"),
            "a.JSON", List.of("{\"a\":\n[\"\u00fc\"]}\n", "12"),
            "a.properties", List.of("", "# c:\\users\na=\u00fc\\u00fc\\\\u\\\n  b\n#---\na=2\n"),
            "yaml", List.of("{"));
    /** Each has its mistake in line 3. */
    private static final Map<String, List<String>> INVALID = Map.ofEntries(
            entry("a.YAML", List.of("a: 1\nb: 2\na: hunter2\n", "a: 1\n---\nhunter2\n", "a:\n  b: 1\n\tc: hunter2\n",
                    "a: 1\n\nb: *hunter2\n", "a: 1\n\nb: !hunter2\n", "a: 1\n\nb: \"hunter2\nc: 1\nd: 1\n",
                    "a: 1\nb:\n  c:\u00a0hunter2\n", "a: 1\n\nb: \033hunter2\n", "a: 1\n\nb: &x [*x]\n",
                    "#\n#\n- hunter2\n", "a: 1\n\n[b]: hunter2\n")),
            entry("a.json", List.of("{\n\"a\": 1,\n\"a\": 2}", "{\n\"a\":\nhunter2}", "{}\n\n{}", "[1,\n\n]", "[\n\n",
                    "\n\n\"hunter2", "[\n\n// c\n]")),
            entry("a.properties", List.of("# c:\\users\na=\\\\user\nb=c:\\users\\hunter2\n")));

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void everyEncodingAndLineEndGivesTheSameResult(Charset charset) {
        for (String end : List.of("\n", "\r\n", "\r")) {
            VALID.forEach((name, texts) -> texts.forEach(text -> assertThat(
                    problem(name, text.replace("\n", end).getBytes(charset))).as(text).isEmpty()));
            INVALID.forEach((name, texts) -> texts.forEach(text -> assertThat(
                    problem(name, text.replace("\n", end).getBytes(charset)).orElse("valid"))
                    .as(text).contains("line 3").doesNotContain("hunter2")));
        }
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/config-files.csv", delimiter = '|')
    void theStarterGivesTheSameResult(String format, String expected, String text) {
        Optional<String> problem = problem("a." + format, text.translateEscapes());
        if (expected.equals("valid")) {
            assertThat(problem).isEmpty();
        } else {
            assertThat(problem).get().asString().contains(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"windows-1252,2", "GBK,2", "UTF-16LE,1", "UTF-16BE,1"})
    void whatIsNotTextIsRefusedWithItsLine(Charset charset, int line) {
        for (String name : List.of("a.properties", "a.yaml", "a.json")) {
            assertThat(problem(name, "{\"a\":\n\"\u00fc\"}".getBytes(charset))).get().asString()
                    .startsWith("line " + line + ": invalid UTF-8").endsWith("Save the file as UTF-8");
        }
    }

    @Test
    void theStartersLimitsApply() {
        assertThat(problem("a.properties", "a=" + "x".repeat((1 << 20) - 2))).isEmpty();
        assertThat(problem("a.properties", "a=" + "x".repeat((1 << 20) - 1))).isPresent();
        assertThat(problem("a.yaml", "---\na: 1\n".repeat(1000))).isEmpty();
        assertThat(problem("a.yaml", "---\na: 1\n".repeat(1001))).isPresent();
        assertThat(problem("a.yaml", "a:\n" + "- 1\n".repeat(50_000))).isEmpty();
        assertThat(problem("a.yaml", "a:\n" + "- 1\n".repeat(50_001))).isPresent();
        assertThat(problem("a.yaml", "spring:\n  profiles: prod\n")).get().asString().contains("on-profile");
        assertThat(problem("a.yaml", "a: " + "[".repeat(5000))).isPresent();
        assertThat(problem("a.json", "[".repeat(5000))).isPresent();
        assertThat(problem("a.json", "")).isPresent();

        StringBuilder aliases = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 40; i++) {
            aliases.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThat(problem("a.yaml", aliases.toString())).get().asString().contains("expands");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"YAML|- targets: [a]", "YAML|a: !Ref b", "YAML|a: !!python/name:b c",
        "YAML|a: [{200: ok}]", "YAML|a: {{ b }}", "YAML|{a: 1, a: 2}", "YAML|text", "YAML|spring.profiles: a",
        "PROPERTIES|spring.profiles=a", "JSON|[1] // c", "JSON|/* c */ [1]", "JSON|[1,]", "JSON|{\"a\":1,\"a\":2}"})
    void whatParsesGetsOnlyAWarning(Format format, String text) {
        assertThat(SyntaxCheck.error(format, text.getBytes(StandardCharsets.UTF_8))).isEmpty();
        assertThat(SyntaxCheck.warning(format, text.getBytes(StandardCharsets.UTF_8))).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"spring.profiles.include,true", "spring.profiles.group.all,true", "spring.main.cloudPlatform,true",
        "spring.config.activate.on-profiles,true", "spring.config.imports,true", "spring.config.import,false",
        "spring.config.import[0],false", "spring.config.activate.onCloudPlatform,false", "spring.configured,false"})
    void aPropertyThatCannotTakeEffectFromTheStoreIsNamed(String name, boolean refused) {
        for (String file : List.of("a.yml", "a.properties")) {
            Optional<String> problem = problem(file, "a: 1\n" + name + ": hunter2");
            assertThat(problem.isPresent()).as(file).isEqualTo(refused);
            problem.ifPresent(text -> assertThat(text).startsWith("line 2: ").contains(name, "local file")
                    .doesNotContain("hunter2"));
        }
    }

    @Test
    void onlyAPropertiesFileMustNotQuoteAnEncryptedValue() {
        for (String line : List.of("a='{cipher}ab'", " a = \"{cipher}ab\"", "a: '{cipher}ab'", "a '{cipher}ab'")) {
            assertThat(SyntaxCheck.warning(Format.PROPERTIES, ("b=1\n" + line).getBytes(StandardCharsets.UTF_8)))
                    .map(String::valueOf).get().asString().startsWith("line 2: ")
                    .contains("a has a {cipher} value in quotes");
        }
        for (String line : List.of("a={cipher}ab", "#a='{cipher}ab'", "a=write '{cipher}'")) {
            assertThat(SyntaxCheck.warning(Format.PROPERTIES, line.getBytes(StandardCharsets.UTF_8))).isEmpty();
        }
        assertThat(SyntaxCheck.warning(Format.YAML, "a: '{cipher}ab'".getBytes(StandardCharsets.UTF_8))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"- !a b\n\n- [c", "a: &x 1\n---\nb: *x", "a: 1\na: 2\n b: 3", "\n\na: \"\\UFFFFFFFF\""})
    void aWarningHidesNoError(String text) {
        assertThat(SyntaxCheck.error(Format.YAML, text.getBytes(StandardCharsets.UTF_8)).orElseThrow().line())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"YAML", "JSON"})
    void aFileMayHave500Levels(Format format) {
        String text = "[".repeat(500) + "]".repeat(500);
        assertThat(SyntaxCheck.error(format, text.getBytes(StandardCharsets.UTF_8))).isEmpty();
        assertThat(SyntaxCheck.error(format, ("[" + text + "]").getBytes(StandardCharsets.UTF_8))).isPresent();
    }

    private static Optional<String> problem(String name, byte[] content) {
        Format format = Format.of(name);
        return SyntaxCheck.error(format, content).or(() -> SyntaxCheck.warning(format, content)).map(String::valueOf);
    }

    private static Optional<String> problem(String name, String text) {
        return problem(name, text.getBytes(StandardCharsets.UTF_8));
    }
}
