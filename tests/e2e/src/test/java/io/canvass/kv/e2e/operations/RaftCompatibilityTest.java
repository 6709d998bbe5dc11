package io.canvass.kv.e2e.operations;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.runtime.RaftNode;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares the public types of {@code canvass-raft} with those of earlier releases, using japicmp. Packages that are
 * named {@code internal} are exempt.
 */
@Tag("gate")
class RaftCompatibilityTest {
    static List<String> olderReleases() {
        return Repository.releases().subList(0, Repository.releases().size() - 1);
    }

    @Test
    void programsWrittenForTheLastReleaseStillCompileAndLink(@TempDir Path folder) throws Exception {
        requireCompatible(Repository.releases().getLast(), folder);
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    @Tag("full")
    void programsWrittenForAnOlderReleaseStillCompileAndLink(String release, @TempDir Path folder) throws Exception {
        requireCompatible(release, folder);
    }

    private static void requireCompatible(String release, Path folder) throws Exception {
        JarArchiveComparatorOptions comparison = new JarArchiveComparatorOptions();
        comparison.getClassPathEntries().addAll(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
        List<JApiClass> types = new ArrayList<>(new JarArchiveComparator(comparison).compare(released(release, folder), current(folder)));
        // A record in a package-private interface is public only in its class file.
        Set<String> visible = types.stream()
                .filter(type -> type.getOldClass().filter(old -> Modifier.isPublic(old.getModifiers())).isPresent())
                .map(JApiClass::getFullyQualifiedName)
                .collect(Collectors.toSet());
        types.removeIf(type -> !visible.contains(type.getFullyQualifiedName().replaceFirst("\\$.*", "")));
        types.removeIf(type -> type.getFullyQualifiedName().contains(".internal."));
        assertThat(types).anyMatch(type -> type.getOldClass().isPresent() && type.getFullyQualifiedName().equals(RaftNode.class.getName()));

        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        // Removes the members that are neither public nor protected.
        new OutputFilter(report).filter(types);
        types.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        assertThat(types).withFailMessage(() -> new StdoutOutputGenerator(report, types).generate()).isEmpty();
    }

    /** The release is in no Maven repository, but its server contains the library. */
    private static JApiCmpArchive released(String release, Path folder) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Repository.releasedJar(release));
                var libraries = Files.newDirectoryStream(jar.getPath("BOOT-INF/lib"), "canvass-raft-*.jar")) {
            return new JApiCmpArchive(Files.copy(libraries.iterator().next(), folder.resolve("released.jar")).toFile(), release);
        }
    }

    private static JApiCmpArchive current(Path folder) {
        File jar = folder.resolve("current.jar").toFile();
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        String classes = Repository.root().resolve("raft-module/target/classes").toString();
        assertThat(tool.run(System.out, System.err, "-c", "-0", "-f", jar.getPath(), "-C", classes, "io")).isZero();
        return new JApiCmpArchive(jar, "current");
    }
}
