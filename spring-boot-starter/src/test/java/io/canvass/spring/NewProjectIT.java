package io.canvass.spring;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Follows the README: clones the last commit, installs the starter, and uses it in a new project. The project runs on this JVM and on the
 * {@code java} of the PATH. Maven downloads into an empty local repository, unless {@code -Dnew-project.repository} names one.
 */
@CanvassTest
@Timeout(1200)
@Tag("promise")
class NewProjectIT {
    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <parent>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-starter-parent</artifactId>
                <version>@boot@</version>
              </parent>
              <groupId>demo</groupId>
              <artifactId>demo</artifactId>
              @bom@
              <dependencies>@starter@</dependencies>
              <build><finalName>demo</finalName></build>
            </project>
            """;
    private static final String APPLICATION = """
            package demo;

            @org.springframework.boot.autoconfigure.SpringBootApplication
            public class Demo {
                public static void main(String[] args) {
                    try (var app = org.springframework.boot.SpringApplication.run(Demo.class)) {
                        app.getBean(io.canvass.client.CanvassClient.class).put("seen", app.getEnvironment().getProperty("color"));
                    }
                }
            }
            """;

    @TempDir
    private Path folder;

    private Path repository() {
        return Path.of(System.getProperty("new-project.repository", folder.resolve("repository").toString()));
    }

    private Path cloneLastCommit() throws Exception {
        run(folder, "git", "clone", "--depth=1", Path.of("..").toRealPath().toUri().toString(), "canvass");
        return folder.resolve("canvass");
    }

    @Test
    @Tag("long")
    void allLibrariesCanBeInstalledFromAClone() throws Exception {
        run(cloneLastCommit(), "mvn", "-B", "-Dmaven.repo.local=" + repository(), "-Prelease", "-DskipTests", "install");
        for (String library : List.of("canvass-raft", "canvass-test")) {
            assertThat(repository().resolve("io/canvass").resolve(library)).isDirectoryRecursivelyContaining("glob:**-javadoc.jar");
        }
    }

    @Test
    void theReadmeWorksInANewProject(CanvassServer server) throws Exception {
        Path repository = repository();
        String useRepository = "-Dmaven.repo.local=" + repository;
        Path clone = cloneLastCommit();
        String readme = Files.readString(clone.resolve("README.md")).split("## Spring Boot\n", 2)[1];
        run(clone, "sh", "-c", block(readme, "bash") + " \"$0\"", useRepository);
        for (String library : List.of("canvass-client", "canvass-spring-boot-starter")) {
            assertThat(repository.resolve("io/canvass").resolve(library))
                    .isDirectoryRecursivelyContaining("glob:**-sources.jar")
                    .isDirectoryRecursivelyContaining("glob:**-javadoc.jar");
        }

        Path project = folder.resolve("demo");
        write(project, "pom.xml", POM.replace("@boot@", SpringBootVersion.getVersion())
                .replace("@bom@", block(Files.readString(clone.resolve("docs/java/installing.md")), "xml"))
                .replace("@starter@", block(readme, "xml")));
        write(project.resolve("src/main/java/demo"), "Demo.java", APPLICATION);
        write(project.resolve("src/main/resources"), "application.properties",
                block(readme, "properties").replaceAll("http://localhost:[0-9]+", server.url()));
        run(project, "mvn", "-B", useRepository, "package", "spring-boot:repackage");

        for (String java : List.of("java", System.getProperty("java.home") + "/bin/java")) {
            String color = "green for " + java;
            server.client().put("app/color", color);
            run(project, java, "-XX:TieredStopAtLevel=1", "-jar", "target/demo.jar");
            assertThat(server.client().get("seen").orElseThrow().text()).isEqualTo(color);
        }
    }

    private static String block(String page, String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)\n```").matcher(page).results().findFirst().orElseThrow().group(1);
    }

    private static void write(Path directory, String name, String text) throws Exception {
        Files.writeString(Files.createDirectories(directory).resolve(name), text);
    }

    private void run(Path directory, String... command) throws Exception {
        File log = folder.resolve("log").toFile();
        Process process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log).start();
        try {
            assertThat(process.waitFor()).as("%s%n%s", List.of(command), Files.readString(log.toPath())).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
