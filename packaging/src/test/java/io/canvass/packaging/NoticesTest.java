package io.canvass.packaging;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class NoticesTest {
    @TempDir
    private Path repository;

    @Test
    void eachLibraryIsListedAndEqualTextsStandOnce() throws IOException {
        Map<String, String> files = Map.of("META-INF/LICENSE.txt", "Copyright A", "a/License.class", "code");
        List<Path> jars = List.of(library("one", licenses("MIT"), files), library("two", licenses("MIT"), files));

        assertThat(Notices.of("", jars))
                .contains("org.example:one:1.0  MIT", "org.example:two:1.0  MIT")
                .containsOnlyOnce("Copyright A")
                .doesNotContain("code");
    }

    @Test
    void aLibraryInheritsItsParentsLicences() throws IOException {
        library("parent", licenses("GPL-2.0", "The Apache Software License, Version 2.0"), Map.of());
        String parent = "<parent><groupId>org.example</groupId><artifactId>parent</artifactId>"
                + "<version>1.0</version></parent>";

        assertThat(Notices.of("", List.of(library("child", parent, Map.of()))))
                .contains("org.example:child:1.0  Apache-2.0");
    }

    @Test
    void unknownAndMissingLicencesAreRefused() throws IOException {
        List<Path> jars = List.of(
                library("copyleft", licenses("AGPL-3.0"), Map.of("LICENSE", "text")),
                library("restricted", licenses("Apache 2.0 with Commons Clause"), Map.of()),
                library("silent", "", Map.of()));

        assertThatIllegalStateException()
                .isThrownBy(() -> Notices.of("", jars))
                .withMessageContainingAll(
                        "copyleft has no known licence: [AGPL-3.0]", "restricted has no known", "silent has no known");
    }

    @Test
    void aRequiredTextMustBeInTheJarOrInThePreface() throws IOException {
        List<Path> jars = List.of(library("bare", licenses("BSD-3-Clause"), Map.of()));

        assertThatIllegalStateException()
                .isThrownBy(() -> Notices.of("org.example:bare-api", jars))
                .withMessageContaining("org.example:bare lacks the text of BSD-3-Clause");
        assertThat(Notices.of("Bare (org.example:bare): Copyright B", jars)).contains("Copyright B");
    }

    private static String licenses(String... names) {
        return Arrays.stream(names)
                .map(name -> "<license><name>" + name + "</name></license>")
                .collect(Collectors.joining("", "<licenses>", "</licenses>"));
    }

    private Path library(String name, String pom, Map<String, String> files) throws IOException {
        Path folder = Files.createDirectories(repository.resolve("org/example/" + name + "/1.0"));
        Files.writeString(
                folder.resolve(name + "-1.0.pom"), "<project><groupId>org.example</groupId>" + pom + "</project>");
        Path jar = folder.resolve(name + "-1.0.jar");
        try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            Files.createDirectory(zip.getPath("META-INF"));
            Files.createDirectory(zip.getPath("a"));
            for (Map.Entry<String, String> file : files.entrySet()) {
                Files.writeString(zip.getPath(file.getKey()), file.getValue());
            }
        }
        return jar;
    }
}
