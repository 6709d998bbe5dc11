package io.canvass.kv.e2e.operations;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JarContentsIT {
    private static final String LIBRARIES = "BOOT-INF/lib/";

    @Test
    void theNoticesNameEveryLibrary() throws IOException {
        try (ZipFile jar = new ZipFile(Repository.jar().toFile())) {
            String notices = text(jar, "META-INF/THIRD-PARTY-NOTICES.txt");
            List<String> listed = notices.lines()
                    .filter(line -> line.matches("\\S+:\\S+:\\S+  .+"))
                    .map(line -> line.replaceFirst("\\S+:(\\S+):(\\S+) .*", "$1-$2.jar"))
                    .toList();

            assertThat(libraries(jar, ""))
                    .filteredOn(name -> !name.startsWith("canvass-") && !name.startsWith("spring-boot-jarmode-tools"))
                    .hasSizeGreaterThan(100)
                    // A library has one entry for the jars of all processors.
                    .map(name -> name.replaceFirst("-linux-\\w+[.]jar$", ".jar"))
                    .isSubsetOf(listed);
            assertThat(notices).contains("Eclipse Public License - v 2.0", "The LevelDB Authors", "Bouncy Castle Inc");
        }
    }

    @Test
    void eachOwnJarHasTheLicence() throws IOException {
        try (ZipFile jar = new ZipFile(Repository.jar().toFile())) {
            assertThat(text(jar, "META-INF/LICENSE")).contains("Apache License");
            assertThat(libraries(jar, "canvass-"))
                    .hasSize(7)
                    .allSatisfy(name -> assertThat(filesIn(jar, name)).contains("META-INF/LICENSE"));
        }
    }

    @Test
    void rocksDbHasOnlyTheBuildsForSupportedProcessors() throws IOException {
        try (ZipFile jar = new ZipFile(Repository.jar().toFile())) {
            assertThat(filesIn(jar, libraries(jar, "rocksdbjni-").getFirst()))
                    .filteredOn(name -> name.startsWith("librocksdbjni-"))
                    .map(name -> name.substring("librocksdbjni-".length()))
                    .containsExactlyInAnyOrder(
                            "linux64.so", "linux64-musl.so", "linux-aarch64.so", "linux-aarch64-musl.so",
                            "osx-x86_64.jnilib", "osx-arm64.jnilib", "win64.dll");
        }
    }

    private static String text(ZipFile jar, String name) throws IOException {
        return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), StandardCharsets.UTF_8);
    }

    private static List<String> libraries(ZipFile jar, String prefix) {
        return jar.stream()
                .map(ZipEntry::getName)
                .filter(name -> name.startsWith(LIBRARIES + prefix) && name.endsWith(".jar"))
                .map(name -> name.substring(LIBRARIES.length()))
                .toList();
    }

    private static List<String> filesIn(ZipFile jar, String library) throws IOException {
        List<String> names = new ArrayList<>();
        try (ZipInputStream nested = new ZipInputStream(jar.getInputStream(jar.getEntry(LIBRARIES + library)))) {
            for (ZipEntry entry = nested.getNextEntry(); entry != null; entry = nested.getNextEntry()) {
                names.add(entry.getName());
            }
        }
        return names;
    }
}
