package io.canvass.spring;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.test.CanvassServer;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Compares the public types of the client, the starter and {@code canvass-test} with those of the last release. */
@Tag("gate")
class CompatibilityTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    /** The release had these only for the starter's other packages, and its manual does not show them. */
    private static final List<String> INTERNAL = List.of(
            "io.canvass.spring.BackgroundTasks", "io.canvass.spring.ConditionalOnCanvassEnabled",
            "io.canvass.spring.ConfigStatus", "io.canvass.spring.ElectionStatus");

    @Test
    void programsWrittenForTheLastReleaseStillCompileAndLink(@TempDir Path folder) throws Exception {
        String release = Files.readString(Path.of(root(), "tests/releases.txt")).replaceAll("#.*", "").strip();
        assumeTrue(git("cat-file", "-e", release + "^{commit}"), "The release is not in the Git history");
        JApiCmpArchive released = jar(compileRelease(release, folder), folder);
        List<JApiCmpArchive> current = new ArrayList<>();
        for (Class<?> type : List.of(CanvassClient.class, CanvassProperties.class, CanvassServer.class)) {
            current.add(jar(location(type), folder));
        }
        JarArchiveComparatorOptions comparison = new JarArchiveComparatorOptions();
        comparison.getClassPathEntries().addAll(List.of(CLASS_PATH.split(File.pathSeparator)));
        List<JApiClass> types = new JarArchiveComparator(comparison).compare(List.of(released), current);

        assertThat(types.stream().filter(type -> type.getOldClass().isPresent()).map(JApiClass::getFullyQualifiedName))
                .contains(CanvassClient.class.getName(), CanvassProperties.class.getName(), CanvassServer.class.getName());
        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        List<JApiClass> broken = new ArrayList<>(types);
        // No released program uses a new type, but japicmp reports the interfaces that it implements.
        broken.removeIf(type -> type.getOldClass().isEmpty());
        broken.removeIf(type -> INTERNAL.contains(type.getFullyQualifiedName().replaceFirst("\\$.*", "")));
        // Removes the members that are neither public nor protected.
        new OutputFilter(report).filter(broken);
        broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        broken.removeIf(CompatibilityTest::hasOnlyNewElementsWithDefaults);
        assertThat(broken).withFailMessage(() -> new StdoutOutputGenerator(report, broken).generate()).isEmpty();
    }

    /** japicmp takes a new element of an annotation for an abstract method, even if it has a default. */
    private static boolean hasOnlyNewElementsWithDefaults(JApiClass type) {
        if (!type.isBinaryCompatible()) {
            return false;
        }
        Class<?> current = ClassUtils.resolveClassName(type.getFullyQualifiedName(), null);
        return current.isAnnotation() && type.getMethods().stream().filter(method -> !method.isSourceCompatible())
                .allMatch(method -> method.getOldMethod().isEmpty()
                        && ClassUtils.getMethod(current, method.getName()).getDefaultValue() != null);
    }

    /** The release is in no Maven repository. */
    private static Path compileRelease(String release, Path folder) throws IOException, InterruptedException {
        Path archive = folder.resolve("sources.zip");
        assertThat(git("archive", "-o", archive.toString(), release, "client/src/main", "spring-boot-starter/src/main", "test-support/src/main")).isTrue();
        Path classes = folder.resolve("released");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "--release", "17", "-cp", CLASS_PATH, "-d", classes.toString()));
        try (FileSystem zip = FileSystems.newFileSystem(archive); Stream<Path> files = Files.walk(zip.getPath("/"))) {
            for (Path source : files.filter(file -> file.toString().endsWith(".java")).toList()) {
                Path copy = folder.resolve(source.toString().substring(1));
                Files.createDirectories(copy.getParent());
                arguments.add(Files.copy(source, copy).toString());
            }
        }
        run("javac", arguments);
        return classes;
    }

    private static boolean git(String... arguments) throws InterruptedException {
        try {
            return new ProcessBuilder(Stream.concat(Stream.of("git", "-C", root()), Stream.of(arguments)).toList())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static String root() {
        return location(CompatibilityTest.class).resolve("../../..").normalize().toString();
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static JApiCmpArchive jar(Path classes, Path folder) throws IOException {
        Path jar = classes;
        if (Files.isDirectory(classes)) {
            jar = Files.createTempDirectory(folder, "jar").resolve("classes.jar");
            run("jar", List.of("-c", "-0", "-f", jar.toString(), "-C", classes.toString(), "io"));
        }
        return new JApiCmpArchive(jar.toFile(), "0");
    }

    private static void run(String tool, List<String> arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(writer, writer, arguments.toArray(String[]::new))).as("%s", output).isZero();
    }
}
