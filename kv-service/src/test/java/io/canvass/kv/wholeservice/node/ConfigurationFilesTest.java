package io.canvass.kv.wholeservice.node;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

import io.canvass.kv.CanvassApplication;
import io.canvass.kv.node.config.ConfigurationFiles;
import io.canvass.kv.node.support.logging.LogLines;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.support.EnvironmentPostProcessorApplicationListener;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class ConfigurationFilesTest {
    private static final String MAIN = CanvassApplication.class.getName().replace('.', '/') + ".class";
    private static final long LIMIT_SECONDS = 120;

    @TempDir
    private Path folder;

    private Path jar;
    private Path workingDirectory;

    @BeforeEach
    void prepare() throws IOException {
        // The name contains Spring Boot's location separators.
        jar = Files.createDirectory(folder.resolve("opt, canvass; 2")).resolve("canvass.jar");
        workingDirectory = Files.createDirectory(folder.resolve("work"));
        try (InputStream main = CanvassApplication.class.getResourceAsStream("/" + MAIN);
                OutputStream file = Files.newOutputStream(jar);
                JarOutputStream entries = new JarOutputStream(file)) {
            assertThat(main).isNotNull();
            entries.putNextEntry(new JarEntry(MAIN));
            main.transferTo(entries);
        }
    }

    /** Starts a node or kvctl from a jar outside its working directory. An invalid setting must make it exit. */
    private String start(String... arguments) throws IOException, InterruptedException {
        Path printed = folder.resolve("printed");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
                        "-cp", jar + File.pathSeparator + System.getProperty("java.class.path"),
                        CanvassApplication.class.getName())
                .directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(printed.toFile());
        builder.command().addAll(List.of(arguments));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isNotZero();
            return Files.readString(printed, StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void theFileBesideTheJarIsReadAfterThatOfTheWorkingDirectory() throws Exception {
        Path beside = Files.writeString(jar.resolveSibling("application.yaml"), "kv:\n  request: {timeout: 1h}\n  node: {id: '?'}\n");
        Path own = Files.writeString(workingDirectory.resolve("application.yaml"), "kv.node.id: kv-2\n");
        assertThat(start())
                .contains("Configuration files, the first one takes precedence: " + own.toRealPath() + ", " + beside.toRealPath())
                .contains("kv.request.timeout is \"1h\"")
                .doesNotContain("kv.node.id");
    }

    @Test
    void checkSettingsReadsTheFileBesideTheJarOfTheMainClass() throws Exception {
        Files.writeString(jar.resolveSibling("application.yaml"), "kv.request.timeout: 1h\n");
        assertThat(start("kvctl", "check-settings")).contains("kv.request.timeout is \"1h\"");
    }

    /** An application that has no beans, reads its configuration files, and leaves this JVM's logging alone. */
    private static SpringApplication application() {
        SpringApplication application = new SpringApplication(Object.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setBannerMode(Banner.Mode.OFF);
        application.setListeners(List.of(new EnvironmentPostProcessorApplicationListener()));
        ConfigurationFiles.attach(application);
        return application;
    }

    private static List<String> loggedWith(String... arguments) {
        try (LogLines log = LogLines.of(ConfigurationFiles.class.getName())) {
            application().run(arguments).close();
            return log.all().stream().map(LogLines.Line::text).toList();
        }
    }

    @Test
    void theAbsenceOfConfigurationFilesIsLogged() {
        assertThat(loggedWith()).singleElement().asString().startsWith("No configuration file was read");
    }

    @Test
    void anotherLocationOrNameKeepsTheBuiltInDefaultsBelowIt() throws IOException {
        Path file = Files.writeString(folder.resolve("mine.yaml"), "server.tomcat.accept-count: 7\n");
        for (Path location : List.of(file, folder)) {
            try (var context = application().run("--spring.config.name=mine",
                    "--spring.config.location=" + location.toUri())) {
                Environment settings = context.getEnvironment();
                assertThat(settings.getProperty("server.tomcat.accept-count")).isEqualTo("7");
                assertThat(settings.getProperty("spring.mvc.formcontent.filter.enabled")).isEqualTo("false");
                assertThat(settings.getProperty("server.address")).as("all addresses, as released").isNull();
            }
        }
    }
}
