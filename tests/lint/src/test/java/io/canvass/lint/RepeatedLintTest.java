package io.canvass.lint;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** An accepted file is checked again if anything changes that could cause a finding in it. */
@Tag("full")
class RepeatedLintTest {
    private static final String MARKED = "@org.jspecify.annotations.NullMarked package sample;";
    private static final String NULLABLE_NAME = "@org.jspecify.annotations.Nullable String name();";

    private final StringWriter findings = new StringWriter();

    @TempDir
    private Path module;

    @BeforeEach
    void acceptACaller() throws IOException {
        Files.createDirectories(module.resolve("target"));
        Files.write(module.resolve(Lint.BUILD_FACTS), List.of("25", classPath()));
        build("package-info", MARKED);
        build("Base", "package sample; interface Base { String name(); }");
        build("Named", "package sample; interface Named extends Base {}");
        build("Caller", "package sample; class Caller { int length(Named named) { return named.name().length(); } }");
        assertThat(lintCaller(true).unchanged()).isZero();
    }

    @Test
    void aChangeElsewhereNeedsNoNewCheck() throws IOException {
        build("Other", "package sample; class Other {}");

        assertThat(lintCaller(true).unchanged()).isOne();
    }

    @Test
    void aNewLibraryNeedsANewCheck() throws IOException {
        Files.write(module.resolve(Lint.BUILD_FACTS), List.of("25", classPath() + ":library-2.jar"));

        assertThat(lintCaller(true).unchanged()).isZero();
    }

    @Test
    void aChangedFileIsRefusedEveryTime() throws IOException {
        Files.writeString(source("Caller"), "package sample; class Caller { String name() { return null; } }");

        assertRefused();
        assertRefused();
    }

    @Test
    void aChangeInAUsedClassIsNoticed() throws IOException {
        build("Named", "package sample; interface Named { " + NULLABLE_NAME + " }");

        assertRefused();
    }

    @Test
    void aChangeInItsSupertypeIsNoticed() throws IOException {
        build("Base", "package sample; interface Base { " + NULLABLE_NAME + " }");

        assertRefused();
    }

    @Test
    void aChangeInThePackageIsNoticed() throws IOException {
        build("package-info", MARKED.replace("NullMarked", "NullUnmarked"));
        build("Caller", "package sample; class Caller { String name() { return null; } }");
        lintCaller(true);
        build("package-info", MARKED);

        assertRefused();
    }

    private void assertRefused() throws IOException {
        lintCaller(false);
        assertThat(findings.toString()).contains("[NullAway]");
    }

    private Lint lintCaller(boolean accepted) throws IOException {
        Lint lint = new Lint(module.resolve("cache"), new PrintWriter(findings, true));
        assertThat(lint.accepts(List.of(source("Caller").toString()))).as("%s", findings).isEqualTo(accepted);
        return lint;
    }

    private void build(String name, String text) throws IOException {
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, "-proc:none", "-cp", classPath(),
                "-d", module.resolve("target/classes").toString(), Files.writeString(source(name), text).toString())).isZero();
    }

    private Path source(String name) throws IOException {
        return Files.createDirectories(module.resolve("src/main/java/sample")).resolve(name + ".java");
    }

    private String classPath() {
        return module.resolve("target/classes") + ":" + System.getProperty("java.class.path");
    }
}
