package io.canvass.spring;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Follows the starter's tutorial: clones the last commit, installs the starter, and uses it in a new project. Its
 * profile {@code dev} runs on the {@code java} of the PATH, and {@code prod} on this JVM.
 * Maven downloads into an empty local repository, unless {@code -Dnew-project.repository} names one.
 */
@CanvassTest
@Timeout(1200)
@Tag("full")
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
                public static void main(String[] args) throws InterruptedException {
                    try (var app = org.springframework.boot.SpringApplication.run(Demo.class, args)) {
                        var client = app.getBean(io.canvass.client.CanvassClient.class);
                        var painter = app.getBean(Painter.class);
                        client.put("seen", painter.color());
                        client.put("config/application.yaml", "shop.color: changed");
                        while (!painter.color().equals("changed")) {
                            Thread.sleep(10);
                        }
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
    void theTutorialWorksInANewProject(CanvassServer server) throws Exception {
        Path repository = repository();
        String useRepository = "-Dmaven.repo.local=" + repository;
        Path clone = cloneLastCommit();
        String page = Files.readString(clone.resolve("docs/java/spring-boot.md"));
        String steps = page.split("## A first application\n", 2)[1].split("\n## ", 2)[0];
        // A new JVM also warns about Maven's own libraries, without brackets.
        assertThat(run(clone, "sh", "-c", block(steps, "bash") + " \"$0\"", useRepository)).doesNotContain("[WARNING]");
        for (String library : List.of("canvass-client", "canvass-spring-boot-starter")) {
            assertThat(repository.resolve("io/canvass").resolve(library))
                    .isDirectoryRecursivelyContaining("glob:**-sources.jar")
                    .isDirectoryRecursivelyContaining("glob:**-javadoc.jar");
        }

        String install = Files.readString(clone.resolve("docs/java/client.md"))
                .split("## Install the libraries", 2)[1];
        Path project = folder.resolve("demo");
        write(project, "pom.xml", POM.replace("@boot@", SpringBootVersion.getVersion())
                .replace("@bom@", block(install, "xml"))
                .replace("@starter@", block(steps, "xml")));
        write(project.resolve("src/main/java/demo"), "Demo.java", APPLICATION);
        write(project.resolve("src/main/java/demo"), "Painter.java", "package demo;\n" + block(steps, "java"));
        try (Relay dev = Relay.to(server.url()); Relay prod = Relay.to(server.url())) {
            for (String file : blocks(steps, "properties")) {
                write(project.resolve("src/main/resources"), file.lines().findFirst().orElseThrow().substring("# ".length()),
                        file.replaceAll("http://localhost:[0-9]+", dev.url()).replace("http://canvass.example.com:8080", prod.url()));
            }
            run(project, "mvn", "-B", useRepository, "package", "spring-boot:repackage");
            String storeFile = blocks(steps, "bash").get(1).replace("localhost:8081", server.url());

            run(project, "sh", "-c", storeFile);
            assertThat(run(project, "java", "-XX:TieredStopAtLevel=1", "-jar", "target/demo.jar"))
                    .contains("Imported canvass:config/application.yaml");
            assertThat(server.client().get("seen").orElseThrow().text()).isEqualTo("green");
            assertThat(prod.accepted()).isZero();

            dev.refuse();
            run(project, "sh", "-c", storeFile);
            run(project, System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1", "-jar", "target/demo.jar",
                    "--spring.profiles.active=prod");
            assertThat(server.client().get("seen").orElseThrow().text()).isEqualTo("gold");
        }
    }

    private static String block(String page, String language) {
        return blocks(page, language).get(0);
    }

    private static List<String> blocks(String page, String language) {
        return Pattern.compile("(?s)```" + language + "\n(.*?)\n```").matcher(page).results().map(block -> block.group(1)).toList();
    }

    private static void write(Path directory, String name, String text) throws Exception {
        Files.writeString(Files.createDirectories(directory).resolve(name), text);
    }

    private String run(Path directory, String... command) throws Exception {
        File log = folder.resolve("log").toFile();
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log);
        // A short build would spend half its CPU time in the optimizing JIT.
        builder.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (given, added) -> given + " " + added);
        // Maven must also work on the java of the PATH, which may be older than the project's.
        builder.environment().remove("JAVA_HOME");
        builder.environment().put("JAVA25_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor()).as("%s%n%s", List.of(command), Files.readString(log.toPath())).isZero();
            return Files.readString(log.toPath());
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
