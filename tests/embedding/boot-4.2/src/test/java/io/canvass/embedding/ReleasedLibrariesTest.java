package io.canvass.embedding;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks the artifacts that are released with the libraries. */
@Tag("full")
class ReleasedLibrariesTest {
    private static final Path ROOT = Path.of("..", "..", "..");
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(canvass-(?!parent)[^<]+)</artifactId>");

    @Test
    void eachLibraryIsInTheBomAndHasSourcesAndJavadoc() throws Exception {
        String bom = pom("bom");
        List<String> libraries = new ArrayList<>();
        for (String module : all(MODULE, pom(""))) {
            String pom = pom(module);
            if (!module.equals("bom") && !pom.contains("<maven.deploy.skip>true<")) {
                libraries.add(all(ARTIFACT, pom).getFirst());
                assertThat(pom).as(module).contains("maven-source-plugin", "maven-javadoc-plugin");
            }
        }
        assertThat(libraries).contains("canvass-raft");
        assertThat(all(ARTIFACT, bom)).containsExactlyInAnyOrderElementsOf(with("canvass-bom", libraries));
    }

    private static String pom(String module) throws Exception {
        return Files.readString(ROOT.resolve(module).resolve("pom.xml"));
    }

    private static List<String> all(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static List<String> with(String first, List<String> others) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(others);
        return all;
    }
}
