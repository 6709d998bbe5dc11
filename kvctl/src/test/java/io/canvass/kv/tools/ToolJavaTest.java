package io.canvass.kv.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Timeout(120)
class ToolJavaTest {
    private static final Path ROOT = Path.of("..");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void theOptionsOfTheNodeAreIgnored(String variable) throws Exception {
        assertThat(startProbeJvm(Path.of("/bin/sh"), variable, "-agentlib:missing")).doesNotContain("Picked up");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xms400m -Xmx400m", "-XX:+UseG1GC"})
    void withoutAShellTheHealthCheckAcceptsAnotherHeapAndCollector(String options) throws Exception {
        assertThat(startProbeJvm(folder.resolve("no-shell"), "JAVA_TOOL_OPTIONS", options)).contains("Picked up");
    }

    @Test
    void theImageUsesTheCommandForKvctlAndTheHealthCheck() throws IOException {
        assertThat(ROOT.resolve("Dockerfile")).content().contains("CMD [\"/app/bin/tool-java\", \"@/app/probe.options\"]");
        assertThat(ROOT.resolve("docker/kvctl")).content().contains(" /app/bin/tool-java @");
    }

    /** Returns the output of a JVM with the health check's flags, and fails if it does not start. */
    private String startProbeJvm(Path shell, String variable, String options) throws IOException, InterruptedException {
        Path command = folder.resolve("bin/tool-java");
        ToolJava.create(command, shell);
        Path flags = Files.writeString(
                folder.resolve("options"), Files.readString(ROOT.resolve("docker/probe.options")).replace(Probe.class.getName(), "-version"));
        ProcessBuilder builder = new ProcessBuilder(command.toString(), "@" + flags).redirectErrorStream(true);
        builder.environment().put(variable, options);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        Files.delete(command);
        return output;
    }
}
