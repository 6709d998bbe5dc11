package io.canvass.lint;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class LintTest {
    private final StringWriter findings = new StringWriter();

    @TempDir
    private Path cache;

    @Test
    void correctCodeIsAcceptedAndNoClassIsWritten(@TempDir Path root) throws IOException {
        String file = module(root.resolve("a"), "String name() { return \"a\"; }");

        assertThat(accepts(file)).as("%s", findings).isTrue();
        assertThat(Path.of(file).resolveSibling("Sample.class")).doesNotExist();
    }

    @Test
    void theFindingsOfEveryModuleAreReported(@TempDir Path root) throws IOException {
        assertThat(accepts(
                module(root.resolve("a"), "String name() { return null; }"),
                module(root.resolve("b"), "String name() { return null; }"),
                module(root.resolve("c"), ""))).isFalse();
        assertThat(findings.toString().lines().filter(line -> line.contains("[NullAway]"))).hasSize(2);
    }

    @Test
    void aWarningOfErrorProneFails(@TempDir Path root) throws IOException {
        assertThat(accepts(module(root, "private int count;"))).isFalse();
        assertThat(findings.toString()).contains("warning: [UnusedVariable]");
    }

    @Test
    void aWarningHidesNoneInTheNextFile(@TempDir Path root) throws IOException {
        String first = module(root, "private int count;");
        Path next = Path.of(first).resolveSibling("Next.java");
        Files.writeString(next, "package sample; class Next { private int count; }");

        assertThat(accepts(first, next.toString())).isFalse();
        assertThat(findings.toString().lines().filter(line -> line.contains("[UnusedVariable]"))).hasSize(2);
    }

    @Test
    void aFileOutsideABuiltModuleFails(@TempDir Path root) throws IOException {
        assertThat(accepts(root.resolve("src/main/java/Sample.java").toString())).isFalse();
        assertThat(findings.toString()).contains("is not in a module that was built");
    }

    private boolean accepts(String... files) throws IOException {
        return new Lint(cache, new PrintWriter(findings, true)).accepts(List.of(files));
    }

    /** Returns the module's only source file. */
    private static String module(Path module, String members) throws IOException {
        Files.createDirectories(module.resolve("target"));
        Files.write(module.resolve(Lint.BUILD_FACTS), List.of("25", System.getProperty("java.class.path")));
        Path file = Files.createDirectories(module.resolve("src/main/java/sample")).resolve("Sample.java");
        return Files.writeString(file, "package sample; @org.jspecify.annotations.NullMarked class Sample { " + members + " }").toString();
    }
}
