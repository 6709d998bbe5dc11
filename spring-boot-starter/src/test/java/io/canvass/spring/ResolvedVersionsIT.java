package io.canvass.spring;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.core.SpringVersion;
import org.springframework.security.crypto.encrypt.Encryptors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Maven takes the nearest version and Gradle the highest. With both, the application chooses its Spring Boot. */
@Timeout(600)
@Tag("full")
class ResolvedVersionsIT {
    private static final String BOOT = SpringBootVersion.getVersion();
    private static final String CRYPTO = Encryptors.class.getPackage().getImplementationVersion();
    private static final String OLD_BOOT = "3.3.0";
    private static final String BOM = "org.springframework.boot:spring-boot-dependencies:" + OLD_BOOT;
    private static final String WEB = "org.springframework.boot:spring-boot-starter-web:";
    private static final String[] CURRENT = {"spring-boot-" + BOOT + ".jar", "spring-boot-starter-" + BOOT + ".jar",
        "spring-core-" + SpringVersion.getVersion() + ".jar", "spring-security-crypto-" + CRYPTO + ".jar"};
    private static final String[] OLD = {"spring-boot-" + OLD_BOOT + ".jar", "spring-boot-starter-" + OLD_BOOT + ".jar",
        "spring-core-6.1.8.jar"};
    private static final String OLD_CRYPTO = "spring-security-crypto-6.3.0.jar";

    @TempDir
    private Path folder;

    private String version = "";

    /** Copies what the build would install into a private local repository. */
    @BeforeEach
    void install() throws IOException {
        version = Files.readString(Path.of("../pom.xml")).split("</?version>", 3)[1];
        for (var module : Map.of("parent", "..", "client", "../client", "spring-boot-starter", ".").entrySet()) {
            String name = "canvass-" + module.getKey();
            String file = name + "-" + version;
            Path place = Files.createDirectories(folder.resolve("repository/io/canvass/" + name + "/" + version));
            Files.copy(Path.of(module.getValue(), "pom.xml"), place.resolve(file + ".pom"));
            for (String extension : List.of(".jar", ".module")) {
                Path built = Path.of(module.getValue(), "target", file + extension);
                if (Files.exists(built)) {
                    Files.copy(built, place.resolve(file + extension));
                }
            }
        }
    }

    @Test
    void mavenTakesCurrentVersionsUnlessABomChoosesOthers() throws Exception {
        String starter = dependency("io.canvass:canvass-spring-boot-starter:" + version, "");
        String web = dependency(WEB + BOOT, "");
        Map<String, String> builds = Map.of(
                "alone", dependencies(starter), "first", dependencies(starter + web),
                "last", dependencies(web + starter), "bom", dependencies(starter) + "<dependencyManagement>"
                        + dependencies(dependency(BOM, "<type>pom</type><scope>import</scope>"))
                        + "</dependencyManagement>");
        for (var build : builds.entrySet()) {
            writePom(Files.createDirectory(folder.resolve(build.getKey())), build.getValue());
        }
        writePom(folder, builds.keySet().stream().map(name -> "<module>" + name + "</module>")
                .collect(Collectors.joining("", "<packaging>pom</packaging><modules>", "</modules>")));

        run("mvn", "-Dmdep.outputFile=jars", "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath");

        for (String build : List.of("alone", "first", "last")) {
            assertThat(jars(build + "/jars")).as(build).contains(CURRENT);
        }
        assertThat(jars("bom/jars")).contains(OLD).contains(OLD_CRYPTO);
    }

    @Test
    void gradleRaisesNoVersionAndGetsTheSameLibraries() throws Exception {
        assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(path -> Files.isExecutable(Path.of(path, "gradle"))), "Gradle is not on the PATH");
        String manual = Files.readString(Path.of("../docs/java/spring-boot.md"))
                .split("```groovy\n", 2)[1].split("```", 2)[0];
        Map<String, String> builds = Map.of("alone", "", "bom", "implementation platform('" + BOM + "')",
                "web", "implementation '" + WEB + OLD_BOOT + "'");
        for (var build : builds.entrySet()) {
            Files.writeString(Files.createDirectory(folder.resolve(build.getKey())).resolve("build.gradle"), """
                    plugins { id 'java' }
                    %s
                    dependencies { %s }
                    file('compile').text = configurations.compileClasspath.asPath
                    file('jars').text = configurations.runtimeClasspath.asPath
                    """.formatted(manual, build.getValue()));
        }
        Files.writeString(folder.resolve("settings.gradle"), "include '" + String.join("', '", builds.keySet()) + "'");

        run("gradle", "--no-daemon", "-Dorg.gradle.jvmargs=-XX:TieredStopAtLevel=1");

        for (String path : List.of("compile", "jars")) {
            assertThat(jars("alone/" + path)).contains(CURRENT)
                    .contains("canvass-spring-boot-starter-" + version + ".jar", "canvass-client-" + version + ".jar");
            assertThat(jars("bom/" + path)).contains(OLD).contains(OLD_CRYPTO);
            assertThat(jars("web/" + path)).contains(OLD);
        }
    }

    private static String dependency(String name, String more) {
        return "<dependency>" + OtherProject.tags(name) + more + "</dependency>";
    }

    private static String dependencies(String tags) {
        return "<dependencies>" + tags + "</dependencies>";
    }

    /** Maven looks into this build's local repository first, which saves most downloads. */
    private static void writePom(Path project, String content) throws IOException {
        String jar = SpringBootVersion.class.getProtectionDomain().getCodeSource().getLocation().toString();
        String cache = "<id>cache</id><url>" + jar.substring(0, jar.lastIndexOf("/org/springframework/")) + "</url>";
        Files.writeString(project.resolve("pom.xml"), "<project><modelVersion>4.0.0</modelVersion>"
                + OtherProject.tags("example:" + project.getFileName() + ":1") + content
                + "<repositories><repository>" + cache + "</repository></repositories>"
                + "<pluginRepositories><pluginRepository>" + cache + "</pluginRepository></pluginRepositories>"
                + "</project>");
    }

    private List<String> jars(String file) throws IOException {
        return Stream.of(Files.readString(folder.resolve(file)).strip().split(File.pathSeparator, -1))
                .map(jar -> new File(jar).getName()).toList();
    }

    private void run(String... command) throws Exception {
        Path log = folder.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of(command),
                Stream.of("-q", "-Dmaven.repo.local=" + folder.resolve("repository"))).toList());
        builder.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (given, added) -> given + " " + added);
        Process process = builder.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile())
                .start();
        try {
            int status = process.waitFor();
            assertThat(status).as(Files.readString(log)).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
